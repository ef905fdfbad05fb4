package dev.baton.client.session;

import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;

/** The session id, and the password with which the client resumes the session. */
final class SessionCredentials {
    private final SessionConfig config;
    private long id;
    private byte[] password = new byte[ConnectResponse.PASSWORD_BYTES];
    /** Whether the whole ensemble knows the session. One opened by a read-only server exists only on that server. */
    private boolean global;

    SessionCredentials(SessionConfig config) {
        this.config = config;
    }

    long id() {
        return id;
    }

    /** Returns whether there is a session that any server would resume. */
    boolean isResumable() {
        return id != 0 && global;
    }

    /**
     * Returns the handshake request for a new connection.
     *
     * @param readOnlyAllowed whether the client accepts a server without a quorum
     */
    ConnectRequest request(long zxidSeen, boolean readOnlyAllowed) {
        return new ConnectRequest(
                0,
                zxidSeen,
                config.sessionTimeoutMillis(),
                global ? id : 0,
                global ? password : new byte[ConnectResponse.PASSWORD_BYTES],
                readOnlyAllowed);
    }

    /** Records the session that a server has opened or resumed. Returns whether it is the same session as before. */
    boolean opened(ConnectResponse response, boolean readOnly) {
        boolean resumed = response.sessionId() == id;
        id = response.sessionId();
        byte[] given = response.password();
        password = given == null ? new byte[0] : given;
        global |= !readOnly;
        return resumed;
    }

    /** Forgets a session that has expired or been closed. */
    void ended() {
        id = 0;
        global = false;
        password = new byte[ConnectResponse.PASSWORD_BYTES];
    }
}
