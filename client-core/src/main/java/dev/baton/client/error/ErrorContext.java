package dev.baton.client.error;

import dev.baton.data.InternalApi;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * Describes the request that failed.
 *
 * @param operation the operation, for example {@code setData}
 * @param path the path as the caller specified it, or null
 * @param zxid the last zxid that the client had seen; for a write that the server rejected, the zxid of the rejection
 * @param diagnostics details about the connection and session, or null if they are unknown
 */
public record ErrorContext(
        String operation,
        @Nullable String path,
        long zxid,
        @Nullable RequestDiagnostics diagnostics) implements Serializable {
    @InternalApi
    public ErrorContext {}

    /** Creates a context without diagnostics. */
    public ErrorContext(String operation, @Nullable String path, long zxid) {
        this(operation, path, zxid, null);
    }

    @Override
    public String toString() {
        return operation + (path == null ? "" : " " + path);
    }
}
