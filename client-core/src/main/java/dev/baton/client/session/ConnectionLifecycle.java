package dev.baton.client.session;

import java.util.List;

/**
 * Makes one connection attempt after another and tracks the resulting connection: its phase, its server, the deadline
 * of the attempt, and the time of the next one. {@link SessionMachine} decides what these mean for the session.
 *
 * <pre>
 * phase       left when
 * IDLE        the backoff elapses                    -> DIALING   (Connect)
 * DIALING     TransportUp                            -> HANDSHAKE (ConnectRequest)
 * HANDSHAKE   ConnectResponse                        -> UP        (credentials, watches, operations)
 * any of these: TransportDown, timeout, violation    -> IDLE      (next host)
 * any         the close is confirmed, or no server or time is left for it -> ENDED
 * </pre>
 */
final class ConnectionLifecycle {
    private enum Phase {
        IDLE,
        DIALING,
        HANDSHAKE,
        UP,
        ENDED
    }

    private static final long NEVER = Keepalive.NEVER;
    private static final long ATTEMPT_NANOS_MIN = 200_000_000L;

    /**
     * The number of consecutive rounds over all hosts in which no host accepts a connection, after which a closing
     * client gives up on closing its session. A second round costs only the shortest backoff, and may reach a different
     * server at the same address, for example behind a Kubernetes service.
     */
    private static final int CLOSING_ROUNDS = 2;

    /** How long a silent host comes last: long enough for an election, but not for good, as it may just be slow. */
    private static final long PASS_OVER_NANOS_MAX = 2_500_000_000L;

    /** The shortest wait for a handshake reply. It outlasts common pauses, such as garbage collections. */
    private static final long HANDSHAKE_NANOS_MIN = 750_000_000L;

    /**
     * How long the client waits for a TLS handshake before it also tries the next server, plus up to as much again at
     * random. After an election, a thousand handshakes keep a small server busy for seconds.
     */
    private static final long TLS_PATIENCE_NANOS = 1_500_000_000L;

    /** The same for an idle client, if its session can afford it. Every second handshake delays other clients. */
    private static final long IDLE_TLS_PATIENCE_NANOS = 4_000_000_000L;

    private static final long TLS_PATIENCE_NANOS_MIN = 500_000_000L;

    private static final int DOUBLINGS_MAX = 10;

    private static final HostPort NO_HOST = new HostPort("nowhere", 0);

    private final HostCursor hosts;
    private final long connectTimeoutNanos;
    private Phase phase = Phase.IDLE;
    private long attempt;
    private HostPort host = NO_HOST;
    private boolean hostHasOtherAddresses;
    private List<HostPort> candidates = List.of();
    private long retryAtNanos = NEVER;
    private long attemptDeadlineNanos = NEVER;
    private long dialedNanos;
    private long handshakeSentNanos;
    private long closeDeadlineNanos = NEVER;
    private int unreachableCount;
    private int handshakeTimeouts;
    private int slowDials;
    private long tlsPatienceNanos;
    private boolean unhurried;
    private boolean timeoutDoubled;
    private String lastFailure = "no server has been reached yet";

    ConnectionLifecycle(HostCursor hosts, long connectTimeoutNanos) {
        this.hosts = hosts;
        this.connectTimeoutNanos = connectTimeoutNanos;
    }

    // ---- state ----

    /**
     * Returns the number of the current or most recent connection attempt, which is used to discard late inputs from
     * earlier attempts.
     */
    long attempt() {
        return attempt;
    }

    /** Returns the connected server, or the first host of the attempt if no server is connected yet. */
    HostPort host() {
        return host;
    }

    /** Returns whether the given attempt is the current one and has not reached a server yet. */
    boolean isDialing(long ofAttempt) {
        return phase == Phase.DIALING && ofAttempt == attempt;
    }

    /** Returns whether the given attempt is the current one and is still connecting or connected. */
    boolean isActive(long ofAttempt) {
        return isActive() && ofAttempt == attempt;
    }

    /** Returns whether the given attempt is the current one and has reached a server. */
    boolean isConnected(long ofAttempt) {
        return isConnected() && ofAttempt == attempt;
    }

    /** Returns whether a server has accepted the connection. It may not have answered the handshake yet. */
    boolean isConnected() {
        return phase == Phase.HANDSHAKE || phase == Phase.UP;
    }

    /** Returns whether the client is waiting for the handshake reply. */
    boolean isInHandshake() {
        return phase == Phase.HANDSHAKE;
    }

    /** Returns whether the session is open on this connection. */
    boolean isUp() {
        return phase == Phase.UP;
    }

    /** Returns whether the given attempt is the current one and the session is open on it. */
    boolean isUp(long ofAttempt) {
        return phase == Phase.UP && ofAttempt == attempt;
    }

