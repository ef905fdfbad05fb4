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
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a client's session. It finds a server, opens or resumes the session, and keeps it alive. It
 * sends operations in order, matches them with their replies, retries requests where that is safe, and restores the
 * watches after a reconnection. If no server replies within the session timeout, it declares the session lost by its
 * own clock.
 *
 * <p>This class dispatches the inputs, decides when a session starts and expires, and reports state changes. It
 * delegates the rest:
 *
 * <pre>
 * {@link ConnectionLifecycle}  connection attempts; {@link HostCursor} picks the hosts
 * {@link SessionCredentials}   the session id and password
 * {@link FrameDispatcher}      decodes incoming frames; {@link ReplyHandler} turns replies into results
 * {@link OperationQueue}       the operations in order: waiting, in flight, or to be retried
 * {@link Receipts}             what became of a recipe's write whose reply was lost
 * {@link WatchManager}         the watches and their watchers
 * {@link Keepalive}            the deadlines for pings, for a silent server, and for session expiry
 * {@link LeaderLease}          the session lease; {@link LeaseRenewal} decides when to renew it
 * {@link SaslHandshake}        the SASL exchange at the start of a connection, if configured
 * {@link Rebalancer}           decides when to leave a healthy connection for another server
 * </pre>
 *
 * <p>Every submitted operation produces exactly one {@link SessionOutput.Complete} or {@link SessionOutput.Fail}.
 * Results and events are emitted in the order of the server's frames. Times are nanoseconds on any monotonic clock that
 * starts near zero.
 */
public final class SessionMachine {
    /** The side that closed a connection. */
    private enum ClosedBy {
        CLIENT,
        /** The server or the network closed the connection, so the transport is already down. */
        PEER
    }

    private static final long NEVER = Keepalive.NEVER;

    /** A step that comes this long after its deadline shows that the client itself was paused. */
    private static final long PAUSE_NANOS_MIN = 20_000_000L;

    /** How long a client that was paused reads its socket before it blames the server. */
    private static final long GRACE_NANOS_MAX = 250_000_000L;

    private final SessionConfig config;
    private final HostCursor hosts;
    private final ConnectionLifecycle connection;
    private final FrameDispatcher frames;
    private final Keepalive keepalive = new Keepalive();
    private final ServerFeatures features = new ServerFeatures();
    private final WatchManager watches;
    private final OperationQueue operations;
    private final ReplyHandler replies;
    private final Rebalancer rebalancer;
    private final SaslHandshake sasl;
    private final SessionDiagnostics diagnostics;
    private final SessionCredentials credentials;

    private ConnectionState state = ConnectionState.CONNECTING;
    private boolean closing;

    /** The internal error that has stopped the client, if any. */
    private @Nullable Throwable fault;

    private String rejectedScheme = "";
    private long closeDeadlineNanos = NEVER;
    private long deadlineNanos = NEVER;
    private long graceUntilNanos;

    /** When the wall clock last {@linkplain #isClockJump jumped}, or -1. */
    private long clockJumpNanos = -1;

    public SessionMachine(SessionConfig config) {
        this.config = config;
        credentials = new SessionCredentials(config);
        hosts = new HostCursor(config);
        connection = new ConnectionLifecycle(hosts, config.connectTimeoutNanos());
        watches = new WatchManager(config.chroot(), config.maxFrameBytes());
        ReadBatcher batcher = new ReadBatcher(config.maxFrameBytes());
        operations = new OperationQueue(config, watches, batcher, features, credentials);
        replies = new ReplyHandler(operations, batcher, watches, keepalive, features, credentials, config);
        frames = new FrameDispatcher(hosts, keepalive, replies, watches);
        rebalancer = new Rebalancer(hosts, config.rebalanceNanos());
        sasl = new SaslHandshake(config.sasl(), operations);
        diagnostics = new SessionDiagnostics(config.sessionTimeoutMillis());
    }

