package dev.baton.benchmarks.restarts;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.curator.RetryPolicy;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.AtomicValue;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.apache.curator.framework.recipes.shared.VersionedValue;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.framework.state.ConnectionStateErrorPolicy;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.retry.RetryNTimes;

/**
 * The application with Curator's recipes, default options and the retry policy of its introduction. Curator has no fence
 * and no scheduler, so transactions are not fenced, and the leader runs the job.
 */
final class CuratorApplication implements Application {
    /** The policy for increments that lose a race with the other instance. */
    private static final RetryPolicy AFTER_CONFLICT = new RetryNTimes(10_000, 1);

    private final Ledger ledger;
    private final CuratorFramework client;
    private final DistributedQueue<String> queue;
    private final InterProcessMutex mutex;
    private final DistributedAtomicLong counter;
    private final SharedCount value;
    private final LeaderLatch latch;
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    CuratorApplication(String servers, String name, Ledger ledger, ConnectionStateErrorPolicy policy) throws Exception {
        this.ledger = ledger;
        client = connect(servers, policy);
        Items items = new Items(ledger);
        // Without a lock path, Curator would remove each item before it is processed. A put in the background would not
        // report its failure.
        queue = QueueBuilder.builder(client, items, items, "/queue")
                .lockPath("/queue-claims")
                .putInBackground(false)
                .buildQueue();
        queue.start();
        mutex = new InterProcessMutex(client, "/lock");
        counter = new DistributedAtomicLong(client, "/counter", AFTER_CONFLICT);
        value = new SharedCount(client, "/value", 0);
        value.start();
        latch = new LeaderLatch(client, "/election", name);
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {}

            @Override
            public void notLeader() {
                ledger.leadershipChanged();
            }
        });
        latch.start();
        long period = JOB_PERIOD.toMillis();
        var unused = timer.scheduleAtFixedRate(this::runJobIfLeader, period, period, TimeUnit.MILLISECONDS);
    }

    private static CuratorFramework connect(String servers, ConnectionStateErrorPolicy policy) {
        CuratorFramework client = CuratorFrameworkFactory.builder()
                .connectString(servers)
                .retryPolicy(new ExponentialBackoffRetry(1_000, 3))
                .connectionStateErrorPolicy(policy)
                .build();
        client.start();
        return client;
    }

    /** Starts a client with a long leader task, which is the only kind of task that Curator interrupts. */
    static AutoCloseable startLongTasks(String servers, String root, Ledger ledger, ConnectionStateErrorPolicy policy) {
        CuratorFramework client = connect(servers, policy);
        var selector = new LeaderSelector(client, root + "/election", new LeaderSelectorListenerAdapter() {
            @Override
            public void takeLeadership(CuratorFramework leader) throws InterruptedException {
                ledger.runLongTask();
            }
        });
        selector.autoRequeue();
        selector.start();
        return () -> {
            selector.close();
            client.close();
        };
    }

    private record Items(Ledger ledger) implements QueueConsumer<String>, QueueSerializer<String> {
        @Override
        public void consumeMessage(String item) {
            ledger.handled(item);
        }

        @Override
        public void stateChanged(CuratorFramework changed, ConnectionState state) {}

        @Override
        public byte[] serialize(String item) {
            return item.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public String deserialize(byte[] bytes) {
            return new String(bytes, StandardCharsets.UTF_8);
        }
    }

    private void runJobIfLeader() {
        if (!latch.hasLeadership()) {
            return;
        }
        try {
            // A run is identified by its start, since nothing records which period has been served.
            ledger.runJob(System.currentTimeMillis(), () -> {
                if (!latch.hasLeadership()) {
                    throw new IllegalStateException("no longer the leader");
                }
            });
        } catch (Exception e) {
            ledger.failed(Activity.JOB, "run FAILED");
        }
    }

    @Override
    public void put(String item) throws Exception {
        queue.put(item);
    }

    @Override
    public void workUnderLock() throws Exception {
        if (!mutex.acquire(LOCK_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            throw new TimeoutException();
        }
        try {
            ledger.workUnderLock(() -> {}); // the mutex cannot tell whether it is still held
        } finally {
            mutex.release();
        }
    }

    @Override
    public long incrementCounter() throws Exception {
        AtomicValue<Long> result = counter.increment();
        if (!result.succeeded()) {
            throw new IllegalStateException("the counter was not incremented");
        }
        return result.postValue();
    }

    @Override
    public long incrementValue() throws Exception {
        while (true) {
            VersionedValue<Integer> old = value.getVersionedValue();
            if (value.trySetCount(old, old.getValue() + 1)) {
                return old.getValue() + 1L;
            }
        }
    }

    @Override
    public void checkLeadership() {
        // Curator ends a leadership instead of suspending it, and the listener counts that.
    }

    @Override
    public void collectFailures() {
        // All failures are reported as they happen.
    }

    @Override
    public void close() throws IOException, InterruptedException {
        timer.shutdown();
        try (client;
                latch;
                value;
                queue) {
            boolean unused = timer.awaitTermination(10, TimeUnit.SECONDS);
        }
    }
}
