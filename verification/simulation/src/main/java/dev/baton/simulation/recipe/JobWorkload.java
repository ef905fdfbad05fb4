package dev.baton.simulation.recipe;

import dev.baton.recipes.LockLostException;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobInspector;
import dev.baton.recipes.scheduler.ScheduledJob;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.instrument.SimThread;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Runs a scheduled job together with others, and operates it: it requests manual runs, cancels runs, pauses and resumes
 * the job, and redeploys it with a graceful shutdown, sometimes with another schedule. Runs take time. Some fail,
 * ignore interrupts or hang. {@link JobChecker} has the rules.
 */
final class JobWorkload extends RecipeProgram {
    private static final long WORK_NANOS_MAX = 6 * SimContext.SECOND;
    private static final List<Duration> SHUTDOWN_TIMEOUTS =
            List.of(Duration.ZERO, Duration.ofSeconds(1), Duration.ofSeconds(3), Duration.ofSeconds(30));

    /** Stays below {@code ScheduledJob.HUNG_TASKS_MAX}, at which an instance leaves the job to others. */
    private static final int HANGS_MAX = 2;

    private final JobChecker checker;
    private final JobAttemptChecker attempts;
    private int hangs;
    private @Nullable Deployment deployment;

    /** The job on this instance, from its start until it is closed. */
    private final class Deployment {
        final JobChecker.Schedule schedule = random.of(checker.schedules());
        final ScheduledJob job = DistributedScheduler.on(client(), root, id())
                .withClock(() -> Instant.ofEpochMilli(System.currentTimeMillis()))
                .schedule(
                        attempts.configure(schedule.spec())
                                .withInitialDelay(Duration.ofSeconds(random.oneIn(5) ? 3 : 0)),
                        run -> work(this, run));

        /** The time after which a graceful shutdown may interrupt a running task. */
        long deadlineNanos = Long.MAX_VALUE;

        boolean closed;

        boolean isClosing() {
            return deadlineNanos != Long.MAX_VALUE;
        }
    }

    JobWorkload(RecipeWorkloads recipeWorkloads, SimClient process, SeededRandom random, JobChecker checker) {
        super(recipeWorkloads, process, random);
        this.checker = checker;
        this.attempts = checker.attempts;
    }

    @Override
    void ready() {
        deployment = new Deployment();
    }

    /** Returns whether this process can be expected to run the job. */
    boolean isScheduling() {
        return isAlive() && !client().state().isFinal() && deployment != null && !deployment.isClosing();
    }

    private void work(Deployment from, JobContext run) throws InterruptedException {
        recipeWorkloads.guarded(() -> {
            ViolationError.unless(!from.closed, "RECIPE", "%s started a run after its job was closed", this);
            checker.began(this, from.schedule, run);
        });
        try {
            if (attempts.awaitsRetry() || random.oneIn(4)) {
                throw new IllegalStateException("failed on purpose");
            }
            passTime(from, run);
            attempts.returnedNormally(run);
        } finally {
            checker.returned(run);
        }
    }

    private void passTime(Deployment from, JobContext run) throws InterruptedException {
        // A task that hangs never returns, so the job continues only if the timeout takes its lease.
        boolean hanging = attempts.hasTimeout() && random.oneIn(6) && hangs++ < HANGS_MAX;
        boolean stubborn = hanging || random.oneIn(4);
        long end =
                System.nanoTime() + (hanging ? ever().toNanos() : random.oneIn(3) ? 0 : random.nanos(WORK_NANOS_MAX));
        while (System.nanoTime() < end) {
            try {
                if (!SimThread.pass(end - System.nanoTime())) {
                    return;
                }
            } catch (InterruptedException e) {
                recipeWorkloads.guarded(() -> interrupted(from, run));
                if (!stubborn && random.oneIn(2)) {
                    throw e;
                } else if (!stubborn) {
                    return;
                }
            }
        }
        if (!from.isClosing() && !run.isHeld() && !attempts.mayInterrupt(run.fencingToken())) {
            recipeWorkloads.noticed(this, "its run does not hold the lock");
        }
        if (from.isClosing() && !run.isCancelled()) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_FINISHED_WHILE_CLOSING);
        }
    }

    private void interrupted(Deployment from, JobContext run) {
        recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_INTERRUPTED);
        if (attempts.mayLoseLock(run.fencingToken()) && !run.isHeld()) {
            recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_OUTLIVED_LEASE);
        }
        boolean aborted = attempts.mayInterrupt(run.fencingToken());
        if (!from.isClosing() && !aborted) {
            recipeWorkloads.noticed(this, "its run was interrupted");
        }
        ViolationError.unless(
                !isStoppedByScheduler(run) || aborted || System.nanoTime() >= from.deadlineNanos,
                "RECIPE",
                "%s was interrupted although it holds the lock and has time to finish",
                this);
        ViolationError.unless(run.isCancelled(), "RECIPE", "%s was interrupted, but its run was not cancelled", this);
        ViolationError.unless(!run.isHeld(), "RECIPE", "%s was interrupted, but can still commit", this);
    }

    /** Returns whether an interrupt has another reason than the state of the job's lock. */
    private static boolean isStoppedByScheduler(JobContext run) {
        try {
            run.requireHeld();
            return true;
        } catch (LockLostException e) {
            return e.operation().equals("job");
        }
    }

    @Override
    void deed() {
        Deployment now = deployment;
        if (now == null) {
            ready();
        } else if (recipeWorkloads.isCalming()) {
            if (checker.isPaused()) {
                resume(now.job);
            }
        } else {
            switch (random.nextInt(32)) {
                case 0, 1, 2 -> runNow(now.job);
                case 3 -> pause(now.job);
                case 4, 5, 6, 7 -> resume(now.job);
                case 8, 9 -> close(now, random.of(SHUTDOWN_TIMEOUTS));
                case 10, 11 -> track(now.job.historyAsync());
                case 12 -> track(JobInspector.on(client()).jobsAsync(root));
                case 13, 14 -> cancel(now.job);
                default -> {
                    // Do nothing, to leave time for scheduled runs.
                }
            }
        }
    }

    private void runNow(ScheduledJob job) {
        JobChecker.Call call = checker.requesting();
        track(job.runNowAsync(), accepted -> checker.requested(call, accepted));
    }

    private void cancel(ScheduledJob job) {
        int call = attempts.cancelling();
        track(job.cancelAsync(), accepted -> attempts.cancelled(call, accepted));
    }

    private void pause(ScheduledJob job) {
        JobChecker.Call call = checker.call();
        track(job.pauseAsync(), status -> checker.paused(call));
    }

    private void resume(ScheduledJob job) {
        checker.resuming();
        track(job.resumeAsync(), status -> checker.resumed());
    }

    private void close(Deployment old, Duration timeout) {
        if (!old.isClosing()) {
            old.deadlineNanos = System.nanoTime() + timeout.toNanos();
            afterClosing(() -> old.job.closeAsync(timeout), () -> {
                old.closed = true;
                deployment = null;
            });
        }
    }

    @Override
    void stop() {
        if (deployment != null) {
            close(deployment, random.of(SHUTDOWN_TIMEOUTS));
        }
    }
}