    /** Handles one input. {@code nowNanos} must not be earlier than in the previous step. */
    public void step(SessionInput input, long nowNanos, SessionOutbox out) {
        diagnostics.nowNanos = nowNanos;
        // Being late for the end of a grace period earns no further one, or a starved client would never give up.
        if (nowNanos - PAUSE_NANOS_MIN > deadlineNanos && deadlineNanos > graceUntilNanos) {
            graceUntilNanos = nowNanos + Math.min(timeoutNanos() / 20, GRACE_NANOS_MAX);
        }
        switch (input.kind()) {
            case START -> {
                // The client may have been closed while it was still looking up its hosts.
                if (!closing) {
                    dial(nowNanos, out);
                }
            }
            case TLS_STARTED -> {
                if (connection.isDialing(((SessionInput.TlsStarted) input).attempt())) {
                    connection.tlsStarted(nowNanos, timeoutNanos());
                }
            }
            case TRANSPORT_UP -> onTransportUp((SessionInput.TransportUp) input, nowNanos, out);
            case TRANSPORT_DOWN -> onTransportDown((SessionInput.TransportDown) input, nowNanos, out);
            case HOSTS -> onHostsChanged(((SessionInput.Hosts) input).hosts(), nowNanos);
            case PROBED -> onProbeResult((SessionInput.Probed) input);
            case SASL_TOKEN -> onSaslToken((SessionInput.SaslToken) input, nowNanos, out);
            case WRITABLE -> operations.writable(((SessionInput.Writable) input).writable());
            case FRAME -> onFrame((SessionInput.Frame) input, nowNanos, out);
            case PARTIAL_FRAME -> {
                if (connection.isUp(((SessionInput.PartialFrame) input).attempt())) {
                    keepalive.heard(nowNanos);
                }
            }
            case OVERSIZED_FRAME -> onOversizedFrame((SessionInput.OversizedFrame) input, nowNanos, out);
            case GARBAGE -> onGarbage((SessionInput.Garbage) input, nowNanos, out);
            case SUBMIT -> {
                for (Operation operation : ((SessionInput.Submit) input).operations()) {
                    submit(operation, out);
                }
            }
            case RENEW_LEASE -> keepalive.renewal().wantedUntil(nowNanos + timeoutNanos() / 3);
            case CLOCK_GAINED -> onClockGained(((SessionInput.ClockGained) input).nanos(), nowNanos);
            case DEADLINE -> {
                // nothing to do here: every step checks the deadlines below
            }
            case CLOSE -> close(((SessionInput.Close) input).endsSession(), nowNanos, out);
        }
        // Check the deadlines on every input, not only on DEADLINE: the timer may fire late, and an expired session or
        // operation must be noticed before anything more is sent.
        if (nowNanos >= earliestDeadline(nowNanos)) {
            fireDeadlines(nowNanos, out);
        }
        moveIfIdle(nowNanos, out);
        if (connection.isUp() && operations.encodePending(nowNanos, frames.zxidSeen(), out)) {
            keepalive.sent(nowNanos);
        }
        deadlineNanos = earliestDeadline(nowNanos);
    }

    /**
     * Stops the state machine after an unexpected exception in a step, and fails all operations so that no caller waits
     * forever.
     *
     * @param submitted the operations that the failed step was submitting, if any
     */
    public void abort(Throwable cause, List<Operation> submitted, SessionOutbox out) {
        fault = cause;
        if (!connection.isEnded()) {
            closing = true;
            completeClose("the client stopped after an internal error: " + cause, out);
        }
        // The failed step may not have queued these operations yet, in which case completeClose() has not failed them.
        for (Operation operation : submitted) {
            if (!operation.isDone()) {
                OperationQueue.fail(operation, closedException(operation), out);
            }
        }
        deadlineNanos = NEVER;
    }

    /** Returns the time by which the next step must run, or {@link Long#MAX_VALUE} if there is no deadline. */
    public long nextDeadlineNanos() {
        return deadlineNanos;
    }

