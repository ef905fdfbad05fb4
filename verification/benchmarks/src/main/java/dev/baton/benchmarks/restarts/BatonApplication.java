package dev.baton.benchmarks.restarts;

import dev.baton.bindings.jdbc.JdbcFence;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import dev.baton.recipes.scheduler.DistributedScheduler;
import dev.baton.recipes.scheduler.JobOutcome;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.recipes.scheduler.ScheduledJob;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The application with Baton's recipes. It never retries a call. */
final class BatonApplication implements Application {
    private final Ledger ledger;
    private final BatonClient client;
    private final WorkQueue<String> queue;
    private final WorkQueueConsumer consumer;
    private final Mutex mutex;
    private final DistributedCounter counter;
    private final NodeValue<String> value;
    private final LeaderLatch latch;
    private final ScheduledJob job;

    /** The fencing tokens of the failed runs that have been reported. */
    private final Set<Long> failedRuns = new HashSet<>();

    BatonApplication(ClientOptions options, String name, Ledger ledger) {
        this.ledger = ledger;
        client = BatonClient.connect(options);
        queue = WorkQueue.on(client, "/queue", DataCodec.utf8());
        consumer = queue.consume(item -> {
            if (!item.isHeld()) {
                ledger.failed(Activity.QUEUE, "item not held");
            }
            ledger.handled(item.value());
        });
        mutex = Mutex.on(client, "/lock");
        counter = DistributedCounter.on(client, "/counter");
        value = NodeValue.on(client, "/value", DataCodec.utf8());
        latch = LeaderLatch.on(client, "/election");
        latch.addListener(new LeaderListener() {
            @Override
            public void onElected(Leadership leadership) {}

            @Override
            public void onSuspended(Leadership leadership) {
                ledger.leadershipChanged();
            }

            @Override
            public void onEnded(Leadership leadership, EndReason reason) {
                ledger.leadershipChanged();
            }
        });
        latch.start();
        job = DistributedScheduler.on(client, "/jobs", name)
                .schedule("batches", JOB_PERIOD, run -> ledger.runJob(run.due().toEpochMilli(), new Fence(run)));
    }

    /** Starts a client with a long lock task, leader task and job. Each starts again after an interruption. */
    static AutoCloseable startLongTasks(ClientOptions options, String root, Ledger ledger) {
        BatonClient client = BatonClient.connect(options);
        LeaderLatch.on(client, root + "/election").runWhileLeader(leadership -> ledger.runLongTask());
        DistributedScheduler.on(client, root + "/jobs", "tasks")
                .schedule("long", JOB_PERIOD, run -> ledger.runLongTask());
        Runnable lockTask = () -> {
            try {
                Mutex.on(client, root + "/lock").withLock(LOCK_TIMEOUT, lock -> {
                    ledger.runLongTask();
                    return true;
                });
            } catch (LockLostException | InterruptedException e) {
                // The task has counted its interruption.
            } catch (RuntimeException e) {
                ledger.failed(Activity.LOCK, e.getClass().getSimpleName());
            }
        };
        ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
        var unused = thread.scheduleWithFixedDelay(lockTask, 0, 1, TimeUnit.SECONDS);
        return () -> {
            thread.shutdownNow();
            client.close();
        };
    }

    private record Fence(DistributedLease lease) implements Guard {
        @Override
        public void requireHeld() {
            lease.requireHeld();
        }

        @Override
        public void fence(Connection transaction) throws SQLException {
            JdbcFence.DEFAULT.raise(transaction, lease);
        }
    }

    @Override
    public void put(String item) {
        queue.put(item);
    }

    @Override
    public void workUnderLock() throws Exception {
        try (LockHandle lock = mutex.acquire(LOCK_TIMEOUT)) {
            ledger.workUnderLock(new Fence(lock));
        }
    }

    @Override
    public long incrementCounter() {
        return counter.incrementAndGet();
    }

    @Override
    public long incrementValue() {
        return Long.parseLong(value.updateAndGet(old -> Long.toString(Long.parseLong(old.orElse("0")) + 1)));
    }

    @Override
    public void checkLeadership() {
        latch.leadership().ifPresent(Leadership::requireHeld);
    }

    /** Reads the job's history, which also has the runs that failed before or after their task. */
    @Override
    public void collectFailures() {
        for (JobRun run : job.history()) {
            boolean failed = run.outcome() == JobOutcome.FAILED || run.outcome() == JobOutcome.ABANDONED;
            if (failed && failedRuns.add(run.fencingToken())) {
                ledger.failed(Activity.JOB, "run " + run.outcome());
            }
        }
    }

    @Override
    public void close() {
        job.close(Duration.ofSeconds(10));
        consumer.close();
        client.close();
    }
}
