package dev.baton.recipes.group;

import dev.baton.client.Transaction;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.lock.LockHandle;
import java.time.Duration;

/**
 * A partition that this member of a {@link PartitionAssigner} works on, from its assignment to its revocation.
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
     * Returns the fencing token. It is larger than those of all members that worked on this partition before. A
     * resource that rejects smaller tokens than the largest one so far is safe from members that have lost the
     * partition.
     */
    @Override
    public long fencingToken() {
        return claim.fencingToken();
    }

    /** Returns whether this member can prove that it holds the partition now. Sends no request. */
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
     * Returns the time in which no other member can start with the partition, even if this member loses its connection
     * now.
     */
    @Override
    public Duration remainingLease() {
        return claim.remainingLease();
    }

    /**
     * Adds a check to a transaction: it fails as a whole unless this member holds the partition when the leader
     * executes it.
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
