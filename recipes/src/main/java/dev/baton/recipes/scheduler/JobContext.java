package dev.baton.recipes.scheduler;

import dev.baton.client.Transaction;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.lock.LockContext;
import java.time.Duration;
import java.time.Instant;

/** The current run of a job, for its {@link JobTask}. Thread-safe. Must not be used after the task has returned. */
public final class JobContext implements FencedLease {
    private final Instant due;
    private final LockContext lock;

    JobContext(Instant due, LockContext lock) {
        this.due = due;
        this.lock = lock;
    }

    /** Returns the scheduled time of this run. */
    public Instant due() {
        return due;
    }

    /** Returns the fencing token, which is larger than those of all earlier runs of the job. */
    @Override
    public long fencingToken() {
        return lock.fencingToken();
    }

    /** Returns whether this instance can prove that no other one runs the job now. Sends no request. */
    @Override
    public boolean isHeld() {
        return lock.isHeld();
    }

    /**
     * Throws an exception unless {@link #isHeld()}.
     *
     * @throws dev.baton.recipes.LockLostException if another instance could run the job now
     */
    @Override
    public void requireHeld() {
        lock.requireHeld();
    }

    /** Returns the time in which no other instance can run the job, even if this one loses its connection now. */
    @Override
    public Duration remainingLease() {
        return lock.remainingLease();
    }

    /** Returns whether the work must stop. The scheduler also interrupts its thread. */
    public boolean isCancelled() {
        return lock.isCancelled();
    }

    /**
     * Adds a check to a transaction: it fails as a whole unless this instance holds the job's lock when the leader
     * executes it.
     */
    @Override
    public Transaction fence(Transaction transaction) {
        return lock.fence(transaction);
    }
}
