package dev.baton.server.zab;

import dev.baton.server.zab.election.PeerState;

/**
 * A new role or phase of a member. The member serves only in the phase {@link ZabPhase#BROADCAST}. If a request from an
 * earlier time has no reply yet, its outcome is unknown.
 *
 * @param leader the leader, or this member itself, or {@link #NO_LEADER}
 * @param epoch of the leader, 0 while unknown
 */
public record RoleChange(PeerState role, ZabPhase phase, long leader, long epoch, TransitionReason reason) {
    /** The value of {@code leader} while this member looks for one. */
    public static final long NO_LEADER = -1;

    /** The role with which each server starts. */
    public static final RoleChange START =
            new RoleChange(PeerState.LOOKING, ZabPhase.ELECTION, NO_LEADER, 0, TransitionReason.START);
}
