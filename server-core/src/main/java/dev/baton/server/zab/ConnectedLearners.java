package dev.baton.server.zab;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The learners that are connected to the leader or to an observer master, in the order of their numbers. */
final class ConnectedLearners {
    private final ZabContext context;
    private final SortedMap<Long, LearnerProgress> byId = new TreeMap<>();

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

    /** Removes a learner. Returns whether it was connected. */
    boolean remove(long id) {
        return byId.remove(id) != null;
    }

    Collection<LearnerProgress> all() {
        return Collections.unmodifiableCollection(byId.values());
    }

    /** Returns the learners that have the leader's history and epoch on disk. */
    List<LearnerProgress> synced() {
        return byId.values().stream().filter(LearnerProgress::isSynced).toList();
    }

    int count(boolean voters, boolean servingOnly) {
        return (int) byId.values().stream()
                .filter(learner ->
                        voters == (!learner.observer && context.active().isVoter(learner.id)))
                .filter(learner -> !servingOnly || learner.stage == LearnerProgress.Stage.SERVING)
                .count();
    }

    /** Returns the number of served learners without a vote: observers, or followers that are not voters yet. */
    int countNonVoters(boolean observers) {
        return (int) byId.values().stream()
                .filter(learner -> learner.stage == LearnerProgress.Stage.SERVING && learner.observer == observers)
                .filter(learner -> observers || !context.active().isVoter(learner.id))
                .count();
    }

    /** Returns whether {@code id} is connected, and not as an observer. */
    boolean isVoting(long id) {
        LearnerProgress learner = byId.get(id);
        return learner != null && !learner.observer;
    }

    /** Returns whether this member and the connected voters are a quorum. */
    boolean isQuorum() {
        return context.quorum().isQuorum(sid -> sid == context.self() || isVoting(sid));
    }

    /** Returns whether this member and the voters that it serves are a quorum of {@code next}. */
    boolean isServedQuorum(QuorumVerifier next) {
        return next.isQuorum(sid -> {
            LearnerProgress learner = byId.get(sid);
            return sid == context.self()
                    || learner != null && !learner.observer && learner.stage == LearnerProgress.Stage.SERVING;
        });
    }

    /**
     * Confirms the identity of the ensemble once a quorum has it on disk, and then reports this to the learners that
     * serve. Only members that keep identities count.
     *
     * @param haveHistory voters that have acknowledged the history of this epoch, and the identity with it
     */
    void confirmEnsemble(long epoch, Set<Long> haveHistory) {
        EnsembleGuard guard = context.guard;
        if (!guard.id().isKnown()) {
            return;
        }
        if (!guard.id().isConfirmed()) {
            boolean agreed = context.quorum()
                    .isQuorum(
                            sid -> sid == context.self() || haveHistory.contains(sid) && keepsEnsemble(byId.get(sid)));
            if (!agreed) {
                return;
            }
            guard.confirm(guard.id());
        }
        reportConfirmed(epoch, guard.id());
    }

    /** Sends the confirmed identity to the serving learners that do not have it yet. */
    void reportConfirmed(long epoch, EnsembleId confirmed) {
        for (LearnerProgress learner : byId.values()) {
            if (!learner.ensembleConfirmed
                    && learner.stage == LearnerProgress.Stage.SERVING
                    && keepsEnsemble(learner)) {
                learner.ensembleConfirmed = true;
                context.send(
                        learner.id,
                        new PeerMessage.LeaderInfo(
                                Zxid.start(epoch),
                                PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                                learner.features,
                                confirmed));
            }
        }
    }

    private static boolean keepsEnsemble(@Nullable LearnerProgress learner) {
        return learner != null && PeerFeatures.has(learner.features, PeerFeatures.ENSEMBLE_ID);
    }

    /**
     * Records the transactions that the voters cannot lose any more, and reports news to all members. If a voter later
     * returns with less, other members than this leader know it too.
     */
    void reportHistories(long epoch) {
        boolean news = context.reportCommitted();
        for (LearnerProgress learner : synced()) {
            long kept = Math.min(learner.acked, context.log.committed());
            news |= !learner.observer && context.election.histories().report(learner.id, new HistoryEnd(epoch, kept));
        }
        if (news) {
            context.guard.keepReports();
            context.election.sendReports();
        }
    }

    /** Returns the learners that have been silent, or have owed an acknowledgement, for too long. */
    List<LearnerProgress> overdue(long nowNanos) {
        return byId.values().stream()
                .filter(learner -> nowNanos >= learner.toleratedUntil(context.config))
                .toList();
    }

    /** Returns whether the leader can send more to one of the learners at once. */
    boolean haveMore() {
        for (LearnerProgress learner : byId.values()) {
            if (learner.hasMore && !learner.congested) {
                return true;
            }
        }
        return false;
    }

    /** Returns the time at which the next learner is overdue. */
    long deadlineNanos() {
        long first = Long.MAX_VALUE;
        for (LearnerProgress learner : byId.values()) {
            first = Math.min(first, learner.toleratedUntil(context.config));
        }
        return first;
    }

    @Override
    public String toString() {
        return byId.values().toString();
    }
}
