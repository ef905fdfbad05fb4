package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.clients.BatonBenchClient;
import dev.baton.benchmarks.clients.BenchClient;
import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.barrier.DoubleBarrierEntry;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueConsumer;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Baton's recipes. */
final class BatonRecipeLibrary implements RecipeLibrary {
    private static final int HAND_OVERS_MAX = 64;

    private final BatonBenchClient bench;
    private final BatonClient client;

    BatonRecipeLibrary(BatonBenchClient bench) {
        this.bench = bench;
        this.client = bench.client();
    }

    @Override
    public BenchClient.Lock lock(String path) {
        return bench.lock(path);
    }

    @Override
    public List<BenchClient.Lock> cohort(String path, int threads) {
        CohortLock cohort = CohortLock.of(Mutex.on(client, path), HAND_OVERS_MAX);
        return Collections.nCopies(threads, cohort).stream()
                .map(BatonBenchClient::lock)
                .toList();
    }

    @Override
    public Latch latch(String path) {
        LeaderLatch latch = LeaderLatch.on(client, path, LeaderOptions.of("bench"));
        return new Latch() {
            @Override
            public void start(Runnable elected) {
                latch.addListener(new LeaderListener() {
                    @Override
                    public void onElected(Leadership leadership) {
                        elected.run();
                    }

                    @Override
                    public void onEnded(Leadership leadership, EndReason reason) {
                        // Nothing to do, since the benchmark closes the latch itself.
                    }
                });
                latch.start();
            }

            @Override
            public int candidates() throws Exception {
                return client.getChildrenAsync(path)
                        .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
                        .names()
                        .size();
            }

            @Override
            public void close() {
                latch.close();
            }
        };
    }

    @Override
    public Queue queue(String path) {
        SimpleQueue<byte[]> queue = SimpleQueue.on(client, path, DataCodec.bytes());
        return new Queue() {
            @Override
            public void put(byte[] item) {
                queue.put(item);
            }

            @Override
            public byte[] take() throws InterruptedException {
                return queue.take(LIMIT);
            }

            @Override
            public void fill(int items) throws Exception {
                queue.putAllAsync(Collections.nCopies(items, new byte[100])).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            }

            @Override
            public void take(int items, int atATime) throws Exception {
                Deque<CompletableFuture<byte[]>> underWay = new ArrayDeque<>();
                for (int i = 0; i < items; i++) {
                    if (underWay.size() == atATime) {
                        underWay.remove().get(LIMIT.toSeconds(), TimeUnit.SECONDS);
                    }
                    underWay.add(queue.takeAsync(LIMIT));
                }
                for (CompletableFuture<byte[]> take : underWay) {
                    take.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
                }
            }
        };
    }

    @Override
    public AutoCloseable consumer(String path, Runnable handler) {
        WorkQueue<byte[]> queue = WorkQueue.on(client, path, DataCodec.bytes());
        WorkQueueConsumer consumer = queue.consume(item -> handler.run());
        return () -> {
            consumer.close();
            queue.close();
        };
    }

    @Override
    public Call increment(String path) {
        DistributedCounter counter = DistributedCounter.on(client, path);
        return () -> counter.addAndGet(1);
    }

    @Override
    public Barrier barrier(String path, int members) {
        DistributedDoubleBarrier barrier = DistributedDoubleBarrier.on(client, path, members);
        return new Barrier() {
            private @Nullable DoubleBarrierEntry entry;

            @Override
            public void enter() throws InterruptedException {
                entry = barrier.enter(LIMIT);
            }

            @Override
            public void leave() throws InterruptedException {
                if (!Objects.requireNonNull(entry).leave(LIMIT)) {
                    throw new IllegalStateException("a member has not left the barrier");
                }
            }
        };
    }

    @Override
    public Call query(String path, int instances) throws Exception {
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path);
        for (int i = 0; i < instances; i++) {
            discovery
                    .register(ServiceInstance.of("service", "id-" + i, "10.0.0." + i, 8080))
                    .registered()
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
        return () -> {
            int found = discovery
                    .queryForInstancesAsync("service")
                    .get(LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .size();
            if (found != instances) {
                throw new IllegalStateException(found + " instances");
            }
        };
    }

    @Override
    public void close() {
        bench.close();
    }
}
