package dev.baton.server.statemachine;

import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.zab.LearnerStatus;
import dev.baton.server.zab.RoleChange;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.election.PeerState;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Decides whether a member that still has its role is cut off from the ensemble.
 *
 * <p>Suppose that a firewall drops the packets between a follower and its leader. ZAB keeps the follower's role until
 * the leader timeout passes, and meanwhile no write of its clients commits and the leader does not hear of their
 * sessions. This class notices the silence much sooner, so that the server stops admitting clients and stops answering
 * the pings of those whose writes wait. They then move to another member while their leases last.
 */
final class QuorumContact {
    private static final long NEVER = Long.MAX_VALUE;

    /** The shortest silence that counts as lost contact. */
    private static final long SILENCE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ServerContext context;
    private final long masterSilenceNanos;
    private long master = RoleChange.NO_LEADER;
    private long masterHeardNanos;
    private boolean masterSilent;

    QuorumContact(ServerContext context) {
        this.context = context;
        // The leader pings at least twice per tick.
        masterSilenceNanos = Math.max(SILENCE_NANOS, context.zabConfig.tickNanos() * 3 / 4);
    }

    /** Starts over in the role that the context has just taken. */
    void roleChanged() {
        long connected = context.zab.master();
        master = connected == RoleChange.NO_LEADER ? context.role.leader() : connected;
        heard(master);
    }

    /** Returns the member from which this one receives transactions: an observer master, or the leader, even itself. */
    long master() {
        return master;
    }

    /** Records that a message has arrived from a member, on any port. */
    void heard(long member) {
        if (member == master) {
            masterHeardNanos = context.nowNanos;
            masterSilent = false;
        }
    }

    /** Returns the time at which {@link #check} must next be called. */
    long nextDeadlineNanos() {
        return isLearning() && !masterSilent ? masterHeardNanos + masterSilenceNanos : NEVER;
    }

    void check() {
        masterSilent |= context.nowNanos >= nextDeadlineNanos();
    }

    /** Returns whether this member still has its role, although its leader or its quorum is silent. */
    boolean isOutOfContact() {
        return isLearning()
                ? masterSilent
                : context.role.phase() == ZabPhase.BROADCAST && !context.isStandalone() && !hearsQuorum();
    }

    private boolean isLearning() {
        return context.role.phase() == ZabPhase.BROADCAST && context.role.role() != PeerState.LEADING;
    }

    /** A learner that is still synchronizing counts as heard, because it may be too busy to answer. */
    private boolean hearsQuorum() {
        List<Long> heard = context.zab.status().learners().stream()
                .filter(learner -> !learner.serving() || learner.silentNanos() < SILENCE_NANOS)
                .map(LearnerStatus::id)
                .toList();
        return QuorumVerifier.of(context.zab.ensembleConfig())
                .isQuorum(voter -> voter == context.self() || heard.contains(voter));
    }
}
