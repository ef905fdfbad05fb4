package dev.baton.recipes.leader;

import dev.baton.client.error.RequestInterruptedException;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.TaskThread;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import java.time.Duration;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Calls a {@link LeaderTask} once in each leadership, and interrupts it before the ensemble can elect another leader.
 */
final class LeaderTaskRunner implements LeaderListener {
    private static final SafeLogger LOG = SafeLogger.of(LeaderLatch.class);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final ElectionDriver driver;
    private final @Nullable Duration grace;
    private final Executor executor;
    private final LeaderTask task;

    /** The task invocation for the current or most recent leadership. */
    private @Nullable TaskRun run;

    LeaderTaskRunner(ElectionDriver driver, @Nullable Duration grace, Executor executor, LeaderTask task) {
        this.driver = driver;
        this.grace = grace;
        this.executor = executor;
        this.task = task;
    }

    @Override
    public void onElected(Leadership leadership) {
        TaskRun next = new TaskRun(leadership);
        run = next;
        next.begin();
    }

    @Override
    public void onSuspended(Leadership leadership) {
        if (run != null) {
            run.reason = EndReason.LEASE_EXPIRING;
            run.stop();
        }
    }

    @Override
    public void onEnded(Leadership leadership, EndReason reason) {
        if (run != null) {
            run.stop();
        }
    }

    /** One invocation of the task, which waits for a thread, runs and finishes. */
    private final class TaskRun implements Runnable {
        private enum Phase {
            WAITING,
            RUNNING,
            OVER
        }

        private final Leadership leadership;
        private final TaskThread thread = new TaskThread(driver.context().newWorker());

        /** The reason for ending the leadership, if it has not already ended when the task returns. */
        private volatile EndReason reason = EndReason.RESIGNED;

        /** Whether the latch has told the task to stop. An interrupt from anywhere else is a failure of the task. */
        private volatile boolean stopped;

        // guarded by this
        private Phase phase = Phase.WAITING;
        private Timer timer = Timer.NONE;

        TaskRun(Leadership leadership) {
            this.leadership = leadership;
        }

        void begin() {
            try {
                executor.execute(this);
            } catch (Throwable rejected) {
                if (replace(Phase.WAITING, Phase.OVER)) {
                    LOG.warn("executor rejected the leader's task, resigning {}", leadership, rejected);
                    end(PAUSE_AFTER_FAILURE);
                }
            }
        }

        @Override
        public void run() {
            if (!replace(Phase.WAITING, Phase.RUNNING)) {
                return;
            }
            Duration pause = Duration.ZERO;
            try {
                if (leadership.isHeld()) {
                    task.lead(leadership);
                } else {
                    reason = EndReason.LEASE_EXPIRING;
                }
            } catch (Throwable e) {
                if (stopped && (e instanceof InterruptedException || e instanceof RequestInterruptedException)) {
                    LOG.debug("leader's task interrupted {}", leadership);
                } else {
                    // Once the leadership is ending, the exception is most likely the task's reaction to that.
                    LOG.errorOrWarn(
                            !stopped && leadership.isHeld(), "leader's task failed, resigning {}", leadership, e);
                    pause = PAUSE_AFTER_FAILURE;
                }
            } finally {
                thread.leave();
                Thread.interrupted(); // clear the interrupt flag, so that it does not affect the executor's next task
                replace(Phase.RUNNING, Phase.OVER);
                end(pause);
            }
        }

        private synchronized boolean replace(Phase from, Phase to) {
            if (phase != from) {
                return false;
            }
            phase = to;
            if (to == Phase.RUNNING) {
                thread.enter();
            } else {
                timer.cancel();
            }
            return true;
        }

        /** Interrupts the task, or prevents it from starting. */
        void stop() {
            stopped = true;
            if (replace(Phase.WAITING, Phase.OVER)) {
                end(Duration.ZERO);
            }
            interrupt();
        }

        private synchronized void interrupt() {
            if (phase != Phase.RUNNING) {
                return;
            }
            thread.interrupt();
            Duration period = grace;
            if (period != null && timer == Timer.NONE) {
                timer = driver.context().schedule(period, () -> removeNodeDuringTask(period));
            }
        }

        /** Logs a warning and has the znode removed, because the task has not returned within the grace period. */
        private void removeNodeDuringTask(Duration period) {
            synchronized (this) {
                if (phase != Phase.RUNNING) {
                    return;
                }
            }
            LOG.warn(
                    "leader's task has not returned since it was interrupted, so it may overlap with the next leader"
                            + " grace={} {}",
                    Durations.format(period),
                    leadership);
            driver.resign(leadership, Duration.ZERO, reason);
            leadership.allowNodeRemoval();
        }

        private void end(Duration cooldown) {
            driver.resign(leadership, cooldown, reason);
            leadership.endTask();
        }
    }
}
