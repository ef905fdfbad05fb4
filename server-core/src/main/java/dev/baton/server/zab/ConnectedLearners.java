package dev.baton.server.zab;

import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The learners that are connected to the leader or to an observer master, ordered by server ID. */
final class ConnectedLearners {
    private final ZabContext context;
    private final SortedMap<Long, LearnerProgress> byId = new TreeMap<>();

    /** The time of the last call to {@link #overdue}. */
    private long checkedAt = Long.MIN_VALUE;

    ConnectedLearners(ZabContext context) {
        this.context = context;
    }

    void add(LearnerProgress learner) {
        byId.put(learner.id, learner);
    }

    @Nullable
    LearnerProgress find(long id) {
        return byId.get(id);
    }

    /**
     * Removes a learner. Returns whether it was connected.
     *
     * @param reason why this member is closing the connection, or null if the peer or the network closed it
     */
    boolean remove(long id, @Nullable TransitionReason reason) {
        LearnerProgress learner = byId.remove(id);
        if (learner != null) {
            reportAbandoned(learner, reason);
        }
        return learner != null;
    }

    /** Logs why a learner's synchronization was abandoned, if one was in progress. */
    void reportAbandoned(LearnerProgress learner, @Nullable TransitionReason reason) {
        if (!learner.isSyncing() && !learner.hasBacklog()) {
            return;
        }
        String cause = reason == null
                ? "the connection was closed; see also the log of member " + learner.id
                : switch (reason) {
                    case LEARNER_SILENT ->
                        "it made no progress for " + TimeUnit.NANOSECONDS.toMillis(context.nowNanos() - learner.heardAt)
                                + " ms";
                    case QUORUM_SILENT -> "this leader has not heard from a quorum for syncLimit";
                    case FELL_BEHIND -> "clients are writing faster than it can receive the transactions";
                    case SYNC_FAILED -> "this member could not complete the snapshot or read its log";
                    default -> reason.toString();
                };
        context.ready.reportProblem(
                Severity.WARN,
                "synchronization of member " + learner.id + " by " + learner.sync + " abandoned after "
                        + TimeUnit.NANOSECONDS.toMillis(context.nowNanos() - learner.transferSince) + " ms: " + cause);
    }

    Collection<LearnerProgress> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** Returns the learners that have the leader's history and epoch on disk. */
    List<LearnerProgress> synced() {
        return byId.values().stream().filter(LearnerProgress::isSynced).toList();
    }

    /** Returns the zxid after which some learner needs the log entries in memory, or {@link Long#MAX_VALUE}. */
    long neededAfter() {
        long zxid = Long.MAX_VALUE;
        for (LearnerProgress learner : byId.values()) {
            zxid = Math.min(zxid, learner.neededAfter());
        }
        return zxid;
    }

    /** Returns whether member {@code id} is connected as a follower rather than an observer. */
    boolean isVoting(long id) {
        LearnerProgress learner = byId.get(id);
        return learner != null && !learner.observer;
    }

    /** Returns whether this member and the connected voters form a quorum. */
    boolean isQuorum() {
        return context.quorum().isQuorum(sid -> sid == context.self() || isVoting(sid));
    }

    /**
     * Marks the ensemble's ID as confirmed once a quorum has stored it, and then tells the serving learners. Only
     * members that can store the ID count toward this quorum.
     *
     * @param syncedVoters the voters that have acknowledged this epoch's history, and with it the ID
     */
    void confirmEnsemble(long epoch, Set<Long> syncedVoters) {
        EnsembleGuard guard = context.guard;
        if (!guard.id().isKnown()) {
            return;
        }
        if (!guard.id().isConfirmed()) {
            boolean agreed = context.quorum()
                    .isQuorum(sid ->
                            sid == context.self() || syncedVoters.contains(sid) && supportsEnsembleId(byId.get(sid)));
            if (!agreed) {
                return;
            }
            guard.confirm(guard.id());
        }
        reportConfirmed(epoch, guard.id());
    }

    /** Sends the confirmed ensemble identity to the serving learners that do not have it yet. */
    void reportConfirmed(long epoch, EnsembleId confirmed) {
        for (LearnerProgress learner : byId.values()) {
            if (!learner.ensembleConfirmed
                    && learner.stage == LearnerProgress.Stage.SERVING
                    && supportsEnsembleId(learner)) {
                learner.ensembleConfirmed = true;
                context.send(
                        learner.id,
                        new PeerMessage.LeaderInfo(
                                Zxid.start(epoch),
                                PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                                learner.peerVersion,
                                confirmed));
            }
        }
    }

    private static boolean supportsEnsembleId(@Nullable LearnerProgress learner) {
        return learner != null && learner.isBaton();
    }

    /**
     * Records, for each voter, the last transaction that is both committed and on that voter's disk, and broadcasts
     * these high-water marks if they changed. This lets the followers, too, detect a voter that later returns with less
     * data.
     */
    void reportHistories(long epoch) {
        boolean changed = context.reportCommitted();
        for (LearnerProgress learner : synced()) {
            // Ignore entries that are acknowledged but not committed. They may still be truncated, which would then
            // look like data loss.
            long kept = Math.min(learner.acked, context.log.committed());
            changed |= !learner.observer && context.election.histories().raise(learner.id, new HistoryEnd(epoch, kept));
        }
        if (changed) {
            context.election.sendReports();
        }
    }

    /** Returns the learners that have been silent, or have had an acknowledgment outstanding, for too long. */
    List<LearnerProgress> overdue(long nowNanos) {
        checkedAt = nowNanos;
        return byId.values().stream()
                .filter(learner -> nowNanos >= learner.disconnectAt(context.config))
                .toList();
    }

    /**
     * Returns the voters that are alive but too far behind to answer pings in time, if there is no quorum without them.
     * Otherwise returns an empty list.
     */
    List<LearnerProgress> lateForQuorum(long nowNanos) {
        List<LearnerProgress> late = byId.values().stream()
                .filter(learner -> !learner.observer && nowNanos >= learner.inQuorumUntil(context))
                .toList();
        boolean quorumWithoutThem = late.isEmpty()
                || context.quorum()
                        .isQuorum(sid -> isVoting(sid) ? !late.contains(byId.get(sid)) : sid == context.self());
        return quorumWithoutThem ? List.of() : late;
    }

    /** Returns whether the leader can immediately send more to any learner. */
    boolean haveMore() {
        for (LearnerProgress learner : byId.values()) {
            if (learner.hasMore && !learner.congested) {
                return true;
            }
        }
        return false;
    }

    /** Returns the next time at which a learner becomes overdue or stops counting toward the quorum. */
    long deadlineNanos() {
        long first = Long.MAX_VALUE;
        for (LearnerProgress learner : byId.values()) {
            long inQuorumUntil = learner.inQuorumUntil(context);
            // A learner that no longer counts toward the quorum may stay connected. Don't keep returning its past
            // deadline, or the event loop would spin.
            first = Math.min(first, inQuorumUntil > checkedAt ? inQuorumUntil : learner.disconnectAt(context.config));
        }
        return first;
    }

    @Override
    public String toString() {
        return byId.values().toString();
    }
}
