package dev.baton.recipes.scheduler;

import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.node.ErrorText;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.StackSummary;
import dev.baton.recipes.internal.starter.TracedHandler;
import dev.baton.recipes.lock.LockHandle;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a job's task once, and enforces its timeout. Each attempt has a new thread, so that an interrupt cannot reach a
 * later one, and a task that hangs does not hold up the next. Thread-safe.
 */
final class JobAttempt {
    private static final SafeLogger LOG = SafeLogger.of(ScheduledJob.class);
    private static final String OPERATION = "job";

    /** The reason for aborting an attempt at an operator's request. */
    static final String CANCELLED = "the run was cancelled";

    final JobRun run;

    /**
     * Completes when the task has returned or its grace period is over, with the reason why the attempt failed, or an
     * empty string if it succeeded.
     */
    final CompletableFuture<String> ended = new CompletableFuture<>();

    /** Completes when the thread is finished, which can be long after {@link #ended}. */
    final CompletableFuture<Void> returned = new CompletableFuture<>();

    /** Completes with the first reason why the task was told to stop. */
    private final CompletableFuture<String> stopped = new CompletableFuture<>();

    /** Completes on a worker just before the task is interrupted, and thereby runs its cancellation actions. */
    private final CompletableFuture<Void> cancelling = new CompletableFuture<>();

    private final RecipeContext context;
    private final String path;
    private final JobSpec spec;
    private final Thread thread;
    private final JobLog log;
    private boolean exceptionLogged; // confined to the attempt's thread
    private volatile String stackTrace = "";

    JobAttempt(RecipeContext context, JobLog log, JobSpec spec, JobRun run, LockHandle lock, JobTask task) {
        this.context = context;
        this.log = log;
        this.path = log.path;
        this.spec = spec;
        this.run = run;
        String name = "baton-job-" + spec.name();
        Runnable work = () -> work(lock, task);
        this.thread = spec.virtualThreads() ? context.newVirtualThread(name, work) : context.newThread(name, work);
    }

    void start() {
        Duration timeout = spec.timeout();
        if (timeout != null) {
            context.onTimeout(ended, timeout, () -> abort("the run timed out after " + Durations.format(timeout)));
        }
        if (!isStarted(thread)) {
            finish("no thread could be started");
        }
    }

    /**
     * Starts a thread, and returns false if that is impossible. The run must then fail, or this instance would hold the
     * lock without ever running the job.
     */
    static boolean isStarted(Thread thread) {
        try {
            thread.start();
            return true;
        } catch (OutOfMemoryError e) {
            LOG.warn("cannot start a thread for a job name={}", thread.getName(), e);
            return false;
        }
    }

    /** Interrupts the task, and lets it keep the lock until it returns. */
    void interruptForClose() {
        if (!ended.isDone() && stopped.complete("the run was interrupted by a shutdown")) {
            LOG.info("interrupting a job because it is shutting down path={}", path);
            context.newWorker().execute(this::interrupt);
        }
    }

    /** Interrupts the task, and ends the attempt without it if it does not return within the grace period. */
    void abort(String reason) {
        if (!ended.isDone() && stopped.complete(reason)) {
            context.newWorker().execute(() -> {
                Throwable position = new Throwable("the task is here");
                position.setStackTrace(thread.getStackTrace());
                LOG.warn("interrupting a job because {} path={}", reason, path, position);
                interrupt();
            });
        }
        context.onTimeout(ended, spec.gracePeriod(), () -> {
            String failure = reason + ", and ignored the interrupt for " + Durations.format(spec.gracePeriod());
            if (ended.complete(failure)) {
                LOG.warn("a job continues without its task, which is still running: {} path={}", failure, path);
            }
        });
    }

    /** Needs a worker of its own, because both the cancellation actions and the interrupt can block. */
    private void interrupt() {
        cancelling.complete(null);
        thread.interrupt();
    }

    void onCancel(AutoCloseable action) {
        cancelling.thenRun(() -> {
            try {
                action.close();
            } catch (Throwable e) {
                LOG.warn("a job's cancellation action threw an exception path={}", path, e);
            }
        });
    }

    /** Returns a summary of the exception that the task has thrown, or an empty string. */
    String stackTrace() {
        return stackTrace;
    }

    boolean isCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    boolean isStopped() {
        return stopped.isDone();
    }

    /**
     * Returns whether the task may still commit its work. The lock lasts longer, until the outcome is recorded, but a
     * stopped attempt is going to be recorded as failed.
     */
    boolean isActive() {
        return !stopped.isDone() && !ended.isDone();
    }

    void requireActive() {
        if (!isActive()) {
            String why = stopped.getNow("the run has ended");
            throw Failures.withStackTrace(new LockLostException(new ErrorContext(OPERATION, path, 0), why));
        }
    }

    private void work(LockHandle lock, JobTask task) {
        String failure = "the task failed with an error";
        try {
            if (!isStopped()) { // an interrupt may have come before this thread was started
                if (lock.state() == LockState.SUSPENDED) {
                    awaitEndOfSuspension(lock);
                }
                lock.run(lease -> {
                    lease.onCancel(() -> cancelling.complete(null));
                    runTask(task, new JobContext(this, lease));
                    return true;
                });
            }
            failure = "";
        } catch (Throwable e) {
            // The cause of a LockLostException is only the task's reaction to the loss.
            failure = e instanceof LockLostException lost
                    ? lost.getMessage()
                    : ErrorText.describe(e, JobJson.MESSAGE_CHARS_MAX);
            // This includes a stopped task, whose exception shows where it was waiting when it timed out.
            stackTrace = StackSummary.of(e, JobJson.STACK_TRACE_BYTES_MAX);
            // Log it now, because recording the outcome can take long or fail.
            if (!isStopped()) {
                logOnce(e);
            } else if (e instanceof LockLostException lost && lost.operation().equals(OPERATION)) {
                // Leave out the message, which would blame the lock.
                LOG.info(
                        "a stopped task was not allowed to commit or continue path={} attempt={}", path, run.attempt());
            } else {
                LOG.info("a stopped task has ended path={} attempt={} error={}", path, run.attempt(), failure);
            }
        } finally {
            // A task that was told to stop has failed even if it returns normally, since it may have left work undone.
            finish(stopped.getNow(failure));
        }
    }

    private void runTask(JobTask task, JobContext current) throws Exception {
        if (task instanceof TracedHandler traced) {
            traced.handleInTrace(current, e -> {
                // A cancelled task only reacts to its interrupt, so leave it to work() to log the real reason.
                if (!current.isCancelled()) {
                    logOnce(e);
                }
            });
        } else {
            task.run(current);
        }
    }

    private void logOnce(Throwable e) {
        if (!exceptionLogged) {
            exceptionLogged = true;
            log.threw(run, e);
        }
    }

    private void finish(String failure) {
        returned.complete(null);
        ended.complete(failure);
    }

    /** Waits while the lock is suspended. The attempt is already recorded, and may be the only one. */
    private static void awaitEndOfSuspension(LockHandle lock) throws InterruptedException {
        CompletableFuture<LockState> over = new CompletableFuture<>();
        ListenerRegistration states = lock.addListener(state -> {
            if (state != LockState.SUSPENDED) {
                over.complete(state);
            }
        });
        try {
            Futures.await(over);
        } finally {
            states.close();
        }
    }

    @Override
    public String toString() {
        return path + ", due=" + run.due() + ", attempt=" + run.attempt() + ", token=" + run.fencingToken();
    }
}