    /** Returns whether there is something to send as soon as the transport accepts it. */
    public boolean hasUnsent() {
        return connection.isUp() && operations.hasUnsent();
    }

    /** Returns the number of requests that are awaiting a reply. */
    public int inFlightCount() {
        return operations.inFlightCount();
    }

    /** Returns the total number of requests that have been answered. */
    public long answeredCount() {
        return operations.answeredCount();
    }

    public ConnectionState state() {
        return state;
    }

    public long sessionId() {
        return credentials.id();
    }

    /** Returns the negotiated session timeout, or the requested one while there is no session. */
    public long timeoutNanos() {
        return credentials.id() == 0 || keepalive.timeoutNanos() == 0
                ? TimeUnit.MILLISECONDS.toNanos(config.sessionTimeoutMillis())
                : keepalive.timeoutNanos();
    }

    /** Returns the highest zxid that the client has seen in this session. */
    public long lastZxid() {
        return frames.zxidSeen();
    }

    /**
     * Returns when the session lease expires, or 0 if there is no lease. A closing client has none, because the server
     * may close its session at any moment.
     */
    public long leaseExpiryNanos() {
        return closing ? 0 : keepalive.leaseExpiryNanos();
    }

    /** Returns whether a ping reply is outstanding, in which case the driver must keep reading from the socket. */
    public boolean isPingOutstanding() {
        return keepalive.isPingOutstanding();
    }

    /** Returns whether a gain of the wall clock is so large that regular renewals may not save the lease. */
    public static boolean isClockJump(long gainNanos, long sessionTimeoutNanos) {
        return gainNanos >= sessionTimeoutNanos / 6;
    }

    // ---- connecting ----

    private void dial(long now, SessionOutbox out) {
        boolean idle = state == ConnectionState.SUSPENDED && !closing && !operations.hasWaiting();
        connection.dial(now, timeoutNanos(), keepalive.leaseAtStakeNanos(now), idle, out);
    }

    private void onTransportUp(SessionInput.TransportUp up, long now, SessionOutbox out) {
        if (!connection.isDialing(up.attempt())) {
            return;
        }
        connection.reached(up.host(), up.otherAddresses(), now, timeoutNanos());
        operations.writable(true);
        int mark = out.frames().beginFrame();
        connectRequest().writeTo(out.frames());
        out.frames().endFrame(mark);
    }

    private ConnectRequest connectRequest() {
        // A read-only server cannot close a session, so a closing client asks for a writable one.
        boolean readOnlyAllowed = config.readOnlyAllowed() && !closing;
        if (!readOnlyAllowed || frames.zxidToCatchUp() == 0) {
            return credentials.request(frames.zxidSeen(), readOnlyAllowed);
        }
        // A read-only server may be behind what earlier sessions have seen, and cannot catch up. Send the highest zxid
        // of those sessions, so that such a server refuses the connection. A rebuilt ensemble would refuse that zxid
        // forever, though, so in alternate rounds of attempts, omit the zxid and accept only writable servers.
        return hosts.isEvenRound()
                ? credentials.request(frames.zxidToCatchUp(), /* readOnlyAllowed= */ true)
                : credentials.request(frames.zxidSeen(), /* readOnlyAllowed= */ false);
    }

    private void onTransportDown(SessionInput.TransportDown down, long now, SessionOutbox out) {
        if (connection.isActive(down.attempt())) {
            reconnect(ConnectionStateReason.CONNECTION_BROKEN, down.reason(), ClosedBy.PEER, now, out);
        }
    }

