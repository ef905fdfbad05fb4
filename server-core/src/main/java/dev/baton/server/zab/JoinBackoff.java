package dev.baton.server.zab;

import dev.baton.server.zab.election.Election;
import dev.baton.server.zab.election.Vote;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * Remembers this member's failed attempts to lead or follow, so that the next attempt does not fail in the same way.
 *
 * <ul>
 *   <li>After a timeout, the next attempt gets twice as long, because the machines may just be slow.
 *   <li>No member waits that long for a connection once another voter has given up on the winner.
 *   <li>A leader that could not be reached is passed over in the next election. It can be this member itself.
 *   <li>A leader that this member could not follow is retried with exponential backoff.
 * </ul>
 *
 * <p>This affects only timeouts and votes. Safety rests on promises.
 */
final class JoinBackoff {
    private static final long RETRY_NANOS_MIN = 100_000_000;
    private static final int DOUBLINGS_MAX = 10;

    private final ZabContext context;
    private final SortedSet<Long> passedOver = new TreeSet<>();

    private long passedOverAt;
    private int timeouts;
    private long servingSince = Election.NEVER;

    private long retriedLeader = ZabContext.NOBODY;
    private int retries;
    private long retryAt;

    JoinBackoff(ZabContext context) {
        this.context = context;
    }

    /** Records that this member now serves as a leader or learner. */
    void onServing() {
        servingSince = context.nowNanos();
        retriedLeader = ZabContext.NOBODY;
    }

    /** Counts a timeout as a failed attempt, unless the role had become stable. */
    void onRoleLost(TransitionReason reason) {
        ZabConfig config = context.config;
        if (isStable(
                reason == TransitionReason.LEADER_SILENT ? config.leaderTimeoutNanos() : config.syncLimitNanos())) {
            timeouts = 0;
        } else if (isTimeout(reason)) {
            timeouts = Math.min(timeouts + 1, DOUBLINGS_MAX);
        }
        servingSince = Election.NEVER;
        if (context.nowNanos() - passedOverAt >= config.doubtNanos()) {
            // Another attempt has failed, and nobody was to blame. The voters may have gone to a member that this one
            // passes over, and it could otherwise win or follow in vain for ever.
            stopPassingOver();
        }
    }

    private static boolean isTimeout(TransitionReason reason) {
        return switch (reason) {
            case LEADER_SILENT, QUORUM_SILENT, NO_QUORUM_CAME, STORAGE_BEHIND -> true;
            default -> false;
        };
    }

    /** Returns how long a disk operation, or a step of joining, may take. */
    long stepLimitNanos() {
        return current(context.config.syncLimitNanos());
    }

    /** Returns how long a step of joining may take. Apache ZooKeeper shows no signs of life during a transfer. */
    long handshakeLimitNanos(boolean withApache) {
        return withApache ? context.config.initLimitNanos() : stepLimitNanos();
    }

    /** Returns how long a Baton leader may be silent. It is busiest after an election, when all clients reconnect. */
    long leaderTimeoutNanos() {
        return Math.min(current(context.config.leaderTimeoutNanos()), context.config.syncLimitNanos());
    }

    private long current(long limitNanos) {
        return timeouts == 0 || isStable(limitNanos) ? limitNanos : doubled(limitNanos);
    }

    /** Returns whether this member has served for twice as long as the limit that it began with. */
    private boolean isStable(long limitNanos) {
        return servingSince <= context.nowNanos() - 2 * doubled(limitNanos);
    }

    private long doubled(long limitNanos) {
        long max = context.config.stepLimitNanosMax();
        return limitNanos > max >> timeouts ? max : limitNanos << timeouts;
    }

    /**
     * Returns whether this member should stop waiting for the connections of its election's winner, because they are
     * overdue and a voter has moved on. That voter would otherwise wait for the most patient member. An Apache ZooKeeper
     * member ignores elections until its own timeout, so a mixed ensemble gains nothing by leaving.
     */
    boolean isDeserted(long electedAt, long peer, Vote vote) {
        return context.nowNanos() - electedAt >= context.config.doubtNanos()
                && context.isVoter(peer)
                && vote.supersedes(context.election.vote())
                && !context.isMixed();
    }

    /** Withholds this member's vote from an elected member. {@link LookingState} limits for how long. */
    void passOver(long leader) {
        if (!context.election.histories().votersWithLostData().isEmpty() && !suffice(voter -> voter != leader)) {
            // The members are waiting to protect data, and can only report that while they agree on a candidate.
            return;
        }
        // If nobody came to this member, they may have been waiting for that one. Somebody must remain to be elected.
        passedOver.remove(context.self());
        passedOver.add(leader);
        passedOverAt = context.nowNanos();
    }

    /** Returns whether the live voters that are not passed over are enough to elect a leader. */
    boolean canElectAnother() {
        return suffice(voter -> !passedOver.contains(voter)
                && (voter == context.self() || context.election.isAnswering(voter, context.nowNanos())));
    }

    private boolean suffice(LongPredicate voters) {
        Election election = context.election;
        return election.histories()
                .suffice(voters.and(voter -> voter == context.self() || election.isReachable(voter)));
    }

    /**
     * Makes all members electable again, because nobody else could lead or because the new leader has reached a quorum.
     * If that leader still fails, a member that was passed over may be ahead of it, and the only one that can lead.
     */
    void stopPassingOver() {
        passedOver.clear();
    }

    SortedSet<Long> passedOver() {
        return new TreeSet<>(passedOver);
    }

    /** Records that this member has left a leader that it cannot follow. The first retry is immediate. */
    void backOffFrom(long leader) {
        retries = leader == retriedLeader ? Math.min(retries + 1, DOUBLINGS_MAX) : 0;
        retriedLeader = leader;
        long delay = retries == 0 ? 0 : Math.min(RETRY_NANOS_MIN << retries, context.config.syncLimitNanos());
        retryAt = context.nowNanos() + delay;
    }

    /** Returns the earliest time at which this member may follow {@code leader} again. */
    long retryAt(long leader) {
        return leader == retriedLeader ? retryAt : Long.MIN_VALUE;
    }
}
