package dev.baton.cli.console;

import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.AuthInfo;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A command that a console page sends.
 *
 * @param change whether it was sent with POST. Only such a request may change anything, since a link sends GET
 * @param body the request body
 * @param operator the credentials with which the operator has signed in, or null
 */
record ConsoleRequest(
        String name,
        boolean change,
        Map<String, String> parameters,
        byte[] body,
        @Nullable AuthInfo operator) {
    /** Returns a parameter that the command requires. */
    String parameter(String key) {
        String value = parameters.get(key);
        if (value == null) {
            throw new CommandException(ExitCode.USAGE, "Parameter " + key + " is missing.");
        }
        return value;
    }

    /** Returns the lines of the body. */
    List<String> lines() {
        return new String(body, StandardCharsets.UTF_8).lines().toList();
    }
}
