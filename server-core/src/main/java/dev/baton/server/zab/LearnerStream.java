package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.sync.SyncPlan;
import dev.baton.server.zab.sync.SyncPlan.Action;
import dev.baton.server.zab.sync.SyncPlan.Source;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Sends the history and all later transactions to a learner. The order matters: first the committed entries that the
 * learner lacks, then the uncommitted ones, then NEWLEADER (ZOOKEEPER-3104), then all later entries.
 */
final class LearnerStream {
    /**
     * The maximum number of bytes sent to a learner in one turn of the event loop. They stay in memory until written to
     * the socket.
     */
    static final int TURN_BYTES_MAX = 1 << 20;

    /**
     * The maximum size of a DIFF for an Apache ZooKeeper learner, because such a learner buffers
     * the whole DIFF in memory.
     */
    private static final long LOG_BYTES_MAX = 128L << 20;

    private final ZabContext context;
    private final long epoch;

    /**
     * The designated leader of each configuration that this leader has activated, keyed by the configuration's zxid.
     */
    private final SortedMap<Long, Long> activations = new TreeMap<>();

    /**
     * Whether a quorum has adopted this leader's history. Until then, the whole history is sent as if it were
     * committed, because it forms the initial history of the new epoch.
     */
    private boolean established;

    LearnerStream(ZabContext context, long epoch) {
        this.context = context;
        this.epoch = epoch;
    }

    void onEstablished() {
        established = true;
    }

    /** Records the leader designated by the configuration that was committed at {@code zxid}. */
    void onActivated(long zxid, long designatedLeader) {
        activations.put(zxid, designatedLeader);
    }

    /** Starts synchronizing a learner. */
    void begin(LearnerProgress learner, long nowNanos) {
        SyncPlan plan = learner.requestsSnapshot
                ? SyncPlan.snapshot()
                : SyncPlan.of(
                        learner.lastZxid,
                        context.log.history(),
                        committed(),
                        context.log.windowFloor(),
                        context.config.window().logEntriesMax());
        if (plan.source() != Source.SNAPSHOT && prefersSnapshot(learner, plan)) {
            plan = SyncPlan.snapshot();
        }
        learner.transferSince = nowNanos;
        learner.heardAt = nowNanos;
        learner.sync = plan.action();
        learner.missingCount = context.log.history().countBetween(learner.lastZxid, context.log.last());
        if (plan.source() == Source.SNAPSHOT) {
            context.snapshotSyncCount++;
        } else {
            context.logSyncCount++;
        }
        if (plan.action() == Action.TRUNC) {
            context.send(learner.id, new PeerMessage.Trunc(plan.from()));
        } else if (plan.action() == Action.DIFF) {
            context.send(learner.id, new PeerMessage.Diff(committed()));
        }
        if (plan.source() == Source.WINDOW) {
            streamFromWindow(learner, plan.from(), nowNanos);
        } else {
            startTransfer(learner, plan);
        }
    }

    /**
     * Returns whether to send a snapshot instead of log entries, because the entries are larger than a snapshot, too
     * large for the learner to buffer, or unreadable.
     */
    private boolean prefersSnapshot(LearnerProgress learner, SyncPlan plan) {
        long bytes = context.log.history().bytesBetween(plan.from(), committed());
        return bytes > Math.max(context.snapshotBytes, context.config.window().smallDiffBytes())
                || bytes > LOG_BYTES_MAX && !learner.isBaton()
                || plan.source() == Source.LOG && plan.from() < context.unreadableUpTo;
    }

    /** Records a failed transfer. If it was reading from the log, the learner's next attempt gets a snapshot. */
    void onLoadFailed(LearnerProgress learner) {
        context.unreadableUpTo = Math.max(context.unreadableUpTo, learner.streamedUpTo);
    }