    private void onHandshake(SessionInput.Frame frame, long now, SessionOutbox out) {
        if (now >= keepalive.sessionDeadlineNanos()) {
            // The session has already expired by the client's clock, so do not resume it even if the server has kept
            // it. The next deadline check reports the session as lost.
            return;
        }
        ConnectResponse response = frames.handshake(frame);
        connection.answered();
        if (response.isExpired()) {
            // A handshake response that grants no session means "expired" if we asked to resume one, and "refused" if
            // we asked for a new one. A refusal loses nothing, so it is just a failed attempt.
            if (credentials.id() != 0) {
                if (frames.zxidSeen() == 0) {
                    // The server that opened the expired session never answered a request, as happens when it rejects
                    // the ensemble name. Going back to that server would lose one session after another, so open the
                    // next session on the server that has just reported the expiry.
                    hosts.prefer(connection.host());
                }
                if (!closing) {
                    long silentNanos = now - (keepalive.sessionDeadlineNanos() - timeoutNanos());
                    diagnostics.reportIfExpiredEarly(connection.host(), silentNanos, out);
                }
                expireSession(
                        ConnectionStateReason.EXPIRED_BY_SERVER,
                        "the server reported that the session has expired",
                        now,
                        out);
            } else {
                closeAndReconnect(
                        ConnectionStateReason.CONNECTION_BROKEN, "the server refused to open a session", now, out);
            }
            return;
        }
        boolean readOnly = Boolean.TRUE.equals(response.readOnly());
        long oldSessionId = credentials.id();
        boolean resumed = credentials.opened(response, readOnly);
        connection.opened();
        operations.connected(readOnly);
        long timeoutNanos = TimeUnit.MILLISECONDS.toNanos(response.timeoutMillis());
        if (resumed) {
            // A server with different limits may grant a longer session timeout than the server that opened the
            // session, but a new leader would still use the original timeout. So keep the shorter of the two.
            timeoutNanos = Math.min(timeoutNanos, keepalive.timeoutNanos());
        }
        keepalive.opened(timeoutNanos, connection.handshakeSentNanos(), now);
        // A read-only server has no leader, so its handshake proves nothing about the lease.
        if (!readOnly) {
            if (resumed) {
                keepalive.sessionResumed(connection.handshakeSentNanos());
            } else {
                keepalive.sessionCreated(connection.handshakeSentNanos());
            }
        }
        diagnostics.reportShorterTimeout(response.timeoutMillis(), out);
        // A closing client reconnects only to close its session, so do not tell the listeners that it is connected
        // again.
        if (!closing) {
            transitionTo(
                    readOnly ? ConnectionState.READ_ONLY : ConnectionState.CONNECTED,
                    resumed ? ConnectionStateReason.SESSION_RESUMED : ConnectionStateReason.SESSION_OPENED,
                    "server=" + connection.host() + " timeoutMillis=" + response.timeoutMillis(),
                    oldSessionId,
                    out);
        }
        rebalancer.connected(readOnly, now);
        diagnostics.opened(connection.host(), credentials.id(), response.timeoutMillis());
        // SASL must finish before anything else is sent. Credentials and watches are restored once it has.
        if (sasl.begin(connection.attempt(), connection.host(), out)) {
            return;
        }
        restoreSessionState();
    }

    /** Resends the credentials and watches, which the server keeps per connection, ahead of all waiting operations. */
    private void restoreSessionState() {
        for (Auth.Request auth : replies.credentials()) {
            operations.submitFirst(auth);
        }
        if (closing) {
            operations.submitFirst(new CloseSession.Request());
            return;
        }
        if (frames.zxidToCatchUp() != 0 && state != ConnectionState.READ_ONLY) {
            // The server of the new session may be behind what the previous session saw, since it can open a local
            // session without the leader. Servers answer in order, so sending a quorum check first keeps all later
            // reads from returning older data, even if that server follows a deposed leader.
            operations.submitFirst(QuorumCheck.REQUEST);
        }
        for (OpRequest request : watches.reregistration(frames.zxidAnswered())) {
            operations.submitFirst(request);
        }
    }

