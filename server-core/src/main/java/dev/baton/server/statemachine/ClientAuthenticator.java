package dev.baton.server.statemachine;

import dev.baton.data.ErrorCode;
import dev.baton.server.auth.AuthPolicy;
import dev.baton.server.auth.Authenticator;
import dev.baton.server.auth.CheckedProof;
import dev.baton.server.auth.Identities;
import dev.baton.server.auth.ProviderAnswer;
import dev.baton.server.auth.SaslStep;
import dev.baton.server.stats.Counter;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.OpCode;
import org.jspecify.annotations.Nullable;

/**
 * Handles auth and SASL packets as soon as they arrive, so their replies may overtake those of queued requests. Also
 * rejects requests from clients that must authenticate first.
 *
 * @protocol client-wire.md#10-acls
 */
final class ClientAuthenticator {
    private static final String SASL = "sasl";

    private final AuthPolicy policy;
    private final Authenticator authenticator;
    private final ServerContext context;
    private final ReplyWriter replies;

    ClientAuthenticator(ServerContext context, Authenticator authenticator, ReplyWriter replies) {
        this.context = context;
        this.authenticator = authenticator;
        this.replies = replies;
        this.policy = context.config.auth();
    }

    /** Handles an auth packet that no provider has checked. */
    void auth(ClientConnection connection, int xid, Auth.Request auth) {
        if (authenticator.isForeignEnsemble(auth.scheme(), auth.auth())) {
            context.counters.increment(Counter.ENSEMBLE_REFUSED);
            failed(connection, auth.scheme(), null);
            context.connections.closeNow(connection, CloseReason.FOREIGN_ENSEMBLE);
            return;
        }
        if (authenticator.namesEnsemble(auth.scheme(), auth.auth())) {
            context.counters.increment(Counter.ENSEMBLE_NAMED);
        } else if (authenticator.isEnsembleScheme(auth.scheme())) {
            context.counters.increment(Counter.ENSEMBLE_UNCHECKED);
        }
        Identities more = authenticator.authenticate(connection.identities, auth.scheme(), auth.auth());
        answerAuth(connection, xid, auth.scheme(), more);
    }

    /** Handles an auth packet or a SASL token whose credentials the network layer has already checked. */
    void checked(ClientConnection connection, int xid, CheckedProof proof) {
        if (proof instanceof ProviderAnswer answer) {
            answerAuth(connection, xid, answer.scheme(), authenticator.withProvider(connection.identities, answer));
        } else if (proof instanceof SaslStep step) {
            sasl(connection, xid, step);
        }
    }

    private void answerAuth(ClientConnection connection, int xid, String scheme, @Nullable Identities more) {
        if (more == null) {
            failed(connection, scheme, null);
            if (policy.requiredSchemes().contains(scheme)) {
                context.usage.refusedUnauthenticated();
            }
            refuse(connection, xid, ErrorCode.AUTH_FAILED, OpCode.AUTH, CloseReason.AUTH_FAILED);
        } else {
            connection.identities = more;
            replies.header(connection, xid, 0, 0, OpCode.AUTH, context.nowNanos);
        }
    }

    private void sasl(ClientConnection connection, int xid, SaslStep step) {
        Identities more = step.failed() ? null : connection.identities;
        if (more != null && step.user() != null) {
            more = authenticator.withSasl(more, step.user());
        }
        if (more != null) {
            connection.identities = more;
            replies.sasl(connection, xid, ErrorCode.OK, step.token());
            return;
        }
        failed(connection, SASL, step.user());
        if (policy.isSaslRequired()) {
            context.usage.refusedUnauthenticated();
            replies.sasl(connection, xid, ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH, null);
            context.connections.closeAfterFlush(connection, CloseReason.AUTH_REQUIRED);
        } else if (policy.sasl().failureAllowed()) {
            replies.sasl(connection, xid, ErrorCode.OK, null);
        } else {
            replies.sasl(connection, xid, ErrorCode.AUTH_FAILED, null);
            context.connections.closeAfterFlush(connection, CloseReason.AUTH_FAILED);
        }
    }

    /**
     * Returns whether the client may send requests. If not, replies with an error and closes the connection, as Apache
     * ZooKeeper does.
     *
     * @param op the operation, or null if it is unknown
     */
    boolean admits(ClientConnection connection, int xid, @Nullable OpCode op) {
        if (authenticator.isSufficient(connection.identities)) {
            return true;
        }
        failed(
                connection,
                String.join(",", policy.requiredSchemes().stream().sorted().toList()),
                null);
        // "baton status" and "baton doctor" probe with these requests, often without credentials, and must not cause
        // the condition that they report.
        if (op != OpCode.SYNC && op != OpCode.GET_ACL && op != OpCode.CLOSE_SESSION) {
            context.usage.refusedUnauthenticated();
        }
        refuse(connection, xid, ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH, op, CloseReason.AUTH_REQUIRED);
        return false;
    }

    private void refuse(
            ClientConnection connection, int xid, ErrorCode error, @Nullable OpCode op, CloseReason reason) {
        replies.header(connection, xid, 0, error.code(), op, context.nowNanos);
        context.connections.closeAfterFlush(connection, reason);
    }

    private void failed(ClientConnection connection, String scheme, @Nullable String user) {
        context.counters.increment(Counter.AUTH_FAILURES);
        long sessionId = connection.sessionId();
        String claimed = user == null ? "" : user;
        context.out.report(
                events -> events.authenticationFailed(sessionId, connection.channel.peer(), scheme, claimed));
    }
}
