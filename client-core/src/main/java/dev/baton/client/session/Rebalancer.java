package dev.baton.client.session;

import java.util.List;

/**
 * Decides when the client leaves a healthy connection for another server. There are four reasons:
 *
 * <ul>
 *   <li>The server has been removed from the server list.
 *   <li>Servers have been added, and this client is among those picked at random to move.
 *   <li>The periodic rebalancing interval has elapsed.
 *   <li>The connection is read-only, and the client has found a server that accepts writes.
 * </ul>
 *
 * <p>The client first stops sending and waits for the outstanding replies, so no operation fails.
 */
final class Rebalancer {
    private static final long NEVER = Long.MAX_VALUE;
    private static final long SPREAD_NANOS = 2_000_000_000L;
    private static final long PROBE_NANOS_MIN = 200_000_000L;
    private static final long PROBE_NANOS_MAX = 20_000_000_000L;

    private final HostCursor hosts;
    private final long rebalanceNanos;
    private long moveAtNanos = NEVER;
    private long probeAtNanos = NEVER;
    private long probeIntervalNanos;
    private int probeIndex;
    private boolean leaving;

    Rebalancer(HostCursor hosts, long rebalanceNanos) {
        this.hosts = hosts;
        this.rebalanceNanos = rebalanceNanos;
    }

    /** Starts the timers for a new connection. */
    void connected(boolean readOnly, long nowNanos) {
        leaving = false;
        probeIntervalNanos = PROBE_NANOS_MIN;
        probeAtNanos = readOnly ? nowNanos + probeIntervalNanos : NEVER;
        moveAtNanos = NEVER;
        if (rebalanceNanos != NEVER && hosts.size() > 1) {
            moveAtNanos = nowNanos + rebalanceNanos / 2 + hosts.randomBelow(rebalanceNanos);
        }
    }

    /** Stops the timers after a disconnection. */
    void disconnected() {
        leaving = false;
        moveAtNanos = NEVER;
        probeAtNanos = NEVER;
    }

    /**
     * Handles a change of the server list. If servers were added, the client moves with a probability equal to their
     * share of the new list.
     */
    void hostsChanged(HostPort current, int before, long nowNanos) {
        boolean gone = !hosts.contains(current);
        int after = hosts.size();
        if (gone || hosts.randomBelow(after) >= Math.min(before, after)) {
            // Pick a random time, so that clients that get the same update do not all move at once.
            moveAtNanos = Math.min(moveAtNanos, nowNanos + hosts.randomBelow(SPREAD_NANOS));
        }
    }

    /** Records that a writable server was found, which makes the client move to it. */
    void writableFound(HostPort host) {
        hosts.prefer(host);
        leaving = true;
    }

    /** Returns whether the client is about to switch servers and must stop sending on this connection. */
    boolean isLeaving() {
        return leaving;
    }

    long nextNanos() {
        return Math.min(moveAtNanos, probeAtNanos);
    }

    /** Handles the rebalancing timers that have expired. */
    void fire(HostPort current, long nowNanos, SessionOutbox out) {
        if (nowNanos >= moveAtNanos) {
            moveAtNanos = NEVER;
            hosts.avoid(current);
            leaving = true;
        }
        if (nowNanos >= probeAtNanos) {
            probeIntervalNanos = Math.min(probeIntervalNanos * 2, PROBE_NANOS_MAX);
            probeAtNanos = nowNanos + probeIntervalNanos;
            List<HostPort> all = hosts.all();
            HostPort asked = all.get(probeIndex++ % all.size());
            if (asked.equals(current)) {
                asked = all.get(probeIndex++ % all.size());
            }
            if (!asked.equals(current)) {
                out.add(new SessionOutput.Probe(asked));
            }
        }
    }
}
