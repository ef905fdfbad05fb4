package dev.baton.recipes.scheduler;

import dev.baton.client.Transaction;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.lock.LockContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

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
     * Returns whether this instance can currently prove that no other instance is running the job. Always false once
     * the task {@linkplain #isCancelled() is cancelled}, so that a failed attempt does not commit. Sends no request.
     */
    @Override
    public boolean isHeld() {
        return attempt.isActive() && lock.isHeld();
    }

    /**
     * Throws an exception unless {@link #isHeld()}.
     *
     * @throws dev.baton.recipes.LockLostException if the task is cancelled, or another instance could run the job now
     */
    @Override
    public void requireHeld() {
        attempt.requireActive();
        lock.requireHeld();
    }

    /**
     * Returns how long no other instance can run the job, even if this one were to lose its connection now. A timeout
     * or a cancellation can end the lease earlier.
     */
    @Override
    public Duration remainingLease() {
        return attempt.isActive() ? lock.remainingLease() : Duration.ZERO;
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
     * Adds a cancellation action, such as a socket to close or {@code statement::cancel}, for a call that an interrupt
     * does not stop. The scheduler runs it once when it {@linkplain #isCancelled() cancels} the task, before
     * interrupting the thread, so an action that blocks delays the interrupt. If that has already happened, the action
     * runs immediately. Any exception it throws is logged.
     */
    public void onCancel(AutoCloseable action) {
        attempt.onCancel(Objects.requireNonNull(action, "action"));
    }

    /**
     * Fences a transaction, so that it fails as a whole unless this instance holds the job's lock when the ensemble
     * executes it.
     *
     * @throws dev.baton.recipes.LockLostException if the attempt has ended, or a timeout, a cancellation or a shutdown
     *     has stopped it
     */
    @Override
    public Transaction fence(Transaction transaction) {
        attempt.requireActive();
        return lock.fence(transaction);
    }

    @Override
    public String toString() {
        return "JobContext[" + attempt + "]";
    }
}
