package dev.baton.server.zab;

import dev.baton.server.zab.broadcast.PingRounds;
import org.jspecify.annotations.Nullable;

/**
 * Answers each {@code sync} once a quorum has confirmed, after the request arrived, that it still follows this leader.
 * Replies to ordinary pings serve as confirmation, so a request only makes the leader send its next pings early.
 */
final class ReadIndexTracker {
    /**
     * A {@code sync} that is waiting for a quorum, or on a learner for the leader.
     *
     * @param learner the learner connection that the request came from, or null for a local client. Learners match
     *     replies to requests by order, so the leader must never reply on a later connection from the same learner
     */
    record PendingSync(ZabContext context, @Nullable LearnerProgress learner, PeerMessage.Request request)
            implements LeaderPolicy.Sync {
        @Override
        public boolean isLocal() {
            return learner == null;
        }

        @Override
        public void answerAt(long zxid) {
            if (learner == null) {
                context.answerSync(request, zxid);
            } else {
                learner.syncsUnconfirmed.poll();
                learner.syncsOwed.add(zxid);
            }
        }
    }

    private final ZabContext context;
    private final ConnectedLearners learners;
    private final PingRounds<LeaderPolicy.Sync> rounds;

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
        if (learner != null) {
            learner.answeredInOrder = learner.needsRequestOrder(request);
            learner.syncsUnconfirmed.add(context.log.last());
        }
        context.config.leaderPolicy().onSync(new PendingSync(context, learner, request), context.log, rounds);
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
        for (PingRounds.Confirmed<LeaderPolicy.Sync> confirmed : rounds.takeConfirmed()) {
            confirmed.request().answerAt(confirmed.zxid());
        }
    }
}