    private void onSaslToken(SessionInput.SaslToken token, long now, SessionOutbox out) {
        if (!connection.isUp(token.attempt()) || !sasl.isInProgress()) {
            return;
        }
        String error = "sasl: " + token.error();
        // A temporary error, such as an unreachable KDC, says nothing about the credentials, so retry on a new
        // connection. Any other error is final.
        if (token.temporary()) {
            closeAndReconnect(ConnectionStateReason.CONNECTION_BROKEN, error, now, out);
        } else if (token.error() != null) {
            failAuthentication(error, out);
        } else if (sasl.onToken(token)) {
            restoreSessionState();
        }
    }

    private void onHostsChanged(List<HostPort> newHosts, long now) {
        int before = hosts.size();
        hosts.update(newHosts);
        if (connection.isUp()) {
            // Updating the list has reset the position in it. Advance past the connected server again, so that the next
            // connection attempt starts with a different server.
            hosts.reached(connection.host());
            rebalancer.hostsChanged(connection.host(), before, now);
        }
    }

    private void onProbeResult(SessionInput.Probed probed) {
        if (probed.writable() && state == ConnectionState.READ_ONLY && hosts.contains(probed.host())) {
            rebalancer.writableFound(probed.host());
        }
    }

    /**
     * Carries out a planned move to another server. Stops sending user requests and disconnects only when all replies
     * have arrived, so that the move leaves no write with an unknown outcome.
     *
     * <p>After a jump of the wall clock, the client reconnects in the same way, but to the same server. A resumption and
     * a write restore the lease at once, whereas the old connection would have to wait for a reporting period.
     */
    private void moveIfIdle(long now, SessionOutbox out) {
        if (!connection.isUp() || !(rebalancer.isLeaving() || predatesClockJump()) || closing) {
            return;
        }
        operations.pauseUserOperations();
        if (operations.isIdle() && !operations.hasUnsent()) {
            String detail = "moving to another server";
            if (!rebalancer.isLeaving()) {
                detail = "renewing the lease, because the machine has slept or its clock was set forward";
                hosts.prefer(connection.host());
            }
            closeAndReconnect(ConnectionStateReason.MOVED_BY_CHOICE, detail, now, out);
            dial(now, out);
        }
    }

    // ---- what the server sends ----

    private void onFrame(SessionInput.Frame frame, long now, SessionOutbox out) {
        // Ignore late frames from a connection that has been abandoned.
        if (!connection.isConnected(frame.attempt())) {
            return;
        }
        keepalive.heard(now);
        if (!connection.isInHandshake()) {
            features.heard();
            applyEffect(frames.frame(frame, out), now, out);
            if (features.isCloseExpected() && connection.isUp() && !keepalive.isPingOutstanding()) {
                // The server has rejected an unsupported operation and may be about to disconnect, so sending is
                // paused. Send a ping: a reply shows that the connection is still open, and requests can resume.
                keepalive.ping(now, out);
            }
            return;
        }
        try {
            onHandshake(frame, now, out);
        } catch (MalformedRecordException e) {
            onProtocolViolation(String.valueOf(e.getMessage()), now, out);
        }
    }

    private void onOversizedFrame(SessionInput.OversizedFrame frame, long now, SessionOutbox out) {
        // An oversized frame can be skipped only if it is the reply to a request. During the handshake, it is a
        // protocol violation.
        if (!connection.isUp(frame.attempt())) {
            onGarbage(
                    new SessionInput.Garbage(frame.attempt(), "a frame of " + frame.sizeBytes() + " bytes"), now, out);
            return;
        }
        keepalive.heard(now);
        applyEffect(frames.oversized(frame, out), now, out);
    }

    private void onGarbage(SessionInput.Garbage garbage, long now, SessionOutbox out) {
        if (connection.isConnected(garbage.attempt())) {
            onProtocolViolation(garbage.what(), now, out);
        }
    }

    private void onProtocolViolation(String what, long now, SessionOutbox out) {
        closeAndReconnect(ConnectionStateReason.PROTOCOL_VIOLATION, "the server sent " + what, now, out);
    }

