package dev.baton.server.net.admin;

import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An operator's request.
 *
 * @param parameters the parameters by name
 * @param operator the sender
 * @param content the request body, which is empty if there is none or if it is an upload
 * @param body the upload if the command reads one, otherwise null
 * @param waiting returns whether the sender is still waiting for the response; must be thread-safe
 */
public record AdminRequest(
        Map<String, String> parameters,
        Operator operator,
        byte[] content,
        @Nullable RequestBody body,
        BooleanSupplier waiting) {
    /** A request without credentials that never times out. */
    static final AdminRequest ANONYMOUS = new AdminRequest(Map.of(), Operator.UNKNOWN, new byte[0], null, () -> true);
}
