package dev.baton.server.net.admin;

import dev.baton.data.ErrorCode;
import dev.baton.server.driver.LoopClientChannel;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.RemoteClient;
import dev.baton.server.statemachine.Server;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.ReplyHeader;
import dev.baton.wire.session.ReservedXids;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A session in which the server changes znodes on an operator's behalf. To ACLs, quotas and the audit log, it looks
 * like a client with the operator's address and credentials. A follower forwards the changes to the leader.
 *
 * <p>Confined to the event loop.
 */
final class OperatorSession extends LoopClientChannel {
    private static final int TIMEOUT_MILLIS = 10_000;

    /** The channel ID, which is negative so that it cannot collide with that of a socket channel. */
    private static final long CHANNEL = -1;

    private final Consumer<Consumer<Server>> server;

    /** The outstanding requests, in order. The first one is the handshake. */
    private final Deque<CompletableFuture<ErrorCode>> waiting = new ArrayDeque<>();

    private boolean connecting = true;
    private boolean ended;
    private int lastXid;

    private OperatorSession(RemoteClient operator, Consumer<Consumer<Server>> server) {
        super(CHANNEL, operator);
        this.server = server;
    }

    /**
     * Opens a session with the operator's identity.
     *
     * @throws AdminException if the server is not serving clients
     */
    static OperatorSession open(AdminContext context) {
        context.requireServing();
        Operator operator = context.request().operator();
        OperatorSession session =
                new OperatorSession(new RemoteClient(operator.address(), 0, operator.proved()), context.info()::submit);
        session.server.accept(machine -> machine.opened(session));
        session.waiting.add(new CompletableFuture<>());
        session.server.accept(machine -> machine.connect(
                session, new ConnectRequest(0, 0, TIMEOUT_MILLIS, 0, new byte[ConnectResponse.PASSWORD_BYTES], false)));
        if (!operator.scheme().isEmpty()) {
            session.send(ReservedXids.AUTH, new Auth.Request(0, operator.scheme(), operator.proof()));
        }
        return session;
    }

    /**
     * Sends a request.
     *
     * @return a future for the reply's error code, which is {@link ErrorCode#OK} on success. It fails with an
     *     {@link AdminException} if the server stops serving meanwhile
     */
    CompletableFuture<ErrorCode> call(OpRequest request) {
        return send(++lastXid, request);
    }

    private CompletableFuture<ErrorCode> send(int xid, OpRequest request) {
        CompletableFuture<ErrorCode> reply = new CompletableFuture<>();
        if (ended) {
            reply.completeExceptionally(interrupted());
        } else {
            waiting.add(reply);
            server.accept(machine -> machine.request(this, xid, request));
        }
        return reply;
    }

    /** Closes the session once the requests already sent have been processed. */
    void close() {
        send(++lastXid, new CloseSession.Request());
    }

    /** Returns the exception for a znode change that failed with an error code. */
    static AdminException refusal(String path, ErrorCode code) {
        return switch (code) {
            case NO_AUTH ->
                AdminException.forbidden(
                        "The ACLs do not allow you to change " + path + ". Sign in as a user who may change it.");
            case BAD_VERSION, NODE_EXISTS ->
                AdminException.conflict(
                        "Another client has changed " + path + " in the meantime. Nothing was changed.");
            case NOT_EMPTY -> AdminException.conflict(path + " has children, so it cannot be deleted.");
            case SYSTEM_ERROR ->
                AdminException.failed("The server has no memory left for " + path + ". Delete znodes first.");
            default -> AdminException.failed("The server refused to change " + path + ": " + code + ".");
        };
    }

    private static AdminException interrupted() {
        return AdminException.unavailable(
                "The server closed the operator's session. The change may have taken effect; check the znode.");
    }

    @Override
    public boolean isInternal() {
        return true;
    }

    @Override
    protected void flush() {
        WireReader in = new WireReader(out().array(), 0, out().size());
        Deque<ErrorCode> replies = new ArrayDeque<>();
        while (in.remaining() > 0) {
            int length = in.readInt();
            int end = in.position() + length;
            replies.add(
                    connecting
                            ? handshake(in)
                            : ErrorCode.of(ReplyHeader.read(in).err()));
            connecting = false;
            in.skip(end - in.position());
        }
        out().clear();
        // Complete the futures only after the output buffer has been read. A listener can send the next request, whose
        // reply needs an empty buffer.
        for (ErrorCode reply : replies) {
            CompletableFuture<ErrorCode> request = waiting.poll();
            if (request != null) {
                request.complete(reply);
            }
        }
    }

    private static ErrorCode handshake(WireReader in) {
        return ConnectResponse.read(in).isExpired() ? ErrorCode.SESSION_EXPIRED : ErrorCode.OK;
    }

    @Override
    protected void pause() {
        // No backpressure is needed, since this session sends only a few requests.
    }

    @Override
    protected void resume() {
        // Nothing to resume, since this session is never paused.
    }

    @Override
    protected void end(boolean afterFlush, CloseReason reason) {
        if (ended) {
            return;
        }
        ended = true;
        server.accept(machine -> machine.closed(this));
        waiting.forEach(request -> request.completeExceptionally(interrupted()));
        waiting.clear();
    }
}