    private void applyEffect(ReplyEffect effect, long now, SessionOutbox out) {
        switch (effect) {
            case NONE -> {
                // the reply does not affect the connection
            }
            case CAUGHT_UP -> {
                diagnostics.reportIfRewound(frames.zxidToCatchUp(), frames.zxidSeen(), out);
                frames.caughtUp();
            }
            case SESSION_GONE ->
                expireSession(
                        ConnectionStateReason.EXPIRED_BY_SERVER, "the server does not know the session", now, out);
            case SESSION_MOVED ->
                closeAndReconnect(
                        ConnectionStateReason.CONNECTION_BROKEN, "the session has moved to another server", now, out);
            case SASL_ANSWER -> {
                if (sasl.onAnswer(connection.attempt(), connection.host(), replies.saslToken(), out)) {
                    restoreSessionState();
                }
            }
            case AUTH_REFUSED -> failAuthentication(replies.violation(), out);
            case CLOSED -> completeClose("the session was closed", out);
            case VIOLATION -> onProtocolViolation(frames.violation(), now, out);
        }
    }

    // ---- calls from the application ----

    private void submit(Operation operation, SessionOutbox out) {
        operation.diagnostics = diagnostics;
        operation.submittedNanos = diagnostics.nowNanos;
        if (state == ConnectionState.AUTH_FAILED) {
            OperationQueue.fail(
                    operation,
                    new AuthFailedException(operation.context(frames.zxidSeen()), Applied.NO, rejectedScheme),
                    out);
        } else if (closing || connection.isEnded()) {
            OperationQueue.fail(
                    operation, new ClientClosedException(operation.context(frames.zxidSeen()), Applied.NO, fault), out);
        } else {
            operations.submit(operation);
        }
    }

    /**
     * Closes the session and the client. Requests in flight still receive their replies unless the connection is lost.
     * If the client is disconnected, it reconnects just to close the session, so that its ephemeral znodes do not
     * linger until the session expires. Listeners are not told about that connection.
     */
    private void close(boolean endsSession, long now, SessionOutbox out) {
        if (closing) {
            return;
        }
        closing = true;
        if (!endsSession) {
            completeClose("the session was left to expire", out);
            return;
        }
        operations.failWaiting(this::closedException, out);
        closeDeadlineNanos = now + config.closeTimeoutNanos();
        if (!connection.isEnded()) {
            connection.reconnectToClose(now, closeDeadlineNanos);
        }
        // If the client is still connecting or authenticating, nothing is sent now; restoreSessionState() sends the
        // close request once the connection is ready.
        if (!connection.isConnected() && !canCloseSession()) {
            completeClose("the client was closed while disconnected", out);
        } else if (connection.isUp() && !sasl.isInProgress()) {
            // Resume sending in case it was paused for a move to another server, or the close request would be held
            // back too.
            operations.resumeUserOperations();
            operations.submitLast(new CloseSession.Request());
        }
    }

    /** Returns whether a disconnected client has a session to close and may still reach a server to close it on. */
    private boolean canCloseSession() {
        return !connection.isEnded() && credentials.isResumable() && !connection.isExhausted();
    }

    // ---- connection loss, session expiry and shutdown ----

    /** Closes the current connection or attempt and schedules the next one. The session survives. */
    private void closeAndReconnect(ConnectionStateReason reason, String detail, long now, SessionOutbox out) {
        reconnect(reason, detail, ClosedBy.CLIENT, now, out);
    }

