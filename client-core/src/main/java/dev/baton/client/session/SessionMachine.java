package dev.baton.client.session;

import dev.baton.client.error.Applied;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a client's session with an ensemble. It finds a server, opens or resumes the session, and keeps
 * it alive. It sends operations in order, matches their replies, and repeats requests where this is safe. It restores
 * the watches after a reconnection. If no server replies in time, it declares the session lost by its own clock.
 *
 * <p>This class takes the inputs, decides when the session begins and ends, and reports its states. Other classes do
 * the rest:
 *
 * <pre>
 * {@link ConnectionLifecycle}  the attempts to connect; {@link HostCursor} chooses the hosts
 * {@link SessionCredentials}   the id and the password of the session
 * {@link FrameDispatcher}      decodes what the server sends; {@link ReplyHandler} turns replies into results
 * {@link OperationQueue}       the operations in order: waiting, sent, to be repeated
 * {@link WatchManager}         the watches and their watchers
 * {@link Keepalive}            the deadlines for pings, for a silent server, and for the session
 * {@link SaslHandshake}        the SASL exchange at the beginning of a connection, if it is configured
 * {@link Rebalancer}           decides when to leave a healthy connection for another server
 * </pre>
 *
 * <p>Each submitted operation ends with exactly one {@link SessionOutput.Complete} or {@link SessionOutput.Fail}.
 * Results and events have the order of the server's frames. Times are nanoseconds of any clock that starts near zero
 * and never goes back.
 */
public final class SessionMachine {
    private static final long NEVER = Keepalive.NEVER;
    private static final long NANOS_PER_MILLI = 1_000_000L;

    private final SessionConfig config;
    private final HostCursor hosts;
    private final ConnectionLifecycle connection;
    private final FrameDispatcher frames;
    private final Keepalive keepalive = new Keepalive();
    private final WatchManager watches;
    private final OperationQueue operations;
    private final ReplyHandler replies;
    private final Rebalancer rebalancer;
    private final SaslHandshake sasl;
    private final SessionDiagnostics diagnostics;
    private final SessionCredentials key;

    private ConnectionState state = ConnectionState.CONNECTING;
    private boolean closing;
    private boolean handingOver;
    private @Nullable SessionTicket handedOver;
    private String refusedScheme = "";
    private long closeDeadlineNanos = NEVER;
    private long deadlineNanos = NEVER;

    public SessionMachine(SessionConfig config) {
        this(config, null);
    }

    /**
     * Creates a machine that continues the session of another process.
     *
     * @param ticket the session to continue; null to open a new one
     */
    public SessionMachine(SessionConfig config, @Nullable SessionTicket ticket) {
        this.config = config;
        key = new SessionCredentials(config);
        hosts = new HostCursor(config);
        connection = new ConnectionLifecycle(hosts, config.connectTimeoutNanos());
        watches = new WatchManager(config.chroot());
        ReadBatcher batcher = new ReadBatcher(config.maxFrameBytes());
        operations = new OperationQueue(config.maxFrameBytes(), watches, batcher);
        replies = new ReplyHandler(operations, batcher, watches, keepalive, config);
        frames = new FrameDispatcher(hosts, keepalive, replies);
        rebalancer = new Rebalancer(hosts, config.rebalanceNanos());
        sasl = new SaslHandshake(config.sasl(), operations);
        diagnostics = new SessionDiagnostics(config.sessionTimeoutMillis());
        if (ticket != null) {
            key.adopt(ticket);
            frames.adopt(ticket.zxid());
        }
    }

