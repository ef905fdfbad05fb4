package dev.baton.client.error;

import dev.baton.data.InternalApi;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * The state of the connection and session when a request failed.
 *
 * @param server the current or most recent server, or null if the client has not reached one yet
 * @param sessionId the session id, or 0 if there was no session
 * @param requestedTimeoutMillis the session timeout that the client requested
 * @param negotiatedTimeoutMillis the session timeout that the server granted, or 0 if there was no session
 * @param elapsedMillis the time since the call was made
 * @param sendCount how many times the request was sent
 */
public record RequestDiagnostics(
        @Nullable String server,
        long sessionId,
        int requestedTimeoutMillis,
        int negotiatedTimeoutMillis,
        long elapsedMillis,
        int sendCount)
        implements Serializable {
    @InternalApi
    public RequestDiagnostics {}

    @Override
    public String toString() {
        return "server=" + (server == null ? "none" : server) + " session=0x" + Long.toHexString(sessionId)
                + " timeout=" + negotiatedTimeoutMillis + "/" + requestedTimeoutMillis + "ms elapsed=" + elapsedMillis
                + "ms attempts=" + sendCount;
    }
}
