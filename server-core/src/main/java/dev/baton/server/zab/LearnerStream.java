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
    /** The most bytes that a learner gets in one turn. They stay in memory until its connection has taken them. */
    static final int TURN_BYTES_MAX = 1 << 20;

    /**
     * The most bytes that a learner gets from the log. It keeps them in memory until it has all of them. A snapshot
     * goes to its disk instead.
     */
    private static final long LOG_BYTES_MAX = 128L << 20;

    private final ZabContext context;
    private final long epoch;

    /** The leaders under the configurations that this leader has activated, by the zxid of the configuration. */
    private final SortedMap<Long, Long> activations = new TreeMap<>();

    /**
     * Whether a quorum has this leader's history. Until then, the whole history counts as committed, because the epoch
     * begins with it.
     */
    private boolean established;

    LearnerStream(ZabContext context, long epoch) {
        this.context = context;
        this.epoch = epoch;
    }

    void onEstablished() {
        established = true;
    }

    /** Records the leader that the configuration in the entry {@code zxid} names, after its commit. */
    void onActivated(long zxid, long designatedLeader) {
        activations.put(zxid, designatedLeader);
    }

    /** Begins the synchronisation of a learner. */
    void begin(LearnerProgress learner, long nowNanos) {
        boolean snapshotDemanded = PeerFeatures.has(learner.features, PeerFeatures.SNAPSHOT_ON_DEMAND);
        SyncPlan plan = snapshotDemanded
                ? SyncPlan.snapshot()
                : SyncPlan.of(
                        learner.lastZxid,
                        context.log.history(),
                        committed(),
                        context.log.windowFloor(),
                        Math.min(context.config.window().logEntriesMax(), context.log.entriesIn(LOG_BYTES_MAX)));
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
            follow(learner, plan.from(), nowNanos);
        } else {
            learner.transferSince = nowNanos;
            load(learner, plan);
        }
    }

    /**
     * Asks the driver to send a part of the log, or the server to send a snapshot.
     *
     * <p>A snapshot replaces everything that the learner has, including entries that it acknowledged and a quorum
     * committed. The leader's history contains all of them, but its tree may lack those whose commit it has not
     * received. It cannot send them after the snapshot: the learner may crash in between. So the leader first applies
     * its whole history. That history is durable by now. The learner has replied to the leader's own promise, and the
     * storage thread wrote that promise after the history.
     */
    private void load(LearnerProgress learner, SyncPlan plan) {
        learner.stage = LearnerProgress.Stage.TRANSFERRING;
        if (plan.source() == Source.SNAPSHOT) {
            if (!established) {
                context.log.releaseUncommitted();
            }
            context.snapshotRequests.add(learner.id);
        } else {
            context.ready.add(new PeerCommand.StreamLog(learner.id, plan.from(), context.log.windowFloor()));
        }
    }

    /**
     * Continues from memory after the driver has brought the learner to {@code zxid}. If the window has moved on, the
     * driver reads the log again.
     */
    void onLoaded(LearnerProgress learner, long zxid, long nowNanos) {
        learner.heardAt = nowNanos;
        learner.transferNanos = nowNanos - learner.transferSince;
        if (zxid >= context.log.windowFloor()) {
            follow(learner, zxid, nowNanos);
        } else if (zxid >= context.log.history().floor()) {
            load(learner, new SyncPlan(Action.DIFF, Source.LOG, zxid));
        } else {
            context.disconnect(learner.id, TransitionReason.FELL_BEHIND);
        }
    }

    private void follow(LearnerProgress learner, long from, long nowNanos) {
        learner.stage = LearnerProgress.Stage.CATCHING_UP;
        learner.sent = from;
        learner.committedSent = from;
        learner.acked = from;
        learner.target = learner.observer ? Math.max(from, committed()) : context.log.last();
        sendPending(learner, nowNanos);
    }

    /** Sends each learner as much as it may get now. Returns those that need entries which have left the window. */
    List<LearnerProgress> sendPending(ConnectedLearners learners, long nowNanos) {
        boolean allFollow = true;
        for (LearnerProgress learner : learners.all()) {
            allFollow &= sendPending(learner, nowNanos);
        }
        return allFollow
                ? List.of()
                : learners.all().stream().filter(learner -> !canFollow(learner)).toList();
    }

    /**
     * Sends as much as the learner may get now.
     *
     * @return false if the window no longer has the entries that the learner needs next
     */
    private boolean sendPending(LearnerProgress learner, long nowNanos) {
        if (!canFollow(learner)) {
            return false;
        }
        if (!learner.streams() || learner.congested) {
            return true;
        }
        sendEntries(learner, nowNanos);
        sendCommits(learner);
        if (learner.stage == LearnerProgress.Stage.CATCHING_UP && learner.sent >= learner.target) {
            learner.stage = LearnerProgress.Stage.NEWLEADER_SENT;
            learner.adopted = learner.committedSent;
            context.send(
                    learner.id,
                    new PeerMessage.NewLeader(Zxid.start(epoch), context.lists.listFor(learner, configuration())));
        }
        sendOwedSyncs(learner);
        return true;
    }

    /**
     * Returns the configuration that a learner activates with UPTODATE. Before this leader is established, this is the
     * last one in its history, which will be committed as a whole. Later it is the one in force, since the learner
     * receives a pending one as a proposal.
     */
    private EnsembleConfig configuration() {
        EnsembleConfig pending = context.pending();
        return established || pending == null ? context.active() : pending;
    }

    /**
     * Returns whether the window still has the entries that the learner needs next, or the learner needs none at the
     * moment.
     */
    private boolean canFollow(LearnerProgress learner) {
        return !learner.streams() || learner.congested || firstNeeded(learner) >= context.log.windowFloor();
    }

    /**
     * Returns the zxid after which the window must have all entries. A learner that needs one COMMIT for each
     * transaction also needs the entries whose commits it has not received.
     */
    private static long firstNeeded(LearnerProgress learner) {
        return PeerFeatures.has(learner.features, PeerFeatures.CUMULATIVE) ? learner.sent : learner.committedSent;
    }

    private void sendEntries(LearnerProgress learner, long nowNanos) {
        long limit = learner.observer ? committed() : context.log.last();
        LogEntry entry = context.log.entryAfter(learner.sent);
        long bytes = 0;
        while (entry != null && entry.zxid() <= limit && bytes < TURN_BYTES_MAX) {
            bytes += entry.sizeBytes();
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
                if (!PeerFeatures.has(learner.features, PeerFeatures.CUMULATIVE)) {
                    sendCommits(learner);
                }
            }
            entry = context.log.entryAfter(learner.sent);
        }
        learner.hasMore = entry != null && entry.zxid() <= limit;
    }

    /**
     * Sends the commits of entries that the learner has: one for all if the learner understands that, else one for
     * each.
     */
    private void sendCommits(LearnerProgress learner) {
        long upTo = Math.min(committed(), learner.sent);
        if (upTo <= learner.committedSent) {
            return;
        }
        if (PeerFeatures.has(learner.features, PeerFeatures.CUMULATIVE)) {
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
     * Sends a commit. Before NEWLEADER, the commit activates no configuration: the learner gets the configuration with
     * NEWLEADER, and must not leave earlier.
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

    /** Sends each reply to a sync behind the commits that it confirms. */
    private void sendOwedSyncs(LearnerProgress learner) {
        Long zxid = learner.syncsOwed.peek();
        while (zxid != null && zxid <= learner.committedSent) {
            context.send(learner.id, new PeerMessage.Sync());
            learner.syncsOwed.remove();
            zxid = learner.syncsOwed.peek();
        }
    }

    private long committed() {
        return established ? context.log.committed() : context.log.last();
    }
}
