package dev.baton.server.session;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Tracks all live sessions and their deadlines. A deadline is the time of the client's last message plus the session
 * timeout, rounded up to the next tick, so sessions expire in batches and never early.
 *
 * <p>On a learner, the tracker collects the active sessions so that they can be reported to the leader, which decides
 * on expiry. The learner also keeps a deadline of twice the timeout for each session. If the session still exists by
 * then, its client has moved to another member.
 *
 * <p>A message from a client updates only one field, and the session stays in its bucket. When the bucket is due, the
 * tracker computes the real deadline and either moves the session to a later bucket or expires it.
 *
 * @param <C> the type of a session's connection
 * @protocol client-wire.md#8-sessions
 */
public final class SessionTracker<C> {
    private final long tickNanos;
    private final Map<Long, Session<C>> byId = new LinkedHashMap<>();
    private final TreeMap<Long, List<Session<C>>> buckets = new TreeMap<>();
    private final List<Session<C>> touched = new ArrayList<>();
    private boolean collecting;
    private int localCount;

    public SessionTracker(int tickMillis) {
        tickNanos = TimeUnit.MILLISECONDS.toNanos(tickMillis);
    }

    /**
     * Resets the tracker for the learner role: removes all sessions, and starts recording which ones are active so that
     * {@link #takeTouched()} can report them to the leader.
     */
    public void resetAndCollectTouches() {
        reset();
        collecting = true;
    }

    /** Removes all sessions, and stops recording which ones are active, which only a learner needs to do. */
    public void reset() {
        collecting = false;
        touched.clear();
        byId.clear();
        buckets.clear();
        localCount = 0;
    }

    /** Returns the sessions whose clients sent something since the last call. */
    public List<Session<C>> takeTouched() {
        List<Session<C>> taken = List.copyOf(touched);
        touched.clear();
        for (Session<C> session : taken) {
            session.touched = false;
        }
        return taken;
    }

    public int count() {
        return byId.size();
    }

    /** Returns the number of local sessions, which only this member knows about. */
    public int localCount() {
        return localCount;
    }

    public @Nullable Session<C> find(long id) {
        return byId.get(id);
    }

    /** Returns all sessions in the order in which they were added. */
    public Collection<Session<C>> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** Adds a global session. The ID must be new. */
    public Session<C> open(long id, int timeoutMillis, long nowNanos) {
        return add(new Session<>(id, timeoutMillis, false, nowNanos));
    }

    /** Adds a local session. The ID must be new. */
    public Session<C> openLocal(long id, int timeoutMillis, long nowNanos) {
        localCount++;
        return add(new Session<>(id, timeoutMillis, true, nowNanos));
    }

    private Session<C> add(Session<C> session) {
        if (byId.putIfAbsent(session.id(), session) != null) {
            throw new IllegalStateException("session 0x" + Long.toHexString(session.id()) + " already exists");
        }
        enter(session);
        return session;
    }

    /** Upgrades a local session to a global one, and renews it. */
    public void upgradeToGlobal(Session<C> session, long nowNanos) {
        localCount--;
        session.upgradeToGlobal();
        touch(session, nowNanos);
    }

    /** Records a message from the client of this session. */
    public void touch(Session<C> session, long nowNanos) {
        session.heardNanos = nowNanos;
        if (collecting && !session.local() && !session.touched) {
            session.touched = true;
            touched.add(session);
        }
    }

    /** Changes a session's timeout, and restarts the countdown to its expiry. */
    public void renegotiate(Session<C> session, int timeoutMillis, long nowNanos) {
        session.heardNanos = nowNanos;
        session.renegotiate(timeoutMillis);
        if (dueNanos(session) < session.bucketNanos) {
            enter(session);
        }
    }

    /** Removes a closed or expired session. */
    public void remove(Session<C> session) {
        session.markClosing();
        if (byId.remove(session.id()) != null && session.local()) {
            localCount--;
        }
    }

    /** Returns when this session expires unless its client sends something first. */
    public long deadlineNanos(Session<C> session) {
        return deadlineNanos(session, 1);
    }

    private long deadlineNanos(Session<C> session, long timeouts) {
        long end = session.heardNanos + timeouts * TimeUnit.MILLISECONDS.toNanos(session.timeoutMillis());
        return (Math.floorDiv(end, tickNanos) + 1) * tickNanos;
    }

    /** Returns when {@link #pollExpired} will return this session unless its client sends something first. */
    private long dueNanos(Session<C> session) {
        return deadlineNanos(session, collecting && !session.local() ? 2 : 1);
    }

    /** Returns the earliest time at which {@link #pollExpired} may return a session, or {@link Long#MAX_VALUE}. */
    public long nextDeadlineNanos() {
        return buckets.isEmpty() ? Long.MAX_VALUE : buckets.firstKey();
    }

    /** Returns the next expired session that is not already closing, or null if there is none. */
    public @Nullable Session<C> pollExpired(long nowNanos) {
        while (!buckets.isEmpty() && buckets.firstKey() <= nowNanos) {
            long bucket = buckets.firstKey();
            List<Session<C>> due = buckets.firstEntry().getValue();
            while (!due.isEmpty()) {
                Session<C> session = due.remove(due.size() - 1);
                if (session.closing() || session.bucketNanos != bucket) {
                    continue;
                }
                if (dueNanos(session) <= nowNanos) {
                    return session;
                }
                enter(session);
            }
            buckets.remove(bucket);
        }
        return null;
    }

    /** Grants another full timeout to a session that {@link #pollExpired} returned. */
    public void postpone(Session<C> session, long nowNanos) {
        session.heardNanos = nowNanos;
        enter(session);
    }

    private void enter(Session<C> session) {
        session.bucketNanos = dueNanos(session);
        buckets.computeIfAbsent(session.bucketNanos, key -> new ArrayList<>()).add(session);
    }
}
