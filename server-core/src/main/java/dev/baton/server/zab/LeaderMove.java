package dev.baton.server.zab;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.log.Zxid;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Moves the leadership to a follower without an election, as an operator has requested:
 *
 * <ol>
 *   <li>The leader accepts no more proposals. It waits until everything is committed and the follower has all of it.
 *   <li>It names the next leader to this follower alone. The follower leaves, and from now on it leads.
 *   <li>It names the next leader to the other learners. They leave and follow that member.
 *   <li>It follows that member itself.
 * </ol>
 *
 * <p>The history stays safe whatever happens meanwhile: the next leader needs the promises of a quorum, as it does after
 * an election.
 */
final class LeaderMove {
    /** The leader accepts no proposals for this time at most while it waits for the follower. */
    private static final long WAIT_NANOS_MAX = 500_000_000;

    /** The leader waits this long at most until the other learners have left. */
    private static final long LEAVE_NANOS_MAX = 100_000_000;

    /** The largest number of missing transactions with which a follower can become the next leader. */
    private static final long LAG_MAX = 10_000;

    private static final long SILENCE_NANOS_MAX = 1_000_000_000;

    private enum Stage {
        /** There is no move. */
        NONE,
        /** The follower must still receive or write something. */
        WAITING,
        /** The follower knows that it is the next leader. */
        NAMED,
        /** The follower has left in order to lead. */
        TAKEN
    }

    private final ZabContext context;
    private final ConnectedLearners learners;
    private Stage stage = Stage.NONE;
    private long next = ZabContext.NOBODY;
    private long until = Long.MAX_VALUE;

    /** The learners that know the next leader and have not left. */
    private final SortedSet<Long> leaving = new TreeSet<>();

    LeaderMove(ZabContext context, ConnectedLearners learners) {
        this.context = context;
        this.learners = learners;
    }

    /** Returns whether the leader must accept no proposals. */
    boolean isRunning() {
        return stage != Stage.NONE;
    }

    /** Returns why this leader cannot move the leadership to a member now, or null if it can. */
    @Nullable
    String refusal(long member, long nowNanos) {
        if (isRunning()) {
            return "The leadership is moving to member " + next + " already.";
        }
        if (context.pending() != null) {
            return "The list of members is changing.";
        }
        if (!context.active().isVoter(member)
                || QuorumVerifier.of(context.active()).weight(member) == 0) {
            return "Member " + member + " is no voter, so it cannot lead.";
        }
        LearnerProgress learner = learners.find(member);
        if (learner == null) {
            return "Member " + member + " is not connected to the leader.";
        }
        LearnerStatus status = learner.status(context.log.history(), nowNanos);
        if (!status.serving()) {
            return "Member " + member + " is not in sync yet.";
        }
        if (learner.observer) {
            return "Member " + member + " follows without a vote until the next election.";
        }
        if (status.silentNanos() >= SILENCE_NANOS_MAX) {
            return "Member " + member + " does not answer.";
        }
        if (status.lagCount() > LAG_MAX) {
            return "Member " + member + " is not in sync: it lacks " + status.lagCount() + " transactions.";
        }
        if (!isNamingPossible(learner)) {
            return "Member " + member + " is a server of Apache ZooKeeper, which leads only after an election.";
        }
        boolean enough = context.quorum()
                .isQuorum(
                        sid -> sid == context.self() || learners.isVoting(sid) && isNamingPossible(learners.find(sid)));
        return enough
                ? null
                : "The members that follow a named leader are no quorum. Servers of Apache ZooKeeper do not.";
    }

    /** Returns the follower that has acknowledged most and can become the leader, or -1 if there is none. */
    long bestFollower(long nowNanos) {
        LearnerProgress best = null;
        for (LearnerProgress learner : learners.all()) {
            if (refusal(learner.id, nowNanos) == null && (best == null || learner.acked > best.acked)) {
                best = learner;
            }
        }
        return best == null ? ZabContext.NOBODY : best.id;
    }

    private static boolean isNamingPossible(@Nullable LearnerProgress learner) {
        return learner != null
                && learner.stage == LearnerProgress.Stage.SERVING
                && PeerFeatures.has(learner.features, PeerFeatures.NAMED_LEADER);
    }

    /** Begins the move, unless there is a {@link #refusal}. */
    void begin(long member, long nowNanos) {
        String refusal = refusal(member, nowNanos);
        if (refusal != null) {
            context.ready.reportLeaderMove(member, refusal);
            return;
        }
        stage = Stage.WAITING;
        next = member;
        until = nowNanos + WAIT_NANOS_MAX;
    }

    /** Names the next leader to it as soon as it has everything. */
    void advance(long nowNanos) {
        if (stage != Stage.WAITING) {
            return;
        }
        LearnerProgress learner = learners.find(next);
        if (learner == null) {
            abandon("Member " + next + " has closed its connection.");
        } else if (learner.acked >= context.log.last() && name(learner)) {
            stage = Stage.NAMED;
            until = nowNanos + WAIT_NANOS_MAX;
        }
    }

    /** Sends the next leader to a learner that has received everything. */
    private boolean name(LearnerProgress learner) {
        long last = context.log.last();
        boolean complete = context.log.committed() == last && learner.committedSent >= last;
        if (complete && isNamingPossible(learner)) {
            leaving.add(learner.id);
            context.send(learner.id, new PeerMessage.CommitAndActivate(last, next));
        }
        return complete;
    }

    private void abandon(String problem) {
        context.ready.reportLeaderMove(next, problem);
        stage = Stage.NONE;
        next = ZabContext.NOBODY;
        until = Long.MAX_VALUE;
    }

    /** Handles the end of the connection to a learner. Returns whether this member must leave the phase now. */
    boolean onGone(long peer, long nowNanos) {
        leaving.remove(peer);
        if (stage == Stage.WAITING && peer == next) {
            abandon("Member " + next + " has closed its connection.");
        } else if (stage == Stage.NAMED && peer == next) {
            stage = Stage.TAKEN;
            until = nowNanos + LEAVE_NANOS_MAX;
            context.ready.reportLeaderMove(next, null);
            learners.all().forEach(this::name);
        }
        return stage == Stage.TAKEN && leaving.isEmpty();
    }

    /** Returns the next leader if it has taken over, else -1. */
    long successor() {
        return stage == Stage.TAKEN ? next : ZabContext.NOBODY;
    }

    /** Handles the end of a time limit. Returns whether this member must leave the phase now. */
    boolean onDeadline(long nowNanos) {
        if (nowNanos < until) {
            return false;
        }
        if (stage == Stage.WAITING) {
            abandon("Member " + next + " did not catch up with the leader in time.");
            return false;
        }
        if (stage == Stage.NAMED) {
            // The member may lead at any time, so this one must not continue.
            context.ready.reportLeaderMove(next, "Member " + next + " did not take over in time.");
        }
        return true;
    }

    long deadlineNanos() {
        return until;
    }

    @Override
    public String toString() {
        return stage + " " + next + " at " + Zxid.format(context.log.last());
    }
}