    /**
     * Requests the transfer of a log segment from disk, or of a snapshot, to a learner.
     *
     * <p>A snapshot replaces everything that the learner has, including entries that it acknowledged and a quorum
     * committed. A new leader's log contains all of those entries, but its tree may be missing the ones whose commit it
     * never received. Sending them after the snapshot is not safe, because the learner could crash in between, so the
     * leader first applies its whole log. That log is durable by now: the learner has replied to the proposed epoch,
     * which the storage thread wrote after the log.
     */
    private void startTransfer(LearnerProgress learner, SyncPlan plan) {
        learner.stage = LearnerProgress.Stage.TRANSFERRING;
        if (plan.source() == Source.SNAPSHOT) {
            if (!established) {
                context.log.releaseUncommitted();
            }
            learner.transferEnd = context.log.applied();
            context.ready.requestSnapshot(learner.id);
        } else {
            learner.transferEnd = context.log.windowFloor();
            learner.streamedUpTo = context.log.windowFloor();
            context.ready.add(new PeerCommand.StreamLog(learner.id, plan.from(), context.log.windowFloor()));
        }
    }

    /**
     * Resumes sending from the in-memory log after a snapshot or log segment has brought the learner up to
     * {@code zxid}. If the entries that follow are no longer in memory, another segment is read from disk.
     */
    void onLoaded(LearnerProgress learner, long zxid, long nowNanos) {
        learner.heardAt = nowNanos;
        learner.transferNanos = nowNanos - learner.transferSince;
        if (zxid >= context.log.windowFloor()) {
            streamFromWindow(learner, zxid, nowNanos);
        } else if (zxid >= context.log.history().floor()) {
            startTransfer(learner, new SyncPlan(Action.DIFF, Source.LOG, zxid));
        } else {
            context.disconnect(learner.id, TransitionReason.FELL_BEHIND);
        }
    }

    private void streamFromWindow(LearnerProgress learner, long from, long nowNanos) {
        learner.stage = LearnerProgress.Stage.CATCHING_UP;
        learner.sent = from;
        learner.committedSent = from;
        learner.acked = from;
        // Synchronize an observer only up to the last committed entry. Observers receive no uncommitted entries, so
        // waiting for a later one would delay NEWLEADER.
        learner.target = learner.observer ? Math.max(from, committed()) : context.log.last();
        sendPending(learner, nowNanos);
    }

    /**
     * Sends each learner as much as it can take now. Returns the learners that need entries that are no longer in
     * memory.
     */
    List<LearnerProgress> sendPending(ConnectedLearners learners, long nowNanos) {
        boolean allWithinWindow = true;
        for (LearnerProgress learner : learners.all()) {
            allWithinWindow &= sendPending(learner, nowNanos);
        }
        return allWithinWindow
                ? List.of()
                : learners.all().stream()
                        .filter(learner -> !isWithinWindow(learner))
                        .toList();
    }

    /**
     * Sends as much as the learner can take now.
     *
     * @return false if the entries that the learner needs next are no longer in memory
     */
    private boolean sendPending(LearnerProgress learner, long nowNanos) {
        if (!isWithinWindow(learner)) {
            return false;
        }
        if (!learner.streams() || learner.congested) {
            return true;
        }
        sendEntries(learner, nowNanos);
        sendCommits(learner);
        if (learner.stage == LearnerProgress.Stage.CATCHING_UP && learner.sent >= learner.target) {
            learner.stage = LearnerProgress.Stage.NEWLEADER_SENT;
            learner.transferNanos = nowNanos - learner.transferSince;
            // The learner's ACK of NEWLEADER will cover only the committed entries; it keeps the others buffered.
            learner.adopted = learner.committedSent;
            context.send(
                    learner.id,
                    new PeerMessage.NewLeader(Zxid.start(epoch), context.lists.listFor(learner, configuration())));
        }
        sendOwedSyncs(learner);
        return true;
    }

    /**
     * Returns the configuration that a learner activates on UPTODATE. Until this leader is established, that is the
     * last configuration in its history, since the whole history will be committed. Afterwards it is the active
     * configuration, since the learner receives a pending one as a proposal.
     */
    private EnsembleConfig configuration() {
        EnsembleConfig pending = context.pending();
        return established || pending == null ? context.active() : pending;
    }

