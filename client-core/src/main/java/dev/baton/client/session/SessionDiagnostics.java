package dev.baton.client.session;

import dev.baton.client.error.RequestDiagnostics;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Session details for error messages. The state machine updates them, and they are read when an exception is created.
 */
final class SessionDiagnostics {
    private static final String OTHER_ENSEMBLE = "the address now belongs to another ensemble. To reject other"
            + " ensembles, set ensembleAuthName on the servers and send that name with the auth scheme 'ensemble'";

    private final int askedMillis;
    long nowNanos;
    private @Nullable HostPort server;
    private long sessionId;
    private int grantedMillis;
    private boolean shorterTimeoutTold;

    SessionDiagnostics(int askedMillis) {
        this.askedMillis = askedMillis;
    }

    void opened(HostPort host, long openedSessionId, int timeoutMillis) {
        server = host;
        sessionId = openedSessionId;
        grantedMillis = timeoutMillis;
    }

    /** Logs once that the server granted a shorter session timeout than the client requested. */
    void reportShorterTimeout(int granted, SessionOutbox out) {
        if (granted < askedMillis && !shorterTimeoutTold) {
            shorterTimeoutTold = true;
            out.add(SessionOutput.Trace.warn(
                    "the server granted a shorter session timeout: asked=" + askedMillis + "ms granted=" + granted
                            + "ms; raise maxSessionTimeout on the servers or request a shorter timeout"));
        }
    }

    /**
     * Warns if an up-to-date server has a lower zxid than an earlier session has seen.
     *
     * @param earlierZxid the higher zxid that the earlier session has seen, or 0 if there is none
     */
    void reportIfRewound(long earlierZxid, long zxid, SessionOutbox out) {
        // Do not warn if the lower 32 bits of the earlier zxid are 0. A new leader reports such a zxid for the start of
        // its epoch, but no transaction has it, so the followers' zxids can legitimately be lower.
        if ((int) earlierZxid != 0) {
            out.add(SessionOutput.Trace.warn(
                    "zxids went backwards from 0x" + Long.toHexString(earlierZxid) + " to 0x" + Long.toHexString(zxid)
                            + " on server " + server + ", and so did fencing tokens: resources that remember the old"
                            + " tokens will reject new lock holders. The ensemble was rebuilt or restored, or "
                            + OTHER_ENSEMBLE));
        }
    }

    /** Warns if a server rejects a session that was in use too recently to have timed out. */
    void reportIfExpiredEarly(HostPort host, long silentNanos, SessionOutbox out) {
        long silentMillis = TimeUnit.NANOSECONDS.toMillis(silentNanos);
        // A follower reports activity to the leader with a delay, so expiry shortly before the timeout is normal.
        if (silentMillis < grantedMillis * 3L / 4) {
            out.add(SessionOutput.Trace.warn(
                    "server " + host + " does not know session 0x" + Long.toHexString(sessionId)
                            + ", which was active " + silentMillis + " ms ago and has a timeout of " + grantedMillis
                            + " ms. Someone closed it, it was a local session, the ensemble was restored, or "
                            + OTHER_ENSEMBLE));
        }
    }

    void ended() {
        sessionId = 0;
        grantedMillis = 0;
    }

    RequestDiagnostics situation(long sinceNanos, int sendCount) {
        return new RequestDiagnostics(
                server == null ? null : server.toString(),
                sessionId,
                askedMillis,
                grantedMillis,
                TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos),
                sendCount);
    }
}
