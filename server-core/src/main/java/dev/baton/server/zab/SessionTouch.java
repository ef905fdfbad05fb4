package dev.baton.server.zab;

/**
 * A session whose client has contacted a learner since the leader's last ping. The learner reports it in its
 * {@link PeerMessage.Pong}, and the leader then extends the session.
 *
 * @param timeoutMillis the session's negotiated timeout
 */
public record SessionTouch(long sessionId, int timeoutMillis) {}