    /** Returns whether the client has permanently stopped connecting. */
    boolean isEnded() {
        return phase == Phase.ENDED;
    }

    /** Returns whether the client knows of a server besides the one that it has reached. */
    boolean hasOtherServer() {
        return hosts.size() > 1 || hostHasOtherAddresses || !hosts.contains(host);
    }

    private boolean isActive() {
        return phase == Phase.DIALING || isConnected();
    }

    /** Describes the last failed attempt or connection: its hosts and the reason. */
    String lastFailure() {
        return lastFailure;
    }

    /** Returns when this connection's handshake was sent. */
    long handshakeSentNanos() {
        return handshakeSentNanos;
    }

    // ---- connecting ----

    /**
     * Starts a connection attempt.
     *
     * @param leaseExpiryNanos when a lease that a recipe relies on runs out, or {@link Keepalive#NEVER}
     * @param idle whether the client only has a session to resume, and no caller waits for it
     */
    void dial(long nowNanos, long sessionTimeoutNanos, long leaseExpiryNanos, boolean idle, SessionOutbox out) {
        retryAtNanos = NEVER;
        phase = Phase.DIALING;
        attempt++;
        timeoutDoubled = false;
        unhurried = idle && leaseExpiryNanos == NEVER && slowDials == 0 && hosts.size() > 1;
        dialedNanos = nowNanos;
        candidates = hosts.candidates(nowNanos);
        host = candidates.get(0);
        long patienceNanos = unhurried
                ? Math.max(TLS_PATIENCE_NANOS, Math.min(IDLE_TLS_PATIENCE_NANOS, sessionTimeoutNanos / 5))
                : TLS_PATIENCE_NANOS;
        // Jitter keeps a fleet of clients from losing patience together. A lease matters more than the servers' load,
        // and a third of it leaves time for a second frozen server.
        tlsPatienceNanos = Math.min(
                (patienceNanos + hosts.randomBelow(patienceNanos)) << slowDials,
                Math.max(TLS_PATIENCE_NANOS_MIN, (leaseExpiryNanos - nowNanos) / 3));
        startStep(nowNanos, sessionTimeoutNanos);
        out.add(new SessionOutput.Connect(attempt, candidates, tlsPatienceNanos));
    }

    /**
     * Records that a TLS handshake has begun. The attempt gets twice the time if the client is in no hurry, or if an
     * earlier handshake has been slow, which suggests busy servers. Starting over would put the client at the end of
     * their queues, while they still compute the handshakes that it has abandoned.
     */
    void tlsStarted(long nowNanos, long sessionTimeoutNanos) {
        long patienceEndNanos = dialedNanos + tlsPatienceNanos;
        if (unhurried || slowDials > 0 || nowNanos >= patienceEndNanos) {
            timeoutDoubled = true;
            // Further handshakes, such as retries, must not keep the attempt alive.
            startStep(Math.min(nowNanos, patienceEndNanos), sessionTimeoutNanos);
        }
    }

    /** Sets the deadline for connecting, or for the handshake after it. */
    private void startStep(long nowNanos, long sessionTimeoutNanos) {
        // Give each host at most an equal share of the session timeout, so that one unresponsive server cannot use up
        // the time needed to resume the session on another.
        long share = sessionTimeoutNanos / hosts.size();
        long timeoutNanos = Math.min(connectTimeoutNanos, Math.max(share, ATTEMPT_NANOS_MIN));
        attemptDeadlineNanos = nowNanos + (timeoutDoubled ? 2 * timeoutNanos : timeoutNanos);
        limitAttemptWhileClosing(nowNanos);
    }

    /**
     * Records that a server accepted the connection. The client now sends the handshake, whose timeout starts afresh:
     * giving up on a server that has just completed a slow TLS handshake would only cause another one.
     *
     * <p>The kernel also accepts connections for a frozen process, so the reply must come soon if there is another server
     * to try. That timeout doubles each time it expires, in case all servers are slow. Earlier replies are no guide to
     * it, because the only one is usually from the time when the JVM was starting.
     */
    void reached(HostPort winner, boolean otherAddresses, long nowNanos, long sessionTimeoutNanos) {
        phase = Phase.HANDSHAKE;
        host = winner;
        hostHasOtherAddresses = otherAddresses;
        unreachableCount = 0;
        hosts.reached(winner);
        handshakeSentNanos = nowNanos;
        long dialNanos = nowNanos - dialedNanos;
        if (dialNanos >= tlsPatienceNanos) {
            slowDials = doubled(slowDials);
            // The hosts that the winner has overtaken may be frozen.
            candidates.stream()
                    .takeWhile(candidate -> !candidate.equals(winner))
                    .forEach(overtaken -> passOver(overtaken, nowNanos, sessionTimeoutNanos));
        }
        startStep(nowNanos, sessionTimeoutNanos);
        if (hasOtherServer()) {
            long timeoutNanos = Math.max(HANDSHAKE_NANOS_MIN, 4 * dialNanos) << handshakeTimeouts;
            attemptDeadlineNanos = Math.min(attemptDeadlineNanos, nowNanos + timeoutNanos);
        }
    }