    /** Handles one input. The time must not be before the time of the previous step. */
    public void step(SessionInput input, long nowNanos, SessionOutbox out) {
        diagnostics.nowNanos = nowNanos;
        switch (input.kind()) {
            case START -> {
                // A machine that received its hosts and was closed before this input already looks for a server.
                if (!closing) {
                    connection.dial(nowNanos, timeoutNanos(), out);
                }
            }
            case TRANSPORT_UP -> transportUp((SessionInput.TransportUp) input, nowNanos, out);
            case TRANSPORT_DOWN -> transportDown((SessionInput.TransportDown) input, nowNanos, out);
            case HOSTS -> hostsChanged(((SessionInput.Hosts) input).hosts(), nowNanos);
            case PROBED -> probed((SessionInput.Probed) input);
            case SASL_TOKEN -> saslToken((SessionInput.SaslToken) input, nowNanos, out);
            case WRITABLE -> operations.writable(((SessionInput.Writable) input).writable());
            case FRAME -> frame((SessionInput.Frame) input, nowNanos, out);
            case OVERSIZED_FRAME -> oversized((SessionInput.OversizedFrame) input, nowNanos, out);
            case GARBAGE -> garbage((SessionInput.Garbage) input, nowNanos, out);
            case SUBMIT -> {
                for (Operation operation : ((SessionInput.Submit) input).operations()) {
                    submit(operation, out);
                }
            }
            case DEADLINE -> {
                // every step checks the deadlines below
            }
            case CLOSE -> close(false, nowNanos, out);
            case HAND_OVER -> close(true, nowNanos, out);
        }
        if (nowNanos >= earliestDeadline()) {
            fireDeadlines(nowNanos, out);
        }
        moveIfIdle(nowNanos, out);
        if (handingOver && !connection.isEnded() && operations.isIdle() && !operations.hasUnsent()) {
            finish("the session was handed over", out);
        }
        if (connection.isUp() && operations.pump(nowNanos, frames.zxidSeen(), out)) {
            keepalive.sent(nowNanos);
        }
        deadlineNanos = earliestDeadline();
    }

    /**
     * Ends the machine after an unexpected exception in a step, and fails all operations, so that no caller waits for
     * ever.
     *
     * @param submitted the operations that this step submitted, if any
     */
    public void abort(String why, List<Operation> submitted, SessionOutbox out) {
        if (!connection.isEnded()) {
            closing = true;
            finish(why, out);
        }
        for (Operation operation : submitted) {
            if (!operation.isDone()) {
                OperationQueue.fail(operation, closed(operation), out);
            }
        }
        deadlineNanos = NEVER;
    }

    /** Returns the latest time for the next step, or {@link Long#MAX_VALUE} for never. */
    public long nextDeadlineNanos() {
        return deadlineNanos;
    }

    /** Returns whether there is something to send as soon as the transport accepts it. */
    public boolean hasUnsent() {
        return connection.isUp() && operations.hasUnsent();
    }

    /** Returns the number of requests that wait for their replies. */
    public int inFlightCount() {
        return operations.inFlightCount();
    }

    /** Returns the number of requests that servers have answered since the start. */
    public long answeredCount() {
        return operations.answeredCount();
    }

    public ConnectionState state() {
        return state;
    }

    public long sessionId() {
        return key.id();
    }

    /** Returns the negotiated session timeout, or the requested one while there is no session. */
    public long timeoutNanos() {
        return key.id() == 0 || keepalive.timeoutNanos() == 0
                ? config.sessionTimeoutMillis() * NANOS_PER_MILLI
                : keepalive.timeoutNanos();
    }

    /**
     * Returns what another process needs to continue the session, after this machine has ended with
     * {@link SessionInput.HandOver}; otherwise null.
     */
    public @Nullable SessionTicket handedOver() {
        return handedOver;
    }

    /** Returns the highest zxid that the client has seen in this session. */
    public long lastZxid() {
        return frames.zxidSeen();
    }

    /**
     * Returns the end of the session lease. The result is 0 if it is unknown, or if the client has requested the end of
     * the session.
     */
    public long leaseExpiryNanos() {
        return closing ? 0 : keepalive.leaderSafeNanos();
    }

    /** Returns whether the client waits for the reply to a ping, and so must read from the socket. */
    public boolean isPingOutstanding() {
        return keepalive.isPingOutstanding();
    }

    // ---- connecting ----

    private void transportUp(SessionInput.TransportUp up, long now, SessionOutbox out) {
        if (!connection.isDialling(up.attempt())) {
            return;
        }
        connection.reached(up.host(), now);
        operations.writable(true);
        int mark = out.frames().beginFrame();
        // A read-only server cannot end a session.
        key.request(frames.zxidSeen(), config.readOnlyAllowed() && !closing).writeTo(out.frames());
        out.frames().endFrame(mark);
    }

    private void transportDown(SessionInput.TransportDown down, long now, SessionOutbox out) {
        if (connection.isUnderWay(down.attempt())) {
            lost(ConnectionStateReason.CONNECTION_BROKEN, down.reason(), false, now, out);
        }
    }

