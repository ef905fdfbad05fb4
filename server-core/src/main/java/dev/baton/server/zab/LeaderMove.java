package dev.baton.server.zab;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.log.Zxid;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Transfers leadership to a follower without an election, at an operator's request:
 *
 * <ol>
 *   <li>The leader stops accepting proposals, and waits until everything is committed and the follower has all of it.
 *   <li>It announces the successor to that follower only, which disconnects and starts leading.
 *   <li>It announces the successor to the other learners, which disconnect and follow it.
 *   <li>It follows the successor itself.
 * </ol>
 *
 * <p>The history is safe whatever happens in between, because the successor needs promises from a quorum, just as after
 * an election.
 */
final class LeaderMove {
    /** The timeout for the follower to catch up, and again for it to take over. Proposals are paused meanwhile. */
    private static final long WAIT_NANOS_MAX = 500_000_000;

    /** How long the leader waits for the other learners to disconnect. */
    private static final long LEAVE_NANOS_MAX = 100_000_000;

    /** The maximum number of transactions that a follower may lag behind and still be chosen as the successor. */
    private static final long LAG_MAX = 10_000;

    private static final long SILENCE_NANOS_MAX = 1_000_000_000;

    private enum Stage {
        /** No transfer is in progress. */
        NONE,
        /** The leader is waiting for the successor to catch up. */
        WAITING,
        /** The successor has been told that it is the next leader. */
        NAMED,
        /** The successor has disconnected in order to lead. */
        TAKEN
    }

    private final ZabContext context;
    private final ConnectedLearners learners;
    private Stage stage = Stage.NONE;
    private long next = ZabContext.NOBODY;
    private long deadline = Long.MAX_VALUE;

    /** The learners that have been told who the successor is and have not disconnected yet. */
    private final SortedSet<Long> leaving = new TreeSet<>();

    LeaderMove(ZabContext context, ConnectedLearners learners) {
        this.context = context;
        this.learners = learners;
    }

    /** Returns whether a transfer is in progress, during which the leader must not accept proposals. */
    boolean isRunning() {
        return stage != Stage.NONE;
    }

    /** Returns why this leader cannot transfer leadership to a member now, or null if it can. */
    @Nullable
    String refusal(long member, long nowNanos) {
        if (isRunning()) {
            return "Leadership is already being transferred to member " + next + ".";
        }
        if (context.pending() != null) {
            return "A membership change is in progress.";
        }
        if (!context.active().isVoter(member)
                || QuorumVerifier.of(context.active()).weight(member) == 0) {
            return "Member " + member + " is not a voter, so it cannot lead.";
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
            return "Member " + member + " is a non-voting follower until the next election.";
        }
        if (status.silentNanos() >= SILENCE_NANOS_MAX) {
            return "Member " + member + " is not responding.";
        }
        if (status.lagCount() > LAG_MAX) {
            return "Member " + member + " is not in sync: it is behind by " + status.lagCount() + " transactions.";
        }
        if (!supportsTransfer(learner)) {
            return "Member " + member + " runs Apache ZooKeeper, which can only become the leader through an election.";
        }
        boolean enough = context.quorum()
                .isQuorum(
                        sid -> sid == context.self() || learners.isVoting(sid) && supportsTransfer(learners.find(sid)));
        return enough
                ? null
                : "Too few members support leadership transfer to form a quorum. Apache ZooKeeper servers"
                        + " do not support it.";
    }

    /** Returns the most up-to-date follower that is eligible to lead, or -1 if there is none. */
    long bestFollower(long nowNanos) {
        LearnerProgress best = null;
        for (LearnerProgress learner : learners.all()) {
            if (refusal(learner.id, nowNanos) == null && (best == null || learner.acked > best.acked)) {
                best = learner;
            }
        }
        return best == null ? ZabContext.NOBODY : best.id;
    }

    private static boolean supportsTransfer(@Nullable LearnerProgress learner) {
        return learner != null && learner.stage == LearnerProgress.Stage.SERVING && learner.isBaton();
    }

    /** Starts the transfer, unless there is a {@link #refusal}. */
    void begin(long member, long nowNanos) {
        String refusal = refusal(member, nowNanos);
        if (refusal != null) {
            context.ready.reportLeaderMove(member, refusal);
            return;
        }
        stage = Stage.WAITING;
        next = member;
        deadline = nowNanos + WAIT_NANOS_MAX;
    }

    /** Tells the successor to take over as soon as it has caught up. */
    void advance(long nowNanos) {
        if (stage != Stage.WAITING) {
            return;
        }
        LearnerProgress learner = learners.find(next);
        if (learner == null) {
            abandon("Member " + next + " has closed its connection.");
        } else if (learner.acked >= context.log.last() && announceSuccessor(learner)) {
            stage = Stage.NAMED;
            deadline = nowNanos + WAIT_NANOS_MAX;
        }
    }

    /**
     * Announces the successor to a learner, provided that all commits have been sent to that learner. Returns false if
     * some are still outstanding.
     */
    private boolean announceSuccessor(LearnerProgress learner) {
        long last = context.log.last();
        boolean complete = context.log.committed() == last && learner.committedSent >= last;
        if (complete && supportsTransfer(learner)) {
            leaving.add(learner.id);
            context.send(learner.id, new PeerMessage.CommitAndActivate(last, next));
        }
        return complete;
    }

    private void abandon(String problem) {
        context.ready.reportLeaderMove(next, problem);
        stage = Stage.NONE;
        next = ZabContext.NOBODY;
        deadline = Long.MAX_VALUE;
    }

    /** Handles a learner's disconnect. Returns whether this member must step down now. */
    boolean onGone(long peer, long nowNanos) {
        leaving.remove(peer);
        if (stage == Stage.WAITING && peer == next) {
            abandon("Member " + next + " has closed its connection.");
        } else if (stage == Stage.NAMED && peer == next) {
            // Tell the other learners only now, because the successor would have rejected their connections while it
            // was still a follower.
            stage = Stage.TAKEN;
            deadline = nowNanos + LEAVE_NANOS_MAX;
            context.ready.reportLeaderMove(next, null);
            learners.all().forEach(this::announceSuccessor);
        }
        return stage == Stage.TAKEN && leaving.isEmpty();
    }

    /** Returns the successor if it has taken over, or -1 otherwise. */
    long successor() {
        return stage == Stage.TAKEN ? next : ZabContext.NOBODY;
    }

    /** Handles a timeout. Returns whether this member must step down now. */
    boolean onDeadline(long nowNanos) {
        if (nowNanos < deadline) {
            return false;
        }
        if (stage == Stage.WAITING) {
            abandon("Member " + next + " did not catch up with the leader in time.");
            return false;
        }
        if (stage == Stage.NAMED) {
            // The successor may still take over at any moment, so this leader must not resume.
            context.ready.reportLeaderMove(next, "Member " + next + " did not take over in time.");
        }
        return true;
    }

    long deadlineNanos() {
        return deadline;
    }

    @Override
    public String toString() {
        return stage + " " + next + " at " + Zxid.format(context.log.last());
    }
}
