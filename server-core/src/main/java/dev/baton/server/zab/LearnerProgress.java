package dev.baton.server.zab;

import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.server.zab.sync.SyncPlan;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The leader's view of one learner. Instead of a queue per learner, the leader keeps a cursor into its log window, and
 * resumes sending from there when there are new entries and the connection is writable.
 */
final class LearnerProgress {
    /** The stages of a learner, from its first message to serving. */
    enum Stage {
        /** The learner has sent its LEARNERINFO. */
        INTRODUCED,
        /** The leader has sent the epoch. */
        EPOCH_PROPOSED,
        /** The learner has acknowledged the epoch and is waiting for synchronization to begin. */
        EPOCH_ACKED,
        /** The leader is sending a snapshot, or a log segment that it reads from disk. */
        TRANSFERRING,
        /** The leader is sending history entries and has not sent NEWLEADER yet. */
        CATCHING_UP,
        /** The leader has sent NEWLEADER. */
        NEWLEADER_SENT,
        /** The learner has the history and the epoch on disk. */
        SYNCED,
        /** The leader has sent UPTODATE. */
        SERVING
    }

    final long id;
    final boolean observer;

    /** The {@link PeerVersion} of the connection. */
    final int peerVersion;

    final boolean requestsSnapshot;
    Stage stage = Stage.INTRODUCED;

    /** The last zxid in the learner's history, as reported in its ACKEPOCH. */
    long lastZxid = Zxid.NONE;

    /** The last entry that the leader has sent, or that the learner already had. */
    long sent;

    /** The last entry whose commit the leader has sent. */
    long committedSent;

    /** The last zxid that the leader must send to this learner before NEWLEADER. */
    long target;

    /** The last entry of the history that the learner confirms with its ACK of NEWLEADER. */
    long adopted;

    /** The last entry that the learner has acknowledged, or is known to have. */
    long acked;

    /** Whether the learner has been told that the ensemble identity is confirmed. */
    boolean ensembleConfirmed;

    /** The ensemble to which the learner's history belonged when it connected. */
    final EnsembleId ensemble;

    boolean congested;

    /** Whether entries or commits were left unsent at the end of the last turn of the event loop. */
    boolean hasMore;

    /** When the leader started transferring its history to the learner. */
    long transferSince;

    /** The last zxid of the log segment that was most recently requested from disk for this learner. */
    long streamedUpTo = Zxid.NONE;

    /** The earliest zxid at which the running transfer of a snapshot or a log segment can end. */
    long transferEnd;

    /** The duration of the transfer. A learner that reports no progress gets the same time again to load the data. */
    long transferNanos;

    long heardAt;

    /** The time of the last message other than PROGRESS. Only such a message counts as a reply to a ping. */
    private long answeredAt;

    /** The time of the last PROGRESS that arrived after the leader had sent UPTODATE. */
    private long progressAt = Long.MIN_VALUE;

    /** The time of the oldest unanswered ping. If {@link #answeredAt} is later, the learner has replied. */
    private long pingedAt;

    private final long connectedAt;
    private long servedAt;

    /** How the leader synchronizes the learner: with a DIFF, TRUNC or SNAP. */
    SyncPlan.@Nullable Action sync;

    /** The number of transactions that the learner lacked when it connected. */
    long missingCount;

    /** The time since which the leader has been waiting for an acknowledgment from the learner. */
    long unackedSince;

    /**
     * The zxids, in ascending order, at which the learner must be sent a SYNC reply. Each reply is sent after the
     * commit of its zxid.
     */
    final ArrayDeque<Long> syncsOwed = new ArrayDeque<>();

    /** The zxids of the later syncs, which a quorum has yet to confirm. */
    final ArrayDeque<Long> syncsUnconfirmed = new ArrayDeque<>();

    /** Whether the learner is Apache ZooKeeper, or has relayed a sync from it. See {@link #needsRequestOrder}. */
    boolean answeredInOrder;

    LearnerProgress(PeerMessage.LearnerInfo info, ZabConfig config, long nowNanos) {
        this.id = info.sid();
        this.observer = info.observer();
        this.peerVersion = config.versionWith(info.peerVersion());
        this.answeredInOrder = peerVersion == PeerVersion.APACHE;
        this.requestsSnapshot = info.requests(PeerMessage.LearnerInfo.SNAPSHOT);
        this.ensemble = info.ensemble();
        this.heardAt = nowNanos;
        this.connectedAt = nowNanos;
    }

    /** Starts serving this learner, which also starts its silence timeout. */
    void serve(long nowNanos) {
        stage = Stage.SERVING;
        heardAt = nowNanos;
        answeredAt = nowNanos;
        pingedAt = nowNanos - 1;
        servedAt = nowNanos;
    }

    /** Records a message from this learner. */
    void heard(long nowNanos, PeerMessage message) {
        heardAt = nowNanos;
        if (!(message instanceof PeerMessage.Progress)) {
            answeredAt = nowNanos;
        } else if (stage == Stage.SERVING) {
            progressAt = nowNanos;
        }
    }

    /**
     * Returns whether the learner's last message reported that it is still working through a backlog, and so has not
     * reached the leader's latest ping yet.
     */
    boolean hasBacklog() {
        return progressAt > answeredAt;
    }

