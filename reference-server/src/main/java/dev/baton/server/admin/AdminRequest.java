package dev.baton.server.admin;

import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request.
 *
 * @param parameters the parameters by name
 * @param operator the sender
 * @param body the upload if the command reads one, otherwise null
 * @param waiting returns whether the sender is still waiting for the response; must be thread-safe
 */
public record AdminRequest(
        Map<String, String> parameters,
        Operator operator,
        @Nullable RequestBody body,
        BooleanSupplier waiting) {
    /** A request without credentials that never times out. */
    static final AdminRequest ANONYMOUS = new AdminRequest(Map.of(), Operator.UNKNOWN, null, () -> true);
}
