package dev.baton.recipes.scheduler;

import dev.baton.client.Transaction;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.lock.LockContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The current run of a job, as passed to its {@link JobTask}. Thread-safe, but only valid until the task returns. */
public final class JobContext implements FencedLease {
    private final JobRun run;
    private final LockContext lock;
    private final BooleanSupplier stopped;

    JobContext(JobRun run, LockContext lock, BooleanSupplier stopped) {
        this.run = run;
        this.lock = lock;
        this.stopped = stopped;
    }

    /** Returns the scheduled time of this run, or its start time if it is a manual run. */
    public Instant due() {
        return run.due();
    }

    /** Returns whether {@link ScheduledJob#runNow()} requested this run. */
    public boolean isManual() {
        return run.manual();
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

    /** Returns how long no other instance can run the job, even if this one were to lose its connection now. */
    @Override
    public Duration remainingLease() {
        return lock.remainingLease();
    }

    /**
     * Returns whether the task must stop, either because the lock may be lost or because the job was closed and its
     * shutdown timeout has expired. The scheduler also interrupts the task's thread.
     */
    public boolean isCancelled() {
        return lock.isCancelled() || stopped.getAsBoolean();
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
