package dev.baton.recipes.group;

import dev.baton.client.Transaction;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.lock.LockHandle;
import java.time.Duration;
import java.util.List;

/**
 * A partition that a {@link PartitionAssigner} has assigned to this member, valid until it is revoked or lost.
 * Thread-safe.
 */
public final class Partition implements FencedLease {
    private final String name;
    private final LockHandle claim;

    Partition(String name, LockHandle claim) {
        this.name = name;
        this.claim = claim;
    }

    /** Returns the name of the partition. */
    public String name() {
        return name;
    }

    /**
     * Returns the fencing token, which is larger than those of all previous owners of this partition. A resource that
     * rejects tokens smaller than the largest it has seen is safe from former owners, provided that it receives the
     * token before this member's first read.
     */
    @Override
    public long fencingToken() {
        return claim.fencingToken();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return claim.exclusiveHolds();
    }

    /** Returns whether this member can currently prove that it holds the partition. Sends no request. */
    @Override
    public boolean isHeld() {
        return claim.isHeld();
    }

    /**
     * Throws an exception unless {@link #isHeld()}.
     *
     * @throws dev.baton.recipes.LockLostException if this member cannot prove that it holds the partition
     */
    @Override
    public void requireHeld() {
        claim.requireHeld();
    }

    /**
     * Returns how long no other member can take over the partition, even if this member were to lose its connection
     * now.
     */
    @Override
    public Duration remainingLease() {
        return claim.remainingLease();
    }

    /**
     * Fences a transaction, so that it fails as a whole unless this member holds the partition when the leader executes
     * it.
     */
    @Override
    public Transaction fence(Transaction transaction) {
        return claim.fence(transaction);
    }

    @Override
    public String toString() {
        return "Partition[" + name + ", " + claim + "]";
    }
}
