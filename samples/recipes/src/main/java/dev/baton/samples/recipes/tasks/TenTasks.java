package dev.baton.samples.recipes.tasks;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.TreeCache;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.discovery.LoadBalancer;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.WorkQueue;
import java.time.Duration;
import java.util.Optional;

/** Ten tasks, each with at most ten lines between its tags. {@code docs/how-to/ten-tasks.md} shows them. */
final class TenTasks {
    private final BatonClient client;
    private final Ledger ledger;

    TenTasks(BatonClient client, Ledger ledger) {
        this.client = client;
        this.ledger = ledger;
    }

    /** A resource that checks fencing tokens. */
    interface Ledger {
        void append(long fencingToken, String entry);

        void log(String message);
    }

    void lock() throws InterruptedException {
        // tag::taskLock[]
        Mutex mutex = Mutex.on(client, "/locks/ledger");
        try (LockHandle lock = mutex.acquire(Duration.ofSeconds(10))) {
            ledger.append(lock.fencingToken(), "paid"); // the ledger rejects older tokens
        }
        // end::taskLock[]
    }

    void tryLock() throws InterruptedException {
        // tag::taskTryLock[]
        Optional<LockHandle> lock = Mutex.on(client, "/locks/report").tryAcquire(Duration.ofSeconds(1));
        if (lock.isEmpty()) {
            ledger.log("the lock is not available, skipping the report");
            return;
        }
        try (LockHandle held = lock.get()) {
            ledger.append(held.fencingToken(), "report");
        }
        // end::taskTryLock[]
    }

    LeaderLatch election() {
        // tag::taskElection[]
        LeaderLatch latch = LeaderLatch.on(client, "/leaders/reports");
        latch.addListener(
                leadership -> ledger.log("became the leader with token " + leadership.fencingToken()),
                reason -> ledger.log("no longer the leader: " + reason));
        latch.start();
        // end::taskElection[]
        return latch;
    }

    void setting() {
        // tag::taskSetting[]
        NodeValue<String> banner = NodeValue.on(client, "/settings/banner", DataCodec.utf8());
        banner.addListener(text -> ledger.log("banner: " + text.orElse("none")));
        banner.set("closed on Sunday");
        // end::taskSetting[]
    }

    void service() throws Exception {
        // tag::taskService[]
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        discovery.register(ServiceInstance.of("prices", "10.0.0.7", 8080)).awaitRegistered(Duration.ofSeconds(10));

        LoadBalancer prices = discovery.loadBalancer("prices");
        String answer = prices.call(instance -> "GET " + instance.uri());
        // end::taskService[]
        ledger.log(answer);
    }

    AutoCloseable consumer() {
        // tag::taskQueue[]
        WorkQueue<String> orders = WorkQueue.on(client, "/queues/orders", DataCodec.utf8());
        orders.put("order 1");
        AutoCloseable consumer = orders.consume(4, item -> ledger.append(item.fencingToken(), item.value()));
        // end::taskQueue[]
        return consumer;
    }

    void barrier() throws InterruptedException {
        // tag::taskBarrier[]
        DistributedBarrier barrier = DistributedBarrier.on(client, "/barriers/migration");
        barrier.setBarrier(); // instances that start now wait below
        ledger.log("migrating the schema");
        barrier.removeBarrier();
        if (barrier.await(Duration.ofMinutes(5))) { // true when the barrier is removed
            ledger.log("the barrier is open");
        }
        // end::taskBarrier[]
    }

    TreeCache cache() {
        // tag::taskCache[]
        TreeCache settings = TreeCache.on(client, "/settings").start();
        settings.addListener(change -> ledger.log("changed: " + change.path()));
        settings.get("/settings/banner").ifPresent(node -> ledger.log(new String(node.data(), UTF_8)));
        // end::taskCache[]
        return settings;
    }

    void transaction() {
        // tag::taskTransaction[]
        client.transaction()
                .setData("/stock/berlin", "6".getBytes(UTF_8))
                .create("/transfers/17", "1 to paris".getBytes(UTF_8))
                .commit(); // both changes or none
        // end::taskTransaction[]
    }

    void sessionEvents() {
        // tag::taskSession[]
        client.addConnectionStateListener(change -> {
            switch (change.state()) {
                case SUSPENDED -> ledger.log("disconnected, the session may survive");
                case LOST -> ledger.log("session lost, ephemeral znodes are deleted");
                default -> ledger.log(change.state().toString());
            }
        });
        // end::taskSession[]
    }
}