    /** Records a handshake reply, whether or not it grants a session. */
    void answered() {
        handshakeTimeouts = 0;
        slowDials = 0;
    }

    /** Records that the server has opened the session. */
    void opened() {
        phase = Phase.UP;
        attemptDeadlineNanos = NEVER;
        lastFailure = "none since " + host + " opened the session";
    }

    // ---- disconnecting ----

    /** Tells the driver to abort the current attempt or connection, if there is one. */
    void disconnect(SessionOutbox out) {
        if (isActive()) {
            out.add(new SessionOutput.Disconnect(attempt));
        }
    }

    /** Records why this attempt or connection failed. Must be called before the phase changes. */
    void failed(String detail) {
        lastFailure = (phase == Phase.DIALING ? candidates : host) + ": " + detail;
    }

    /** Counts this attempt as a failure, so that the next one may have to back off. */
    void recordFailure() {
        // No host accepted the connection, so all hosts of this attempt count as failed and as unreachable.
        if (phase == Phase.DIALING) {
            hosts.failed(candidates.size());
            unreachableCount += candidates.size();
            return;
        }
        hosts.failedAfterReached();
    }

    /** Counts this attempt as a failure that was caused by a timeout. */
    void recordTimeout(long nowNanos, long sessionTimeoutNanos) {
        recordFailure();
        if (isConnected()) {
            passOver(host, nowNanos, sessionTimeoutNanos);
        } else {
            slowDials = doubled(slowDials);
        }
        // Lengthen the next handshake timeout only if this attempt timed out during the handshake.
        if (phase == Phase.HANDSHAKE) {
            handshakeTimeouts = doubled(handshakeTimeouts);
        }
    }

    private void passOver(HostPort silent, long nowNanos, long sessionTimeoutNanos) {
        hosts.passOver(silent, nowNanos + Math.min(sessionTimeoutNanos / 8, PASS_OVER_NANOS_MAX));
    }

    private static int doubled(int doublings) {
        return Math.min(doublings + 1, DOUBLINGS_MAX);
    }

    /** Records that the connection or attempt is over, without scheduling the next one. */
    void dropped() {
        phase = Phase.IDLE;
        attemptDeadlineNanos = NEVER;
    }

    /** Schedules the next attempt after the backoff that {@link HostCursor} calculates. */
    void retryAfterBackoff(long nowNanos) {
        retryAtNanos = nowNanos + hosts.backoffNanos();
    }

    void retryAt(long nanos) {
        retryAtNanos = nanos;
    }

    /**
     * Starts reconnecting for the sole purpose of closing the session, until {@code untilNanos} at the latest. Resets
     * the backoff so that all hosts are tried again, starting immediately if no attempt is in progress.
     */
    void reconnectToClose(long nowNanos, long untilNanos) {
        closeDeadlineNanos = untilNanos;
        unreachableCount = 0;
        hosts.resetBackoff();
        if (phase == Phase.IDLE) {
            retryAtNanos = nowNanos;
        } else if (phase != Phase.UP) {
            limitAttemptWhileClosing(nowNanos);
        }
    }

    /**
     * Returns whether a closing client should give up, because it has tried every host {@link #CLOSING_ROUNDS} times
     * without getting a connection. A server that accepts the connection and then closes it does not count as
     * unreachable: it is alive and probably electing a leader, so it is worth retrying.
     */
    boolean isExhausted() {
        return unreachableCount >= CLOSING_ROUNDS * hosts.size();
    }

    /**
     * While closing, limits an attempt to two thirds of the remaining time, which leaves time for further attempts if
     * the server does not reply.
     */
    private void limitAttemptWhileClosing(long nowNanos) {
        if (closeDeadlineNanos != NEVER) {
            attemptDeadlineNanos = Math.min(attemptDeadlineNanos, nowNanos + (closeDeadlineNanos - nowNanos) / 3 * 2);
        }
    }

    /** Permanently stops connecting. */
    void ended() {
        phase = Phase.ENDED;
        attemptDeadlineNanos = NEVER;
        retryAtNanos = NEVER;
    }

    // ---- time ----

    long retryAtNanos() {
        return retryAtNanos;
    }

    long attemptDeadlineNanos() {
        return attemptDeadlineNanos;
    }
}
