package dev.baton.server.zab;

import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.server.zab.sync.SyncPlan;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * The leader's knowledge of one learner. The leader keeps no queue for each learner. A cursor marks how far it has
 * served the learner from its window. The stream continues from there when there is more to send and the connection can
 * take it.
 */
final class LearnerProgress {
    /** The steps of a learner, from its first message until the leader serves it. */
    enum Stage {
        /** The learner has sent its LEARNERINFO. */
        INTRODUCED,
        /** The leader has sent the epoch. */
        EPOCH_PROPOSED,
        /** The learner has replied to the epoch. It waits until synchronisation may begin. */
        EPOCH_ACKED,
        /** The driver sends a snapshot or a part of the log from storage. */
        TRANSFERRING,
        /** The leader sends entries of the history, and has not sent NEWLEADER yet. */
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
    final int features;
    Stage stage = Stage.INTRODUCED;

    /** The end of the learner's history, from its ACKEPOCH. */
    long lastZxid = Zxid.NONE;

    /** The last entry that the leader has sent, or that the learner already had. */
    long sent;

    /** The last entry whose commit the leader has sent. */
    long committedSent;

    /** The leader sends NEWLEADER once it has sent everything up to this entry. */
    long target;

    /** The last entry of the history that the learner confirms with its ACK of NEWLEADER. */
    long adopted;

    /** The last entry that the learner has acknowledged, or is known to have. */
    long acked;

    /** Whether the learner knows that the identity of the ensemble is confirmed. */
    boolean ensembleConfirmed;

    /** The ensemble to which the learner's history belonged when it connected. */
    final EnsembleId ensemble;

    boolean congested;

    /** Whether the last turn ended before the leader had sent everything. */
    boolean hasMore;

    /** The time at which the transfer of a snapshot or of a part of the log began. */
    long transferSince;

    /** The duration of the transfer. The learner may take as long again to write the data and to load it. */
    long transferNanos;

    long heardAt;

    /** The time of the oldest ping without a reply. If {@link #heardAt} is later, the learner has replied. */
    private long pingedAt;

    private final long connectedAt;
    private long servedAt;

    /** How the leader brings the learner up to date. */
    SyncPlan.@Nullable Action sync;

    /** The number of transactions that the learner lacked when it connected. */
    long missingCount;

    /** The time since which the learner has owed an acknowledgement. */
    long unackedSince;

    /** The zxids behind which the learner is to receive a SYNC, ascending. */
    final ArrayDeque<Long> syncsOwed = new ArrayDeque<>();

    LearnerProgress(PeerMessage.LearnerInfo info, int features, long nowNanos) {
        this.id = info.sid();
        this.observer = info.observer();
        this.features = features;
        this.ensemble = info.ensemble();
        this.heardAt = nowNanos;
        this.connectedAt = nowNanos;
    }

    /** Begins to serve this learner. Its silence counts from now on. */
    void serve(long nowNanos) {
        stage = Stage.SERVING;
        heardAt = nowNanos;
        pingedAt = nowNanos - 1;
        servedAt = nowNanos;
    }

    /** Records a regular ping. */
    void pinged(long nowNanos) {
        if (heardAt > pingedAt) {
            pingedAt = nowNanos;
        }
    }

    /** @param history of the leader */
    LearnerStatus status(ZxidRanges history, long nowNanos) {
        boolean serving = stage == Stage.SERVING;
        return new LearnerStatus(
                id,
                serving,
                serving && heardAt <= pingedAt ? nowNanos - pingedAt : 0,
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

    boolean exchangesTrends() {
        return stage == Stage.SERVING && PeerFeatures.has(features, PeerFeatures.TRENDS);
    }

    boolean newLeaderSent() {
        return stage.compareTo(Stage.NEWLEADER_SENT) >= 0;
    }

    boolean streams() {
        return stage.compareTo(Stage.CATCHING_UP) >= 0;
    }

    /** Returns the time at which the learner has been silent, or has owed an acknowledgement, for too long. */
    long toleratedUntil(ZabConfig config) {
        if (stage != Stage.SERVING) {
            return 1 + heardAt + transferNanos + config.initLimitNanos();
        }
        long until = heardAt + config.silenceLimitNanos();
        boolean owesAck = !observer && sent > acked;
        return 1 + (owesAck ? Math.min(until, unackedSince + config.syncLimitNanos()) : until);
    }

    @Override
    public String toString() {
        return id + " " + stage + " sent=" + Zxid.format(sent) + " acked=" + Zxid.format(acked);
    }
}
