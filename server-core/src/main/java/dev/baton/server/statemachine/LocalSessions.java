package dev.baton.server.statemachine;

import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.server.session.Session;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;

/**
 * The rules for local sessions, which only this member knows. They are created and closed without transactions, and are
 * lost when this member stops serving. If the client creates an ephemeral znode, the server either upgrades the session
 * to a global one with the same ID or rejects the request.
 *
 * @protocol quorum-wire.md#12-what-must-agree-between-members-of-a-mixed-ensemble
 */
final class LocalSessions {
    private final ServerContext context;

    LocalSessions(ServerContext context) {
        this.context = context;
    }

    /**
     * Upgrades a local session to a global one if the next write requires it.
     *
     * @return whether the caller must create the session in the ensemble before the write
     */
    boolean upgradeFor(Session<ClientConnection> session, OpRequest request) {
        if (!session.local()
                || context.config.sessions().local() != SessionPolicy.Local.UPGRADED
                || !makesEphemeral(request)) {
            return false;
        }
        context.sessions.upgradeToGlobal(session, context.nowNanos);
        int timeoutMillis = session.timeoutMillis();
        context.out.report(events -> events.sessionUpgraded(session.id(), timeoutMillis));
        return true;
    }

    /**
     * Returns whether this member replies to a local session's write itself, in order, without proposing it. A multi is
     * always proposed, and its forbidden operations fail during preparation, because the reply must say which operation
     * failed.
     */
    boolean answers(Session<ClientConnection> session, QueuedRequest pending, OpRequest request) {
        if (!session.local()) {
            return false;
        }
        if (request.op() == OpCode.CLOSE_SESSION) {
            pending.answerHere(0);
            return true;
        }
        if (request.op() != OpCode.MULTI && makesEphemeral(request)) {
            pending.answerHere(ErrorCode.EPHEMERAL_ON_LOCAL_SESSION.code());
            return true;
        }
        return false;
    }

    /** Closes a session after the server has replied to the client's close request. */
    void close(Session<ClientConnection> session) {
        end(session, false, CloseReason.SESSION_CLOSED);
    }

    /** Expires a session whose client has been silent for too long. */
    void expire(Session<ClientConnection> session) {
        end(session, true, CloseReason.SESSION_EXPIRED);
    }

    private void end(Session<ClientConnection> session, boolean expired, CloseReason reason) {
        ClientConnection connection = session.connection();
        context.sessions.remove(session);
        if (connection != null) {
            context.connections.closeAfterFlush(connection, reason);
        }
        String client = SessionManager.clientOf(session);
        long zxid = context.tree.lastZxid();
        context.out.report(events -> events.sessionEnded(session.id(), expired, 0, zxid, client));
    }

    private static boolean makesEphemeral(OpRequest request) {
        return request.op() == OpCode.MULTI
                ? ((Multi.Request) request).ops().stream().anyMatch(LocalSessions::isEphemeralCreate)
                : isEphemeralCreate(request);
    }

    /**
     * Returns whether a request creates an ephemeral znode. Only {@code create} and {@code create2} can; the container
     * and TTL operations never do, whatever their flags say.
     */
    private static boolean isEphemeralCreate(OpRequest request) {
        if (request.op() != OpCode.CREATE && request.op() != OpCode.CREATE2) {
            return false;
        }
        CreateMode mode = CreateMode.ofFlag(((CreateRequest) request).flags());
        return mode != null && mode.isEphemeral();
    }
}
