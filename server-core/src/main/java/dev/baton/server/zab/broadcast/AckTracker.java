package dev.baton.server.zab.broadcast;

import dev.baton.server.quorum.QuorumVerifier;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks how much of the log each voter has on disk. A voter's acknowledgments arrive in order, so one zxid per voter
 * is enough. Everything up to the highest zxid that a quorum has reached is committed.
 */
public final class AckTracker {
    private final Supplier<QuorumVerifier> quorum;
    private final SortedMap<Long, Long> durable = new TreeMap<>();

    /** The quorum for which {@code committed} was computed, or null if a voter's position has changed since. */
    private @Nullable QuorumVerifier countedFor;

    private long committed = QuorumVerifier.NOTHING;

    /** @param quorum supplies the current quorum */
    public AckTracker(Supplier<QuorumVerifier> quorum) {
        this.quorum = quorum;
    }

    /** Records that a voter has everything up to {@code zxid} on disk. Earlier zxids have no effect. */
    public void onAck(long sid, long zxid) {
        Long before = durable.get(sid);
        if (before == null || zxid > before) {
            durable.put(sid, zxid);
            countedFor = null;
        }
    }

    /** Removes a voter whose connection has closed. It reports its position again when it returns. */
    public void onGone(long sid) {
        durable.remove(sid);
        countedFor = null;
    }

    /** Returns the last zxid on a voter's disk, or {@link QuorumVerifier#NOTHING} if it has reported none. */
    public long of(long sid) {
        return durable.getOrDefault(sid, QuorumVerifier.NOTHING);
    }

    /** Returns the last zxid that a quorum has on disk, or {@link QuorumVerifier#NOTHING} if there is none. */
    public long committed() {
        QuorumVerifier now = quorum.get();
        if (countedFor != now) {
            committed = now.highestOnQuorum(this::of);
            countedFor = now;
        }
        return committed;
    }
}
