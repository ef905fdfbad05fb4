package dev.baton.recipes.scheduler;

import dev.baton.client.Transaction;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.lock.LockContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** The current run of a job, as passed to its {@link JobTask}. Thread-safe, but only valid until the task returns. */
public final class JobContext implements FencedLease {
    private final JobAttempt attempt;
    private final LockContext lock;

    JobContext(JobAttempt attempt, LockContext lock) {
        this.attempt = attempt;
        this.lock = lock;
    }

    /** Returns the scheduled time of this run, or the start time of a manual run. It is the same for all attempts. */
    public Instant due() {
        return attempt.run.due();
    }

    /** Returns the number of this attempt, starting at 1; see {@link JobSpec#withMaxAttempts}. */
    public int attempt() {
        return attempt.run.attempt();
    }

    /** Returns whether {@link JobControl#runNow()} requested this run. */
    public boolean isManual() {
        return attempt.run.manual();
    }

    /** Returns the fencing token, which is larger than those of all earlier runs of the job. */
    @Override
    public long fencingToken() {
        return lock.fencingToken();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return lock.exclusiveHolds();
    }

    /**
     * Returns whether this instance can currently prove that no other instance is running the job. Sends no request.
     */
    @Override
    public boolean isHeld() {
        return !attempt.ended.isDone() && lock.isHeld();
    }

    /**
     * Throws an exception unless {@link #isHeld()}.
     *
     * @throws dev.baton.recipes.LockLostException if another instance could run the job now
     */
    @Override
    public void requireHeld() {
        attempt.requireNotEnded();
        lock.requireHeld();
    }

    /**
     * Returns how long no other instance can run the job, even if this one were to lose its connection now. A timeout
     * or a cancellation can end the lease earlier.
     */
    @Override
    public Duration remainingLease() {
        return attempt.ended.isDone() ? Duration.ZERO : lock.remainingLease();
    }

    /**
     * Returns whether the task must stop, because the lock may be lost, the run has timed out or was cancelled, or the
     * job was closed and its shutdown timeout has expired. The scheduler also interrupts the task's thread. The attempt
     * then fails, even if the task returns normally.
     */
    public boolean isCancelled() {
        return lock.isCancelled() || attempt.isStopped();
    }

    /**
     * Fences a transaction, so that it fails as a whole unless this instance holds the job's lock when the ensemble
     * executes it.
     */
    @Override
    public Transaction fence(Transaction transaction) {
        return lock.fence(transaction);
    }
}