    /** Returns whether the entries that the learner needs next are still in memory, or it needs none at the moment. */
    private boolean isWithinWindow(LearnerProgress learner) {
        return !learner.streams() || learner.congested || learner.cursor() >= context.log.windowFloor();
    }

    private void sendEntries(LearnerProgress learner, long nowNanos) {
        long limit = learner.observer ? committedFor(learner) : context.log.last();
        LogEntry entry = context.log.entryAfter(learner.sent);
        long bytes = 0;
        while (entry != null && entry.zxid() <= limit && bytes < TURN_BYTES_MAX) {
            bytes += entry.sizeBytes();
            // The ACK timeout starts with the oldest unacknowledged entry, so an idle learner never times out on it.
            if (learner.sent == learner.acked) {
                learner.unackedSince = nowNanos;
            }
            learner.sent = entry.zxid();
            if (learner.observer && learner.newLeaderSent()) {
                learner.committedSent = entry.zxid();
                Long designated = activations.get(entry.zxid());
                context.send(
                        learner.id,
                        designated == null
                                ? new PeerMessage.Inform(entry)
                                : new PeerMessage.InformAndActivate(designated, entry));
            } else {
                context.send(learner.id, new PeerMessage.Proposal(entry));
                if (!learner.isBaton()) {
                    sendCommits(learner);
                }
            }
            entry = context.log.entryAfter(learner.sent);
        }
        learner.hasMore = entry != null && entry.zxid() <= limit;
    }

    /**
     * Sends the commits for entries that the learner has received: one cumulative COMMIT if it supports that, otherwise
     * one per entry.
     */
    private void sendCommits(LearnerProgress learner) {
        long upTo = Math.min(committedFor(learner), learner.sent);
        if (upTo <= learner.committedSent) {
            return;
        }
        if (learner.isBaton()) {
            // A reconfiguration needs a commit of its own, which carries the designated leader.
            for (long zxid : activationsBetween(learner, upTo)) {
                sendCommit(learner, zxid);
            }
            if (learner.committedSent < upTo) {
                sendCommit(learner, upTo);
            }
            return;
        }
        LogEntry entry = context.log.entryAfter(learner.committedSent);
        while (entry != null && entry.zxid() <= upTo) {
            sendCommit(learner, entry.zxid());
            entry = context.log.entryAfter(entry.zxid());
        }
    }

    private List<Long> activationsBetween(LearnerProgress learner, long upTo) {
        if (activations.isEmpty() || !learner.newLeaderSent()) {
            return List.of();
        }
        return List.copyOf(
                activations.subMap(learner.committedSent + 1, upTo + 1).keySet());
    }

    /**
     * Sends a commit. Before NEWLEADER, a commit never activates a configuration: the learner gets the configuration
     * with NEWLEADER and must not leave before then.
     */
    private void sendCommit(LearnerProgress learner, long zxid) {
        Long designated = learner.newLeaderSent() ? activations.get(zxid) : null;
        context.send(
                learner.id,
                designated == null
                        ? new PeerMessage.Commit(zxid)
                        : new PeerMessage.CommitAndActivate(zxid, designated));
        learner.committedSent = zxid;
    }

    /** Sends each SYNC reply after the commits that it covers. */
    private void sendOwedSyncs(LearnerProgress learner) {
        Long zxid = learner.syncsOwed.peek();
        while (zxid != null && zxid <= learner.committedSent) {
            context.send(learner.id, new PeerMessage.Sync());
            learner.syncsOwed.remove();
            // Commits may have been waiting for this reply.
            learner.hasMore |= learner.committedSent < committedFor(learner);
            zxid = learner.syncsOwed.peek();
        }
    }

    private long committedFor(LearnerProgress learner) {
        return Math.min(committed(), learner.commitLimit());
    }

    private long committed() {
        return established ? context.log.committed() : context.log.last();
    }
}
