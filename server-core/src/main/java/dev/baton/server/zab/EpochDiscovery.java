package dev.baton.server.zab;

import dev.baton.server.zab.discovery.EpochAgreement;
import dev.baton.server.zab.election.ReportedHistories;
import dev.baton.server.zab.election.WaitReason;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Establishes the epoch of a new leader. The leader chooses an epoch greater than any that the members of a quorum have
 * promised, and a quorum must then promise the new one. Learners that connect later are offered the same epoch.
 */
final class EpochDiscovery {
    private final ZabContext context;
    private final ConnectedLearners learners;
    private final EpochAgreement agreement;
    private long epoch;
    private long acceptedToken;

    EpochDiscovery(ZabContext context, ConnectedLearners learners) {
        this.context = context;
        this.learners = learners;
        ReportedHistories histories = context.election.histories();
        // Also consider the epochs that the voters are known to have reached in the past, because a voter that has lost
        // its disk no longer reports the epoch that it once promised.
        agreement = new EpochAgreement(
                context.quorum(),
                context.self(),
                Math.max(context.acceptedEpoch(), histories.highestEpoch()),
                context.currentEpoch(),
                context.log.last(),
                histories::suffice);
    }

    /** Returns the new epoch, or 0 if the leader has not chosen it yet. */
    long epoch() {
        return epoch;
    }

    /**
     * Adds a connected learner to the agreement on the new epoch, or proposes the epoch to it if one has already been
     * chosen. A learner that has promised a later epoch cannot promise this one, so it follows as a non-voting member
     * until the next election.
     */
    void onLearner(LearnerProgress learner, long acceptedEpoch) {
        if (epoch == 0) {
            agreement.onLearner(learner.id, acceptedEpoch);
            choose();
        } else {
            proposeEpoch(learner);
        }
    }

    /**
     * Sends this ensemble's identity to a learner that belongs to another ensemble, so that the learner can report the
     * mismatch. The message also contains the new epoch, so it is held back until that epoch is on disk.
     */
    void sendEnsembleId(PeerMessage.LearnerInfo learner) {
        context.sendAfter(
                acceptedToken,
                learner.sid(),
                new PeerMessage.LeaderInfo(
                        Zxid.start(epoch),
                        PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                        context.config.versionWith(learner.peerVersion()),
                        context.guard.idForLearners(epoch)));
    }

    void onGone(long learner) {
        agreement.onGone(learner);
    }

    /** Chooses the epoch if a quorum is connected. */
    void choose() {
        if (epoch != 0 || !agreement.canChoose()) {
            return;
        }
        epoch = agreement.choose();
        context.backoff.stopPassingOver();
        context.guard.lead(
                epoch, learners.all().stream().map(learner -> learner.ensemble).toList());
        acceptedToken = context.setEpochs(epoch, context.currentEpoch());
        context.lists.onOwnEpoch(epoch);
        learners.all().forEach(this::proposeEpoch);
    }

    /**
     * Proposes the epoch to a learner once this member has it on disk. Otherwise a crash could make two leaders use the
     * same epoch.
     */
    private void proposeEpoch(LearnerProgress learner) {
        learner.stage = LearnerProgress.Stage.EPOCH_PROPOSED;
        EnsembleId ensemble = context.guard.idForLearners(epoch);
        learner.ensembleConfirmed = ensemble.isConfirmed();
        context.sendAfter(
                acceptedToken,
                learner.id,
                new PeerMessage.LeaderInfo(
                        Zxid.start(epoch),
                        PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                        learner.peerVersion,
                        ensemble,
                        context.active().text()));
    }

    /**
     * Handles a learner's reply to the proposed epoch. Returns false if the learner has a later history than this
     * member, and so cannot follow it.
     */
    boolean onEpochAck(LearnerProgress learner, PeerMessage.AckEpoch ack) {
        return agreement.onAck(learner.id, ack.isPromise(), ack.currentEpoch(), ack.lastZxid())
                != EpochAgreement.Outcome.AHEAD;
    }

    /** Counts this member's own promise of the new epoch once it is durable. */
    void onPersisted() {
        if (epoch != 0 && context.isDurable(acceptedToken)) {
            agreement.onSelfDurable();
        }
    }

    boolean isAgreed() {
        return epoch != 0 && agreement.isAgreed();
    }

    /** Returns whether a voter has promised the epoch. */
    boolean hasPromised(long voter) {
        return agreement.hasPromised(voter);
    }

    /**
     * Returns the voters that this leader must wait for even though it has a quorum, because members of that quorum
     * have lost data. Returns null if there are none. The election applies the same rule, but an Apache ZooKeeper
     * member may reveal its data loss only afterwards, and a voter can fail after voting.
     */
    @Nullable
    WaitReason waitReason() {
        ReportedHistories histories = context.election.histories();
        LongPredicate supporters = epoch == 0 ? agreement::isConnected : agreement::hasPromised;
        return context.quorum().isQuorum(supporters) && !histories.suffice(supporters)
                ? new WaitReason(WaitReason.Cause.LOST_DATA, histories.missingFrom(supporters))
                : null;
    }
}