    private void handshake(SessionInput.Frame frame, long now, SessionOutbox out) {
        if (now >= keepalive.sessionDeadlineNanos()) {
            // The client regards the session as lost by now, even if the server has kept it. The deadlines of this step
            // end it.
            return;
        }
        ConnectResponse response = frames.handshake(frame);
        connection.answered(now);
        if (response.isExpired()) {
            if (key.id() != 0) {
                endSession(
                        ConnectionStateReason.EXPIRED_BY_SERVER,
                        "the server says that the session has expired",
                        now,
                        out);
            } else {
                lost(ConnectionStateReason.CONNECTION_BROKEN, "the server refused to open a session", true, now, out);
            }
            return;
        }
        boolean readOnly = Boolean.TRUE.equals(response.readOnly());
        long oldSessionId = key.id();
        boolean resumed = key.opened(response, readOnly);
        connection.opened();
        keepalive.opened(response.timeoutMillis() * NANOS_PER_MILLI, connection.handshakeSentNanos(), now);
        if (!readOnly) {
            keepalive.granted(resumed, connection.handshakeSentNanos());
        }
        diagnostics.reportShorterTimeout(response.timeoutMillis(), out);
        if (!closing) {
            change(
                    readOnly ? ConnectionState.READ_ONLY : ConnectionState.CONNECTED,
                    resumed ? ConnectionStateReason.SESSION_RESUMED : ConnectionStateReason.SESSION_OPENED,
                    "server=" + connection.host() + " timeoutMillis=" + response.timeoutMillis(),
                    oldSessionId,
                    out);
        }
        rebalancer.connected(readOnly, now);
        diagnostics.opened(connection.host(), key.id(), response.timeoutMillis());
        if (sasl.begin(connection.attempt(), connection.host(), out)) {
            return;
        }
        restoreSessionState();
    }

    /** Sends the credentials and the watches after the server has opened or resumed the session. */
    private void restoreSessionState() {
        for (Auth.Request auth : replies.credentials()) {
            operations.submitFirst(auth);
        }
        if (closing) {
            if (!handingOver) {
                operations.submitFirst(new CloseSession.Request());
            }
            return;
        }
        for (OpRequest request : watches.reregistration(frames.zxidAnswered())) {
            operations.submitFirst(request);
        }
    }

    private void saslToken(SessionInput.SaslToken token, long now, SessionOutbox out) {
        if (!connection.isUp(token.attempt()) || !sasl.isOpen()) {
            return;
        }
        String error = "sasl: " + token.error();
        if (token.temporary()) {
            lost(ConnectionStateReason.CONNECTION_BROKEN, error, true, now, out);
        } else if (token.error() != null) {
            refuseAuth(error, out);
        } else if (sasl.onToken(token)) {
            restoreSessionState();
        }
    }

    private void hostsChanged(List<HostPort> newHosts, long now) {
        int before = hosts.size();
        hosts.update(newHosts);
        if (connection.isUp()) {
            hosts.reached(connection.host());
            rebalancer.hostsChanged(connection.host(), before, now);
        }
    }

    private void probed(SessionInput.Probed probed) {
        if (probed.writable() && state == ConnectionState.READ_ONLY && hosts.contains(probed.host())) {
            rebalancer.writableFound(probed.host());
        }
    }

    /** Moves to another server as soon as no request is in flight. */
    private void moveIfIdle(long now, SessionOutbox out) {
        if (!connection.isUp() || !rebalancer.isLeaving() || closing) {
            return;
        }
        operations.pauseUserOperations(true);
        if (operations.isIdle() && !operations.hasUnsent()) {
            lost(ConnectionStateReason.MOVED_BY_CHOICE, "left for another server", true, now, out);
            connection.dial(now, timeoutNanos(), out);
        }
    }

    // ---- what the server sends ----

    private void frame(SessionInput.Frame frame, long now, SessionOutbox out) {
        if (!connection.isConnected(frame.attempt())) {
            return;
        }
        keepalive.heard(now);
        if (!connection.isInHandshake()) {
            act(frames.frame(frame, out), now, out);
            return;
        }
        try {
            handshake(frame, now, out);
        } catch (MalformedRecordException e) {
            violated(String.valueOf(e.getMessage()), now, out);
        }
    }

    private void oversized(SessionInput.OversizedFrame frame, long now, SessionOutbox out) {
        if (!connection.isUp(frame.attempt())) {
            garbage(new SessionInput.Garbage(frame.attempt(), "a frame of " + frame.sizeBytes() + " bytes"), now, out);
            return;
        }
        keepalive.heard(now);
        act(frames.oversized(frame, out), now, out);
    }

    private void garbage(SessionInput.Garbage garbage, long now, SessionOutbox out) {
        if (connection.isConnected(garbage.attempt())) {
            violated(garbage.what(), now, out);
        }
    }

