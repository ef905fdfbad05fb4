package dev.baton.server.zab;

import dev.baton.server.zab.election.PeerState;

/**
 * A change of a member's role or phase. The member serves only in the {@link ZabPhase#BROADCAST} phase. The outcome of
 * any request that is still unanswered at the time of the change is unknown.
 *
 * @param leader the leader, which may be this member, or {@link #NO_LEADER}
 * @param epoch the leader's epoch, or 0 while it is unknown
 */
public record RoleChange(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
    /** The value of {@code leader} while this member is looking for one. */
    public static final long NO_LEADER = -1;

    /** The role with which each server starts. */
    public static final RoleChange START =
            new RoleChange(PeerState.LOOKING, ZabPhase.ELECTION, NO_LEADER, 0, TransitionReason.START);
}
