package dev.baton.server.zab;

import dev.baton.server.zab.broadcast.PingRounds;
import org.jspecify.annotations.Nullable;

/**
 * Answers each {@code sync} once a quorum has confirmed, after the request arrived, that it still follows this leader.
 * Replies to ordinary pings serve as confirmation, so a request only makes the leader send its next pings early.
 */
final class ReadIndexTracker {
    /**
     * A {@code sync} that is waiting for a quorum.
     *
     * @param learner the learner connection that the request came from, or null for a local client. Learners match
     *     replies to requests by order, so the leader must never reply on a later connection from the same learner
     */
    record PendingSync(@Nullable LearnerProgress learner, PeerMessage.Request request) {}

    private final ZabContext context;
    private final ConnectedLearners learners;
    private final PingRounds<PendingSync> rounds;

    ReadIndexTracker(ZabContext context, ConnectedLearners learners) {
        this.context = context;
        this.learners = learners;
        rounds = new PingRounds<>(context::quorum, context.self());
    }

    /** Includes a learner in the pings from now on. */
    void onServing(LearnerProgress learner) {
        rounds.onLearner(learner.id);
    }

    /** Returns the number of sync requests awaiting confirmation. */
    int pendingCount() {
        return rounds.pendingCount();
    }

    void onGone(long learner) {
        rounds.onGone(learner);
    }

    void add(@Nullable LearnerProgress learner, PeerMessage.Request request) {
        if (!context.config.emulatesApache()) {
            rounds.ask(new PendingSync(learner, request), context.log.last());
        } else if (learner == null) {
            // Emulate an Apache ZooKeeper leader, which answers its own clients' syncs without waiting for pending
            // proposals.
            context.answerSync(request, context.log.committed());
        } else {
            learner.syncsOwed.add(context.log.last());
        }
    }

    /** Pings all learners if requests are waiting and no round is in progress. */
    void beginRound() {
        if (rounds.wantsRound()) {
            ping();
            rounds.begin();
        }
    }

    /** Pings all serving learners. */
    void ping() {
        for (LearnerProgress learner : learners.all()) {
            if (learner.stage == LearnerProgress.Stage.SERVING) {
                rounds.onPingSent(learner.id);
                context.send(learner.id, new PeerMessage.Ping(context.log.last()));
            }
        }
    }

    /** Handles the reply to a ping. Returns false if no ping to this learner was outstanding. */
    boolean onPong(LearnerProgress learner) {
        return learner.stage == LearnerProgress.Stage.SERVING && rounds.onPong(learner.id);
    }

    /**
     * Answers the confirmed requests. A reply to a learner is queued in its stream after the commits that it covers.
     */
    void completeConfirmed() {
        for (PingRounds.Confirmed<PendingSync> confirmed : rounds.takeConfirmed()) {
            PendingSync sync = confirmed.request();
            LearnerProgress learner = sync.learner();
            if (learner == null) {
                context.answerSync(sync.request(), confirmed.zxid());
            } else {
                learner.syncsOwed.add(confirmed.zxid());
            }
        }
    }
}