    private void violated(String what, long now, SessionOutbox out) {
        lost(ConnectionStateReason.PROTOCOL_VIOLATION, "the server sent " + what, true, now, out);
    }

    private void act(ReplyEffect effect, long now, SessionOutbox out) {
        switch (effect) {
            case GO_ON -> {
                // nothing to do for the connection
            }
            case SESSION_GONE ->
                endSession(
                        ConnectionStateReason.EXPIRED_BY_SERVER,
                        "the server says that there is no such session",
                        now,
                        out);
            case SESSION_MOVED ->
                lost(
                        ConnectionStateReason.CONNECTION_BROKEN,
                        "the session has moved to another server",
                        true,
                        now,
                        out);
            case SASL_ANSWER -> {
                if (sasl.onAnswer(connection.attempt(), connection.host(), replies.saslToken(), out)) {
                    restoreSessionState();
                }
            }
            case AUTH_REFUSED -> refuseAuth(replies.violation(), out);
            case CLOSED -> finish("the session was closed", out);
            case VIOLATION -> violated(frames.violation(), now, out);
        }
    }

    // ---- what the owner wants ----

    private void submit(Operation operation, SessionOutbox out) {
        operation.diagnostics = diagnostics;
        operation.submittedNanos = diagnostics.nowNanos;
        if (state == ConnectionState.AUTH_FAILED) {
            OperationQueue.fail(
                    operation,
                    new AuthFailedException(operation.context(frames.zxidSeen()), Applied.NO, refusedScheme),
                    out);
        } else if (closing || connection.isEnded()) {
            OperationQueue.fail(
                    operation, new ClientClosedException(operation.context(frames.zxidSeen()), Applied.NO), out);
        } else {
            operations.submit(operation);
        }
    }

    /**
     * Ends the client, and also the session unless another process continues it. Requests in flight still receive their
     * replies, unless the connection breaks. Without a connection, the client connects once more only to end the
     * session, and does not report this connection.
     */
    private void close(boolean handOver, long now, SessionOutbox out) {
        if (closing) {
            return;
        }
        closing = true;
        handingOver = handOver;
        operations.failWaiting(this::closed, out);
        closeDeadlineNanos = now + config.closeTimeoutNanos();
        if (!handOver && !connection.isEnded()) {
            connection.expedite(now, closeDeadlineNanos);
        }
        if (!connection.isConnected() && !canCloseSession()) {
            finish("closed while not connected", out);
        } else if (connection.isUp() && !handOver && !sasl.isOpen()) {
            // The client may have stopped sending, to move to another server.
            operations.pauseUserOperations(false);
            operations.submitLast(new CloseSession.Request());
        }
    }

    /** Returns whether there is a session to end, and perhaps a server for it, while there is no connection. */
    private boolean canCloseSession() {
        return !handingOver && !connection.isEnded() && key.isResumable() && !connection.isExhausted();
    }

    // ---- endings ----

    /** Gives up the present connection. */
    private void lost(ConnectionStateReason reason, String detail, boolean disconnect, long now, SessionOutbox out) {
        boolean wasUp = connection.isUp();
        connection.failed(detail);
        if (disconnect) {
            connection.disconnect(out);
        }
        if (reason != ConnectionStateReason.MOVED_BY_CHOICE) {
            connection.recordHostFailure(reason == ConnectionStateReason.SERVER_SILENT);
        }
        if (closing && !canCloseSession()) {
            finish(connection.lastFailure(), out);
            return;
        }
        dropConnection();
        if (closing) {
            operations.failAll(this::closed, out);
        } else if (wasUp) {
            operations.connectionLost(detail, frames.zxidSeen(), out);
        }
        if (state.isConnected()) {
            change(ConnectionState.SUSPENDED, reason, connection.lastFailure(), key.id(), out);
        } else {
            out.add(new SessionOutput.Trace(false, "attempt failed: " + connection.lastFailure()));
        }
        connection.retryAfterPause(now);
    }

    private void dropConnection() {
        connection.dropped();
        keepalive.disconnected();
        rebalancer.disconnected();
        sasl.disconnected();
    }

