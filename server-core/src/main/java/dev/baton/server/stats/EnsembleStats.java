package dev.baton.server.stats;

import dev.baton.server.zab.Wait;
import dev.baton.server.zab.ZabPhase;
import org.jspecify.annotations.Nullable;

/**
 * The server's state in its ensemble.
 *
 * @param phase the protocol phase that this member is in
 * @param leader the leader's server ID, which may be this server's, or negative if there is none
 * @param epoch the epoch of its history
 * @param followerCount the number of voters connected to this leader
 * @param syncedFollowerCount how many of them are serving clients
 * @param observerCount the number of other members connected to this leader
 * @param committedZxid the last zxid that this server knows to be committed
 * @param quorum whether this leader serves a quorum, or the disk of this standalone server responds; true in any
 *     other role
 * @param waiting what this member is waiting for in order to protect data, or null if it is not waiting
 *     deliberately
 */
public record EnsembleStats(
        ServerMode mode,
        ZabPhase phase,
        long leader,
        long epoch,
        int followerCount,
        int syncedFollowerCount,
        int observerCount,
        long committedZxid,
        boolean quorum,
        @Nullable Wait waiting) {
    /** Returns whether clients can read and write through this server now. */
    public boolean isReady() {
        return quorum && mode.isServing();
    }
}