    private void reconnect(
            ConnectionStateReason reason, String detail, ClosedBy closedBy, long now, SessionOutbox out) {
        boolean wasUp = connection.isUp();
        connection.failed(detail);
        if (closedBy == ClosedBy.CLIENT) {
            connection.disconnect(out);
        }
        if (reason == ConnectionStateReason.SERVER_SILENT) {
            connection.recordTimeout(now, timeoutNanos());
        } else if (reason != ConnectionStateReason.MOVED_BY_CHOICE) {
            // A deliberate move is not the server's fault and must not count toward the backoff.
            connection.recordFailure();
        }
        if (closing && !canCloseSession()) {
            completeClose(connection.lastFailure(), out);
            return;
        }
        if (wasUp) {
            // A request in flight can have caused the disconnection only if the server closed the connection. Record
            // this before calling connectionLost(), which clears the requests in flight.
            features.disconnected(closedBy == ClosedBy.PEER ? operations.inFlight() : List.of(), now, out);
        }
        dropConnection();
        if (closing) {
            operations.failAll(this::closedException, out);
        } else if (wasUp) {
            operations.connectionLost(detail, frames.zxidSeen(), out);
        }
        if (state.isConnected()) {
            transitionTo(ConnectionState.SUSPENDED, reason, connection.lastFailure(), credentials.id(), out);
        } else {
            out.add(SessionOutput.Trace.debug("connection attempt failed: " + connection.lastFailure()));
        }
        connection.retryAfterBackoff(now);
    }

    private void dropConnection() {
        connection.dropped();
        keepalive.disconnected();
        rebalancer.disconnected();
        sasl.disconnected();
        watches.disconnected();
    }

    /** Handles session expiry, whether reported by a server or inferred from the clock, and starts a new session. */
    private void expireSession(ConnectionStateReason reason, String detail, long now, SessionOutbox out) {
        if (closing) {
            // A closing client was giving up the session anyway, so do not report it as lost. The close request may
            // even have succeeded, with only its reply missing.
            completeClose(detail, out);
            return;
        }
        connection.disconnect(out);
        dropConnection();
        long lostId = credentials.id();
        credentials.ended();
        keepalive.ended();
        watches.clear();
        // Report LOST first, so that listeners learn of the expiry before any operation fails because of it.
        transitionTo(ConnectionState.LOST, reason, detail, lostId, out);
        operations.sessionExpired(
                operation ->
                        new SessionExpiredException(operation.context(frames.zxidSeen()), operation.applied(), detail),
                out);
        diagnostics.ended();
        frames.sessionEnded();
        transitionTo(ConnectionState.CONNECTING, ConnectionStateReason.NEW_SESSION_SOUGHT, "", 0, out);
        connection.retryAt(now);
    }

    private void failAuthentication(String scheme, SessionOutbox out) {
        rejectedScheme = scheme;
        connection.disconnect(out);
        shutDown(
                operation -> new AuthFailedException(operation.context(frames.zxidSeen()), operation.applied(), scheme),
                out);
        transitionTo(
                closing ? ConnectionState.CLOSED : ConnectionState.AUTH_FAILED,
                ConnectionStateReason.AUTH_REFUSED,
                "the server rejected the credentials for scheme '" + scheme + "'",
                credentials.id(),
                out);
    }

    private void completeClose(String detail, SessionOutbox out) {
        connection.disconnect(out);
        shutDown(this::closedException, out);
        long lastId = credentials.id();
        credentials.ended();
        transitionTo(ConnectionState.CLOSED, ConnectionStateReason.CLOSED_BY_OWNER, detail, lastId, out);
    }

    private void shutDown(Function<Operation, BatonException> error, SessionOutbox out) {
        connection.ended();
        closeDeadlineNanos = NEVER;
        keepalive.ended();
        watches.clear();
        operations.failAll(error, out);
    }

    private BatonException closedException(Operation operation) {
        return new ClientClosedException(operation.context(frames.zxidSeen()), operation.applied(), fault);
    }

    private void transitionTo(
            ConnectionState next, ConnectionStateReason reason, String detail, long oldSessionId, SessionOutbox out) {
        if (next == state) {
            return;
        }
        ConnectionStateChange transition =
                new ConnectionStateChange(state, next, reason, detail, oldSessionId, credentials.id());
        state = next;
        out.add(new SessionOutput.StateChanged(transition));
    }

    // ---- time ----

