package dev.baton.recipes;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.NearCache;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.cache.WatchStream;
import dev.baton.client.stream.StreamItem;
import dev.baton.recipes.SharedJarsIT.Feature;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.group.GroupViewOptions;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.scheduler.DistributedScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;

/**
 * The code that {@link SharedJarsIT} loads with a separate class loader, as an application server would. It uses one
 * feature, with timers that are far in the future, and closes nothing.
 */
public final class DeployedApplication implements Callable<BatonClient> {
    private static final Duration DAY = Duration.ofDays(1);
    private static final byte[] DATA = {1};

    private final String servers;
    private final String path;
    private final Feature feature;
    private final Runnable probe;

    /**
     * Creates an application that uses the given feature.
     *
     * @param probe called from the user code that the feature runs
     */
    public DeployedApplication(String servers, String path, String feature, Runnable probe) {
        this.servers = servers;
        this.path = path;
        this.feature = Feature.valueOf(feature);
        this.probe = probe;
    }

    @Override
    public BatonClient call() throws Exception {
        if (feature == Feature.HOST_PROVIDER) {
            return BatonClient.connect(ClientOptions.of(() -> probed(List.of()), ""));
        }
        // Register a listener so that the client references this class. Anything that leaks the client then also leaks
        // the class loader, which the test can detect.
        BatonClient client = BatonClient.connect(ClientOptions.of(servers).withRequestListener((op, at, nanos, e) -> {
            if (feature == Feature.REQUEST_LISTENER) {
                probe.run();
            }
        }));
        client.create(path, null, CreateOptions.DEFAULT.withParents());
        use(client);
        return client;
    }

    // the recipes are left open on purpose: closing the client must be enough
    @SuppressWarnings({"CheckReturnValue", "MustBeClosedChecker"})
    private void use(BatonClient client) throws Exception {
        switch (feature) {
            case HOST_PROVIDER, REQUEST_LISTENER -> {}
            case STATE_LISTENER -> client.addConnectionStateListener(change -> probe.run());
            case CACHES -> {
                NearCache.on(client, path).get(path);
                TreeCache.on(client, path).addListener(change -> probe.run());
            }
            case STREAM -> WatchStream.on(client, path).subscribe(new Subscriber());
            case UPDATE_FUNCTION ->
                NodeValue.on(client, path + "/value", DataCodec.utf8()).updateAndGet(old -> probed("new"));
            case LOCK -> {
                Mutex.on(client, path + "/released").acquire(DAY).release();
                Mutex mutex = Mutex.on(client, path + "/held", LockOptions.DEFAULT.withMaxHold(DAY));
                mutex.acquire(DAY).addListener(state -> probe.run());
                mutex.acquireAsync(DAY);
            }
            case LEADER_TASK ->
                LeaderLatch.on(client, path)
                        .runWhileLeader(
                                leadership -> probed(new CountDownLatch(1)).await());
            case JOB -> {
                DistributedScheduler jobs = DistributedScheduler.on(client, path, "instance");
                jobs.schedule("daily", DAY, run -> {});
                jobs.schedule("frequent", Duration.ofSeconds(1), run -> probe.run());
            }
            case CONSUMER -> {
                WorkQueue<String> queue = WorkQueue.on(client, path, DataCodec.utf8());
                queue.put("later", DAY);
                queue.put("now");
                // The consumer must use the class loader of the thread that created the client, not that of the thread
                // that starts it.
                Thread.currentThread().setContextClassLoader(null);
                queue.consume(2, item -> probe.run());
            }
            case HEALTH_CHECK -> {
                ServiceDiscovery discovery = ServiceDiscovery.on(client, path);
                discovery.view("prices").addListener(snapshot -> {});
                discovery.register(
                        ServiceInstance.of("prices", "host", 1), HealthCheck.polling(() -> probed(true), DAY));
            }
            case GROUP -> {
                ProcessGroup group = ProcessGroup.on(client, path);
                group.view(GroupViewOptions.DEFAULT.withQuietPeriod(Duration.ofHours(1)))
                        .addListener(members -> {});
                group.view().addListener(members -> {
                    if (members.ids().isEmpty()) {
                        group.join("member", DATA);
                    } else {
                        probe.run();
                    }
                });
            }
            case TTL_NODE -> {
                PersistentNode.withTtl(client, path + "/ttl", DATA, DAY).start().awaitCreated(DAY);
                client.addConnectionStateListener(change -> probe.run());
            }
            case WAITS -> {
                DistributedCountDownLatch.on(client, path + "/latch", 1).awaitAsync(DAY);
                DistributedDoubleBarrier.on(client, path + "/double", 2).enterAsync(DAY);
                SimpleQueue.on(client, path + "/queue", DataCodec.utf8()).takeAsync(DAY);
                client.addConnectionStateListener(change -> probe.run());
            }
        }
    }

    private <T> T probed(T result) {
        probe.run();
        return result;
    }

    private final class Subscriber implements Flow.Subscriber<StreamItem> {
        @Override
        public void onSubscribe(Flow.Subscription subscription) {
            subscription.request(Long.MAX_VALUE);
        }

        @Override
        public void onNext(StreamItem item) {
            probe.run();
        }

        @Override
        public void onError(Throwable error) {}

        @Override
        public void onComplete() {}
    }
}
