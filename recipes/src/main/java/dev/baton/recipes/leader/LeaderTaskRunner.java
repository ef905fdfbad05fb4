package dev.baton.recipes.leader;

import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.contention.LeaseWatchdog;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Calls a {@link LeaderTask} once in each leadership, and interrupts it before the ensemble can elect another leader.
 */
final class LeaderTaskRunner implements LeaderListener {
    private static final Logger LOG = SafeLogger.of(LeaderLatch.class);
    private static final long MARGIN_NANOS_MAX = 500_000_000;
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(1);

    private final ElectionDriver driver;
    private final @Nullable Duration grace;
    private final Executor executor;
    private final LeaderTask task;

    /** The call of the current or the last leadership. */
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
        next.watchdog.check();
    }

    @Override
    public void onSuspended(Leadership leadership) {
        if (run != null) {
            run.watchdog.check();
        }
    }

    @Override
    public void onEnded(Leadership leadership, EndReason reason) {
        if (run != null) {
            run.watchdog.stop();
            run.stop();
        }
    }

    /** One call of the task: waits for a thread, runs, and is over. */
    private final class TaskRun implements Runnable {
        private enum Phase {
            WAITING,
            RUNNING,
            OVER
        }

        private final Leadership leadership;
        private final LeaseWatchdog watchdog;

        /** Why the leadership ends, unless it has ended before the task returns. */
        private volatile EndReason reason = EndReason.RESIGNED;

        // guarded by this
        private Phase phase = Phase.WAITING;
        private @Nullable Thread worker;
        private @Nullable ScheduledFuture<?> timer;

        TaskRun(Leadership leadership) {
            this.leadership = leadership;
            this.watchdog = new LeaseWatchdog(
                    () -> leadership.remainingLease().toNanos(), MARGIN_NANOS_MAX, this::leaseExpiring);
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
                if (!leadership.ended().isDone()) {
                    task.lead(leadership);
                }
            } catch (InterruptedException e) {
                LOG.debug("leader's task interrupted {}", leadership);
            } catch (Throwable e) {
                LOG.warn("leader's task failed, resigning {}", leadership, e);
                pause = PAUSE_AFTER_FAILURE;
            } finally {
                replace(Phase.RUNNING, Phase.OVER);
                end(pause);
            }
        }

        private synchronized boolean replace(Phase from, Phase to) {
            if (phase != from) {
                return false;
            }
            phase = to;
            worker = to == Phase.RUNNING ? Thread.currentThread() : null;
            if (from == Phase.RUNNING) {
                // clears a late interrupt, which is not meant for the thread's next task
                Thread.interrupted();
                RecipeUtils.cancel(timer);
            }
            return true;
        }

        private void leaseExpiring() {
            reason = EndReason.LEASE_EXPIRING;
            stop();
        }

        /** Interrupts the task, or prevents that it starts. */
        void stop() {
            if (replace(Phase.WAITING, Phase.OVER)) {
                end(Duration.ZERO);
            }
            interrupt();
        }

        private synchronized void interrupt() {
            if (worker == null) {
                return;
            }
            worker.interrupt();
            if (grace != null && timer == null) {
                timer = RecipeTimer.after(grace, this::removeNodeDuringTask);
            }
        }

        /** Removes the znode although the task has not returned. */
        private void removeNodeDuringTask() {
            synchronized (this) {
                if (phase != Phase.RUNNING) {
                    return;
                }
            }
            LOG.warn(
                    "leader's task has not returned after its interrupt, another leader can run beside it grace={} {}",
                    grace,
                    leadership);
            driver.resign(leadership, Duration.ZERO, reason);
            leadership.allowNodeRemoval();
        }

        private void end(Duration cooldown) {
            watchdog.stop();
            driver.resign(leadership, cooldown, reason);
            leadership.endTask();
        }
    }
}