    private void onClockGained(long nanos, long now) {
        keepalive.clockGained(nanos, now);
        if (isClockJump(nanos, timeoutNanos())) {
            clockJumpNanos = now;
            keepalive.renewal().wantedUntil(now + timeoutNanos() / 3); // a new holder has not asked yet
        }
    }

    /** Returns whether the connection is about to be replaced, which a renewal on it would only delay. */
    private boolean predatesClockJump() {
        return state == ConnectionState.CONNECTED && connection.handshakeSentNanos() <= clockJumpNanos;
    }

    private long earliestDeadline(long now) {
        long earliest = Math.min(Math.min(connection.retryAtNanos(), silenceDeadlineNanos(now)), closeDeadlineNanos);
        if (connection.isUp()) {
            earliest = Math.min(earliest, keepalive.pingDueNanos(canMove()));
            earliest = Math.min(earliest, Math.min(rebalancer.nextNanos(), renewalDueNanos()));
        }
        return Math.min(earliest, Math.min(keepalive.sessionDeadlineNanos(), operations.nextScanNanos()));
    }

    /** Returns when to give up on the current attempt or connection if the server stays silent. */
    private long silenceDeadlineNanos(long now) {
        long deadline = connection.isUp()
                ? keepalive.silenceDeadlineNanos(canMove(), operations, now)
                : connection.attemptDeadlineNanos();
        return Math.max(deadline, graceUntilNanos);
    }

    private boolean canMove() {
        // A SASL exchange may be waiting for the KDC, and a server that requires a login rejects an early ping.
        return connection.hasOtherServer() && !sasl.isInProgress();
    }

    private void leaveSilentServer(long now, SessionOutbox out) {
        String detail = connection.isInHandshake() ? "handshake timed out" : "connect timed out";
        if (connection.isUp()) {
            detail = "no response for " + TimeUnit.NANOSECONDS.toMillis(now - keepalive.lastHeardNanos()) + " ms";
            keepalive.leftSilentServer(now);
        }
        closeAndReconnect(ConnectionStateReason.SERVER_SILENT, detail, now, out);
    }

    private long renewalDueNanos() {
        boolean writable = state == ConnectionState.CONNECTED && connection.isUp() && !sasl.isInProgress() && !closing;
        return writable && !predatesClockJump() ? keepalive.renewal().dueNanos() : NEVER;
    }

    private void fireDeadlines(long now, SessionOutbox out) {
        // Check for session expiry first, so that the client does not ping, renew or reconnect for a session that has
        // already expired. This also makes pending writes fail with the expiry instead of their own timeout.
        if (now >= keepalive.sessionDeadlineNanos()) {
            expireSession(
                    ConnectionStateReason.EXPIRED_LOCALLY,
                    "no response within the session timeout of " + TimeUnit.NANOSECONDS.toMillis(timeoutNanos())
                            + " ms; last failure: " + connection.lastFailure(),
                    now,
                    out);
        }
        if (now >= operations.nextScanNanos()) {
            operations.scanDeadlines(
                    now, frames.zxidSeen(), state + ", last failure: " + connection.lastFailure(), out);
        }
        if (now >= closeDeadlineNanos) {
            completeClose(
                    connection.isUp() ? "the server did not confirm the close in time" : connection.lastFailure(), out);
        }
        if (now >= silenceDeadlineNanos(now)) {
            leaveSilentServer(now, out);
        }
        if (now >= renewalDueNanos()) {
            // Send the lease renewal ahead of the application's requests, so that a backlog cannot cost the application
            // its locks.
            operations.submitFirst(keepalive.renewal().nextRequest(now));
        }
        if (connection.isUp() && now >= keepalive.pingDueNanos(canMove())) {
            keepalive.ping(now, out);
        }
        if (connection.isUp() && now >= rebalancer.nextNanos()) {
            rebalancer.fire(connection.host(), now, out);
        }
        if (now >= connection.retryAtNanos()) {
            dial(now, out);
        }
    }
}
