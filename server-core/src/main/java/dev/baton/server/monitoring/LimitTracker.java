package dev.baton.server.monitoring;

import dev.baton.server.auth.RemoteClient;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Limit;
import dev.baton.server.stats.LimitUsage;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tracks how much of each {@link Limit} is in use and how often it has refused work, and derives the conditions from
 * that. The code that enforces a limit reports to it.
 */
public final class LimitTracker {
    /** How long a limit counts as reached after a refusal. */
    private static final long REFUSAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** A member that only lags behind a client catches up within this time. */
    private static final long LAG_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final class Entry {
        final Limit limit;
        long used;
        long max;
        long refusalCount;
        long refusingUntilNanos = Long.MIN_VALUE;

        Entry(Limit limit) {
            this.limit = limit;
        }

        boolean isNear() {
            return max > 0 && used > max / 100.0 * Limit.NEAR_PERCENT;
        }
    }

    private final MonitoredServer server;
    private final long treeBytesMax;
    private final long sessionsMax;

    /** The state of each limit, by ordinal. */
    private final List<Entry> entries =
            Arrays.stream(Limit.values()).map(Entry::new).toList();

    // The first zxid of a refused client that this member has not reached yet, and when that client was refused.
    private long aheadZxid;
    private long aheadSinceNanos;
    private long aheadUntilNanos = Long.MIN_VALUE;

    private long unauthenticatedUntilNanos = Long.MIN_VALUE;

    public LimitTracker(MonitoredServer server, long treeBytesMax, long sessionsMax) {
        this.server = server;
        this.treeBytesMax = treeBytesMax;
        this.sessionsMax = sessionsMax;
    }

    /** Records the use of a limit. A maximum of 0 means that there is no limit. */
    public void measured(Limit limit, long used, long max) {
        Entry entry = entries.get(limit.ordinal());
        entry.used = used;
        entry.max = max;
    }

    public void refused(Limit limit) {
        Entry entry = entries.get(limit.ordinal());
        entry.refusalCount++;
        entry.refusingUntilNanos = server.nowNanos() + REFUSAL_NANOS;
    }

    /** Records that a client was refused because it has seen a later zxid, and reports it if this is more than a lag. */
    public void refusedAhead(long sessionId, RemoteClient client, long zxid) {
        if (aheadZxid <= server.appliedZxid()) {
            aheadZxid = zxid;
            aheadSinceNanos = server.nowNanos();
        }
        boolean lasting = server.nowNanos() - aheadSinceNanos >= LAG_NANOS;
        aheadUntilNanos = lasting ? server.nowNanos() + REFUSAL_NANOS : Long.MIN_VALUE;
        if (lasting) {
            String problem = "refusing a client that has seen zxid 0x" + Long.toHexString(zxid)
                    + ", while this server is at 0x" + Long.toHexString(server.appliedZxid())
                    + ". If the server's data was deleted or replaced, restart the client";
            server.report(events -> events.limitReached(sessionId, client, problem));
        }
    }

    /** Records that a client was refused because it lacks the authentication that this member requires. */
    public void refusedUnauthenticated() {
        unauthenticatedUntilNanos = server.nowNanos() + REFUSAL_NANOS;
    }

    /** Forgets the recent refusals when an operator resets the statistics. The totals stay. */
    void resetRefusals() {
        entries.forEach(entry -> entry.refusingUntilNanos = Long.MIN_VALUE);
        unauthenticatedUntilNanos = Long.MIN_VALUE;
    }

    /** Measures the limits whose use is always at hand. The others are measured with each sample. */
    private void refresh() {
        measureExactly(Limit.ZNODE_MEMORY, server.treeHeapBytes(), treeBytesMax);
        measureExactly(Limit.SESSIONS, server.sessionCount(), sessionsMax);
    }

    private void measureExactly(Limit limit, long used, long max) {
        measured(limit, used, max);
        Entry entry = entries.get(limit.ordinal());
        if (!entry.isNear()) {
            // An operator who has made room should see the effect immediately.
            entry.refusingUntilNanos = Long.MIN_VALUE;
        }
    }

    void addConditionsTo(Set<Condition> conditions) {
        if (server.nowNanos() < aheadUntilNanos && aheadZxid > server.appliedZxid()) {
            conditions.add(Condition.CLIENTS_AHEAD);
        }
        if (server.nowNanos() < unauthenticatedUntilNanos) {
            conditions.add(Condition.CLIENTS_UNAUTHENTICATED);
        }
        refresh();
        for (Entry entry : entries) {
            if (entry.max > 0 && entry.used >= entry.max || server.nowNanos() < entry.refusingUntilNanos) {
                conditions.add(Condition.at(entry.limit));
            }
            if (entry.isNear()) {
                conditions.add(Condition.near(entry.limit));
            }
        }
    }

    public List<LimitUsage> view() {
        refresh();
        return entries.stream()
                .map(entry -> new LimitUsage(entry.limit, entry.used, entry.max, entry.refusalCount))
                .toList();
    }
}
