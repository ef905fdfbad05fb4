package dev.baton.server.zab;

import dev.baton.server.zab.broadcast.PingRounds;
import org.jspecify.annotations.Nullable;

/**
 * Answers each {@code sync} once a quorum has shown that it still follows this leader. The quorum must show this after
 * the request arrived. Replies to the regular pings prove it, so a request only makes the leader send the next pings
 * earlier.
 */
final class ReadIndexTracker {
    /**
     * A {@code sync} that waits for a quorum.
     *
     * @param learner the learner from whose connection the request came, or null for a client of this server. Learners
     *     match replies to requests by counting. So the leader must never reply on a later connection of the same
     *     learner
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

    /** Returns the number of requests that wait for a confirmation. */
    int pendingCount() {
        return rounds.pendingCount();
    }

    void onGone(long learner) {
        rounds.onGone(learner);
    }

    void add(@Nullable LearnerProgress learner, PeerMessage.Request request) {
        rounds.ask(new PendingSync(learner, request), context.log.last());
    }

    /** Pings all learners if a request waits that no current round covers. */
    void beginRound() {
        if (rounds.wantsRound()) {
            ping();
            rounds.begin();
        }
    }

    /** Pings all learners that serve. */
    void ping() {
        for (LearnerProgress learner : learners.all()) {
            if (learner.stage == LearnerProgress.Stage.SERVING) {
                rounds.onPingSent(learner.id);
                context.send(learner.id, new PeerMessage.Ping(context.log.last()));
            }
        }
    }

    /** Handles the reply to a ping. Returns false if the learner had no ping to reply to. */
    boolean onPong(LearnerProgress learner) {
        return learner.stage == LearnerProgress.Stage.SERVING && rounds.onPong(learner.id);
    }

    /**
     * Answers the confirmed requests. The reply to a learner goes into its stream, behind the commits that it confirms.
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
