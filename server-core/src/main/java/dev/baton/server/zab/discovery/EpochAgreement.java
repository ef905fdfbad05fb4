package dev.baton.server.zab.discovery;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.log.Zxid;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The leader's side of the agreement on an epoch:
 *
 * <ol>
 *   <li>A quorum of voters reports the epochs that they have accepted. The new epoch is the highest of these plus one.
 *   <li>A quorum promises not to accept an older epoch.
 * </ol>
 *
 * <p>Any two quorums share a voter, and a voter promises each epoch only once, so an epoch has at most one leader. Each
 * promise includes the end of the voter's history, which lets the leader ensure that no history in its quorum is ahead
 * of its own.
 *
 * @protocol quorum-wire.md#5-phases-0-1-discovery
 */
public final class EpochAgreement {
    /** How the leader treats a learner's reply to the proposed epoch. */
    public enum Outcome {
        COUNTED,
        /** The reply does not count, because it is not from a voter or contains no promise. */
        NOT_COUNTED,
        /**
         * The learner's history is ahead of the leader's. It must not follow this leader until a quorum that excludes
         * it has established the new epoch.
         */
        AHEAD
    }

    /**
     * The largest epoch that a member may have promised. Epochs are signed 32-bit numbers, and some must remain for
     * later leaders.
     */
    public static final long EPOCH_MAX = Integer.MAX_VALUE - (1L << 20);

    private final QuorumVerifier quorum;
    private final long self;
    private final long currentEpoch;
    private final long lastZxid;
    private final Predicate<LongPredicate> suffice;
    private final SortedSet<Long> connected = new TreeSet<>();
    private final SortedSet<Long> promised = new TreeSet<>();
    private long highestAccepted;
    private boolean selfPromised;

    /**
     * Creates the agreement for a new leader.
     *
     * @param highestAccepted the highest epoch that any member is known to have accepted
     * @param currentEpoch the epoch of the leader's history
     * @param lastZxid the end of the leader's history
     * @param suffice tests whether a set of voters is sufficient. A quorum may not be if its members have lost data
     */
    public EpochAgreement(
            QuorumVerifier quorum,
            long self,
            long highestAccepted,
            long currentEpoch,
            long lastZxid,
            Predicate<LongPredicate> suffice) {
        this.quorum = quorum;
        this.self = self;
        this.highestAccepted = highestAccepted;
        this.currentEpoch = currentEpoch;
        this.lastZxid = lastZxid;
        this.suffice = suffice;
    }

    /** Adds a connected learner, and the epoch that it has accepted. */
    public void onLearner(long sid, long acceptedEpoch) {
        connected.add(sid);
        highestAccepted = Math.max(highestAccepted, acceptedEpoch);
    }

    /** Removes a learner whose connection has closed. Its promise remains valid. */
    public void onGone(long sid) {
        connected.remove(sid);
    }

    /** Returns whether enough voters are connected to choose the epoch. */
    public boolean canChoose() {
        return suffice.test(this::isConnected);
    }

    /** Returns whether a voter is the leader or one of its connected learners. */
    public boolean isConnected(long sid) {
        return sid == self || connected.contains(sid);
    }

    /** Returns the new epoch. It is larger than all epochs that the leader and its learners have accepted. */
    public long choose() {
        return highestAccepted + 1;
    }

    /** Records that the leader's own promise is durable. */
    public void onSelfDurable() {
        selfPromised = true;
    }

    /** Handles a learner's reply to the proposed epoch. */
    public Outcome onAck(long sid, boolean promise, long learnerEpoch, long learnerZxid) {
        if (isAhead(learnerEpoch, learnerZxid)) {
            return Outcome.AHEAD;
        }
        if (!promise || !quorum.isVoter(sid)) {
            return Outcome.NOT_COUNTED;
        }
        promised.add(sid);
        return Outcome.COUNTED;
    }

    /** Returns whether enough voters have promised the epoch. */
    public boolean isAgreed() {
        return suffice.test(this::hasPromised);
    }

    /** Returns whether a voter has promised the epoch. */
    public boolean hasPromised(long sid) {
        // The leader's own promise counts only once it is durable, like any other.
        return sid == self ? selfPromised : promised.contains(sid);
    }

    /**
     * Returns whether a learner's history is ahead of the leader's. Some members report only the start of an epoch,
     * meaning that epoch's initial history. The leader has that history too if its own is from the same or a later
     * epoch.
     */
    private boolean isAhead(long learnerEpoch, long learnerZxid) {
        if (learnerEpoch != currentEpoch) {
            return learnerEpoch > currentEpoch;
        }
        boolean beginningWeShare = Zxid.isStart(learnerZxid) && Zxid.epoch(learnerZxid) <= currentEpoch;
        return learnerZxid > lastZxid && !beginningWeShare;
    }
}
