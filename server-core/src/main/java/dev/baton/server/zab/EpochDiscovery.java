package dev.baton.server.zab;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.zab.discovery.EpochAgreement;
import dev.baton.server.zab.election.ReportedHistories;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.Zxid;

/**
 * Finds the epoch of a new leader. The leader chooses an epoch that is later than all epochs that a quorum has
 * promised. Then a quorum must promise the new one. The leader proposes the same epoch to each learner that connects
 * later.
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
        agreement = new EpochAgreement(
                context.quorum(),
                context.self(),
                Math.max(context.acceptedEpoch(), histories.highestEpoch()),
                context.currentEpoch(),
                context.log.last(),
                histories::counts);
    }

    /** Returns the epoch, or 0 before the leader has chosen it. */
    long epoch() {
        return epoch;
    }

    /**
     * Adds a connected learner to the agreement. A learner that has already promised a later epoch cannot promise this
     * one. It joins without a vote until the next election.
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
     * Sends the identity of this ensemble to a learner that does not count. The message contains the epoch, so it too
     * waits until the epoch is on disk.
     */
    void introduceTo(PeerMessage.LearnerInfo learner) {
        context.sendAfter(
                acceptedToken,
                learner.sid(),
                new PeerMessage.LeaderInfo(
                        Zxid.start(epoch),
                        PeerMessage.LearnerInfo.PROTOCOL_VERSION,
                        learner.features() & context.config.features(),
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
        context.guard.lead(
                epoch, learners.all().stream().map(learner -> learner.ensemble).toList());
        acceptedToken = context.setEpochs(epoch, context.currentEpoch());
        adoptFirstConfiguration();
        learners.all().forEach(this::proposeEpoch);
    }

    /**
     * Gives a version to the configuration from the members' files, which has none. Members can then tell it from the
     * configuration of a future member, which may list only a part of the ensemble (ZOOKEEPER-1783). The members agree
     * on it together with the history of the epoch.
     */
    private void adoptFirstConfiguration() {
        if (context.lists.areByFiles()) {
            EnsembleConfig list = context.lists.toPropose(context.active(), context.pending(), epoch);
            if (list != null) {
                context.see(list);
            }
        } else if (context.isReconfiguring() && context.active().version() == 0 && context.pending() == null) {
            context.see(context.active().withVersion(Zxid.start(epoch)));
        }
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
                        Zxid.start(epoch), PeerMessage.LearnerInfo.PROTOCOL_VERSION, learner.features, ensemble));
    }

    /**
     * Handles a learner's reply to the proposed epoch. Returns false if the learner has a later history than this
     * member, and so cannot follow it.
     */
    boolean onEpochAck(LearnerProgress learner, PeerMessage.AckEpoch ack) {
        return agreement.onAck(learner.id, ack.isPromise(), ack.currentEpoch(), ack.lastZxid())
                != EpochAgreement.Outcome.AHEAD;
    }

    /** Counts this member's own promise once it is durable. */
    void onPersisted() {
        if (epoch != 0 && context.isDurable(acceptedToken)) {
            agreement.onSelfDurable();
        }
    }

    boolean isAgreed() {
        return epoch != 0 && agreement.isAgreed();
    }
}