    void setCongested(boolean now, long nowNanos) {
        congested = now;
        if (!congested && isSyncing()) {
            // A drained connection is the only sign of life from a learner that does not report its progress.
            heardAt = nowNanos;
        }
    }

    /** Records that a periodic ping was sent to the learner. */
    void pinged(long nowNanos) {
        if (answeredAt > pingedAt) {
            pingedAt = nowNanos;
        }
    }

    /**
     * Returns the learner's status for operators.
     *
     * @param history the leader's history
     */
    LearnerStatus status(ZxidRanges history, long nowNanos) {
        boolean serving = stage == Stage.SERVING;
        return new LearnerStatus(
                id,
                observer,
                serving,
                serving && answeredAt <= pingedAt ? nowNanos - pingedAt : 0,
                history.countBetween(observer ? sent : acked, history.last()),
                serving && !observer && sent > acked ? nowNanos - unackedSince : 0,
                missingCount,
                sync,
                serving ? servedAt - connectedAt : 0,
                serving ? nowNanos - servedAt : 0);
    }

    boolean isSynced() {
        return stage.compareTo(Stage.SYNCED) >= 0;
    }

    /** Returns whether the learner is serving, and both ends of its connection support side messages. */
    boolean takesSideMessages() {
        return stage == Stage.SERVING && isBaton();
    }

    /** Returns whether the transfer of the history has begun, and the learner has not acknowledged it yet. */
    boolean isSyncing() {
        return sync != null && !isSynced();
    }

    /** Returns whether the connection uses Baton's extensions, such as cumulative ACKs and PROGRESS. */
    boolean isBaton() {
        return peerVersion > PeerVersion.APACHE;
    }

    /**
     * Returns whether the reply to a sync must keep its place among the commits of this learner's writes. Apache
     * ZooKeeper matches each of them with its oldest request only, and completes no more writes once it has missed one.
     * A sync that an observer master relays comes from Apache ZooKeeper if it has identities, which Baton omits.
     *
     * @protocol quorum-wire.md#7-phase-3-broadcast
     */
    boolean needsRequestOrder(PeerMessage.Request sync) {
        return answeredInOrder
                || sync.identities() != null && !sync.identities().isEmpty();
    }

    /** Returns the last zxid whose commit may be sent before the next SYNC reply. */
    long commitLimit() {
        Long next = syncsOwed.isEmpty() ? syncsUnconfirmed.peek() : syncsOwed.peek();
        return answeredInOrder && next != null ? next : Long.MAX_VALUE;
    }

    boolean newLeaderSent() {
        return stage.compareTo(Stage.NEWLEADER_SENT) >= 0;
    }

    boolean streams() {
        return stage.compareTo(Stage.CATCHING_UP) >= 0;
    }

    /**
     * Returns the zxid after which the leader reads its log to continue streaming. A learner that needs a separate
     * COMMIT for each transaction also needs the entries whose COMMIT it has not received.
     */
    long cursor() {
        return isBaton() ? sent : committedSent;
    }

    /** Returns the zxid after which the entries should stay in memory for this learner, or {@link Long#MAX_VALUE}. */
    long neededAfter() {
        if (!streams()) {
            return stage == Stage.TRANSFERRING ? transferEnd : Long.MAX_VALUE;
        }
        // The leader measures a voter's lag by the unacknowledged entries in memory. Without them, it would never
        // throttle writes for a slow voter.
        return observer ? cursor() : Math.min(cursor(), acked);
    }

    /** Returns when the learner will be disconnected unless it shows progress. */
    long disconnectAt(ZabConfig config) {
        if (stage == Stage.SYNCED) {
            // The learner has done its part, and waits until the leader has a quorum.
            return Long.MAX_VALUE;
        }
        if (stage != Stage.SERVING) {
            // The leader cannot know how often this learner has failed, so it allows the longest time.
            return 1 + heardAt + (isBaton() ? config.stepLimitNanosMax() : config.initLimitNanos() + transferNanos);
        }
        // Count PROGRESS messages as a sign of life. UPTODATE is queued behind all the entries that were proposed
        // during the transfer, and the learner cannot acknowledge those entries until UPTODATE arrives.
        return servedUntil(config, heardAt, Math.max(unackedSince, progressAt));
    }

    /**
     * Returns when the learner stops counting toward the leader's quorum. Progress on a backlog does not extend this
     * deadline, because such a learner cannot help the leader commit.
     */
    long inQuorumUntil(ZabContext context) {
        if (stage == Stage.SERVING) {
            return servedUntil(context.config, answeredAt, unackedSince);
        }
        return isBaton() && !isSynced() ? 1 + heardAt + context.backoff.stepLimitNanos() : disconnectAt(context.config);
    }

    private long servedUntil(ZabConfig config, long silentSince, long owingSince) {
        long until = silentSince + config.syncLimitNanos();
        boolean owesAck = !observer && sent > acked;
        return 1 + (owesAck ? Math.min(until, owingSince + config.syncLimitNanos()) : until);
    }

    @Override
    public String toString() {
        return id + " " + stage + " sent=" + Zxid.format(sent) + " acked=" + Zxid.format(acked);
    }
}
