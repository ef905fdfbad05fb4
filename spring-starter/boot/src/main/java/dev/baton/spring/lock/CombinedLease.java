package dev.baton.spring.lock;

import dev.baton.client.Transaction;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.lock.LockHandle;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** The lease that a method with several keys sees. It is held as long as all of its locks are. */
record CombinedLease(List<LockHandle> locks) implements FencedLease {
    /** Throws, because no single number could be ordered correctly against the other holders of every lock. */
    @Override
    public long fencingToken() {
        throw new IllegalStateException("this method holds several locks, each with its own fencing token. To get the"
                + " token of one key, make a nested call that locks only that key: it shares the lock.");
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return locks.stream().flatMap(lock -> lock.exclusiveHolds().stream()).toList();
    }

    @Override
    public boolean isHeld() {
        return locks.stream().allMatch(LockHandle::isHeld);
    }

    @Override
    public void requireHeld() {
        locks.forEach(LockHandle::requireHeld);
    }

    @Override
    public Duration remainingLease() {
        return Collections.min(locks.stream().map(LockHandle::remainingLease).toList());
    }

    @Override
    public Transaction fence(Transaction transaction) {
        Transaction fenced = transaction;
        for (LockHandle lock : locks) {
            fenced = lock.fence(fenced);
        }
        return fenced;
    }
}
