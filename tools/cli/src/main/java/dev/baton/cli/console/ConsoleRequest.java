package dev.baton.cli.console;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import java.util.Map;

/**
 * A command that a console page sends.
 *
 * @param change whether it was sent with POST. Only such a request may change anything, since a link sends GET
 * @param body the request body
 */
record ConsoleRequest(String name, boolean change, Map<String, String> parameters, byte[] body) {
    /** Returns a parameter that the command requires. */
    String parameter(String key) {
        String value = parameters.get(key);
        if (value == null) {
            throw new CommandException(ExitCode.USAGE, "Parameter " + key + " is missing.");
        }
        return value;
    }
}