    /**
     * Handles the end of the session, whether a server has reported it or the client assumes it, and looks for the next
     * one.
     */
    private void endSession(ConnectionStateReason reason, String detail, long now, SessionOutbox out) {
        if (closing && !handingOver) {
            // The client wanted this end. Perhaps only the reply to the close request was lost.
            finish(detail, out);
            return;
        }
        connection.disconnect(out);
        dropConnection();
        long lostId = key.id();
        key.ended();
        keepalive.ended();
        watches.clear();
        change(ConnectionState.LOST, reason, detail, lostId, out);
        operations.failAll(
                operation ->
                        new SessionExpiredException(operation.context(frames.zxidSeen()), operation.applied(), detail),
                out);
        diagnostics.ended();
        frames.sessionEnded();
        if (closing) {
            finish(detail, out);
            return;
        }
        change(ConnectionState.CONNECTING, ConnectionStateReason.NEW_SESSION_SOUGHT, "", 0, out);
        connection.retryAt(now);
    }

    private void refuseAuth(String scheme, SessionOutbox out) {
        refusedScheme = scheme;
        connection.disconnect(out);
        endAll(
                operation -> new AuthFailedException(operation.context(frames.zxidSeen()), operation.applied(), scheme),
                out);
        change(
                closing ? ConnectionState.CLOSED : ConnectionState.AUTH_FAILED,
                ConnectionStateReason.AUTH_REFUSED,
                "the server refused the credentials of scheme '" + scheme + "'",
                key.id(),
                out);
    }

    private void finish(String detail, SessionOutbox out) {
        connection.disconnect(out);
        endAll(this::closed, out);
        long lastId = key.id();
        handedOver = handingOver ? key.ticket(frames.zxidSeen()) : null;
        key.ended();
        ConnectionStateReason reason =
                handedOver == null ? ConnectionStateReason.CLOSED_BY_OWNER : ConnectionStateReason.HANDED_OVER;
        change(ConnectionState.CLOSED, reason, detail, lastId, out);
    }

    private void endAll(Function<Operation, BatonException> error, SessionOutbox out) {
        connection.ended();
        closeDeadlineNanos = NEVER;
        keepalive.ended();
        watches.clear();
        operations.failAll(error, out);
    }

    private BatonException closed(Operation operation) {
        return new ClientClosedException(operation.context(frames.zxidSeen()), operation.applied());
    }

    private void change(
            ConnectionState next, ConnectionStateReason reason, String detail, long oldSessionId, SessionOutbox out) {
        if (next == state) {
            return;
        }
        ConnectionStateChange change = new ConnectionStateChange(state, next, reason, detail, oldSessionId, key.id());
        state = next;
        out.add(new SessionOutput.StateChanged(change));
    }

    // ---- time ----

    private long earliestDeadline() {
        long earliest = Math.min(connection.nextNanos(), closeDeadlineNanos);
        if (connection.isUp()) {
            earliest = Math.min(earliest, Math.min(keepalive.pingDueNanos(), keepalive.silenceNanos()));
            earliest = Math.min(earliest, rebalancer.nextNanos());
        }
        return Math.min(earliest, Math.min(keepalive.sessionDeadlineNanos(), operations.nextScanNanos()));
    }

    private void fireDeadlines(long now, SessionOutbox out) {
        if (now >= keepalive.sessionDeadlineNanos()) {
            endSession(
                    ConnectionStateReason.EXPIRED_LOCALLY,
                    "no answer for the whole session timeout of " + timeoutNanos() / NANOS_PER_MILLI
                            + " ms; last failure: " + connection.lastFailure(),
                    now,
                    out);
        }
        if (now >= operations.nextScanNanos()) {
            operations.scanDeadlines(
                    now, frames.zxidSeen(), state + ", last failure: " + connection.lastFailure(), out);
        }
        if (now >= closeDeadlineNanos) {
            finish(connection.isUp() ? "the server did not confirm in time" : connection.lastFailure(), out);
        }
        String overdue = connection.overdue(now);
        if (overdue != null) {
            lost(ConnectionStateReason.SERVER_SILENT, overdue, true, now, out);
        }
        if (connection.isUp() && now >= keepalive.silenceNanos()) {
            lost(
                    ConnectionStateReason.SERVER_SILENT,
                    "nothing heard for two thirds of the session timeout",
                    true,
                    now,
                    out);
        }
        if (connection.isUp() && now >= keepalive.pingDueNanos()) {
            keepalive.ping(now, out);
        }
        if (connection.isUp() && now >= rebalancer.nextNanos()) {
            rebalancer.fire(connection.host(), now, out);
        }
        if (connection.isRetryDue(now)) {
            connection.dial(now, timeoutNanos(), out);
        }
    }
}
