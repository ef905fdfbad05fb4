package dev.baton.server.net.admin;

import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The request of an operator.
 *
 * @param parameters the parameters by name
 * @param operator the sender
 * @param body the body for a command that reads one, else null
 * @param waiting returns whether the sender still waits for the answer. Any thread can ask
 */
public record AdminRequest(
        Map<String, String> parameters,
        Operator operator,
        @Nullable RequestBody body,
        BooleanSupplier waiting) {
    /** A request without credentials that never times out. */
    static final AdminRequest ANONYMOUS = new AdminRequest(Map.of(), Operator.UNKNOWN, null, () -> true);
}
