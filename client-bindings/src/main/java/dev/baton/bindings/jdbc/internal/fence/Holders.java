package dev.baton.bindings.jdbc.internal.fence;

import dev.baton.client.error.BatonException;
import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockLostException;

/** Tells a rightful holder from a former one without relying on a clock, for both fences. */
public final class Holders {
    private Holders() {}

    /** Asks the ensemble whether the hold still exists. While disconnected, this waits until the lease runs out. */
    public static boolean confirm(DistributedLease lease, ExclusiveHold hold) {
        lease.requireHeld();
        try {
            return hold.confirm();
        } catch (BatonException e) {
            lease.requireHeld();
            throw e;
        }
    }

    /** Throws a {@link LockLostException} unless the lease had no successor when this method was called. */
    public static void requireConfirmed(DistributedLease lease) {
        lease.exclusiveHolds().forEach(hold -> requireConfirmed(lease, hold));
        lease.requireHeld(); // the members of a cohort lock share one znode
    }

    public static void requireConfirmed(DistributedLease lease, ExclusiveHold hold) {
        if (!confirm(lease, hold)) {
            throw stale(hold, "its znode no longer exists");
        }
    }

    public static LockLostException stale(ExclusiveHold hold, String why) {
        LockLostException rejection = new LockLostException(
                new ErrorContext("fence", hold.serverPath(), 0), "token " + hold.fencingToken() + " is stale: " + why);
        rejection.fillInStackTrace();
        return rejection;
    }
}
