package dev.baton.samples.recipes.curator;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.DeleteOptions;
import dev.baton.client.cache.TreeCache;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.barrier.DoubleBarrierEntry;
import dev.baton.recipes.discovery.LoadBalancer;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.group.GroupMembership;
import dev.baton.recipes.group.ProcessGroup;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.recipes.queue.WorkQueueOptions;
import java.time.Duration;

/** The tasks of {@link WithCurator}, implemented with Baton in the same number of lines or fewer. */
final class WithBaton {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final BatonClient client;
    private final Shop shop;

    WithBaton(BatonClient client, Shop shop) {
        this.client = client;
        this.shop = shop;
    }

    static void connect(String servers, Shop shop) {
        // tag::connect[]
        BatonClient client = BatonClient.connect(servers);
        client.addConnectionStateListener(change -> shop.log(change.toString()));
        // end::connect[]
        client.close();
    }

    void mutex() throws InterruptedException {
        // tag::mutex[]
        Mutex mutex = Mutex.on(client, "/locks/stock");
        try (LockHandle lock = mutex.acquire(Duration.ofSeconds(10))) {
            shop.countStock();
        }
        // end::mutex[]
    }

    void readWriteLock() throws InterruptedException {
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, "/locks/prices");
        try (LockHandle reading = lock.readLock().acquire(Duration.ofSeconds(10))) {
            shop.readPrices();
        }
    }

    void multiLock() throws InterruptedException {
        // tag::multiLock[]
        try (LockHandle stock = Mutex.on(client, "/locks/stock").acquire(Duration.ofSeconds(10));
                LockHandle prices = Mutex.on(client, "/locks/prices").acquire(Duration.ofSeconds(10))) {
            shop.countStock();
        }
        // end::multiLock[]
    }

    void semaphore() throws InterruptedException {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, "/semaphores/printers", 3);
        try (LockHandle permit = semaphore.acquire(Duration.ofSeconds(10))) {
            shop.print();
        }
        semaphore.close();
    }

    void leaderLatch() {
        // tag::leaderLatch[]
        LeaderLatch latch = LeaderLatch.on(client, "/leaders/reports", "shop-1");
        latch.addListener(leadership -> shop.startReports(), reason -> shop.stopReports());
        latch.start();
        // end::leaderLatch[]
        shop.awaitShutdown();
        latch.close();
    }

    void leaderSelector() {
        // tag::leaderSelector[]
        LeaderOptions options = LeaderOptions.DEFAULT.withLayout(LeaderOptions.Layout.SELECTOR);
        LeaderLatch latch = LeaderLatch.on(client, "/leaders/cleanup", options);
        latch.runWhileLeader(leadership -> shop.cleanUp());
        // end::leaderSelector[]
        shop.awaitShutdown();
        latch.close();
    }

    void barrier() throws InterruptedException {
        DistributedBarrier barrier = DistributedBarrier.on(client, "/barriers/opening");
        barrier.setBarrier();
        shop.prepare(barrier::removeBarrier);
        boolean open = barrier.await(Duration.ofMinutes(1));
        if (!open) {
            shop.log("the barrier is still set");
        }
    }

    void doubleBarrier() throws InterruptedException {
        // tag::doubleBarrier[]
        DistributedDoubleBarrier barrier = DistributedDoubleBarrier.on(client, "/barriers/inventory", 1);
        DoubleBarrierEntry entry = barrier.enter(Duration.ofMinutes(1));
        shop.countStock();
        entry.leave(Duration.ofMinutes(1));
        // end::doubleBarrier[]
    }

    void atomicLong() {
        DistributedCounter orders = DistributedCounter.on(client, "/counters/orders");
        shop.log("orders: " + orders.addAndGet(1));
    }

    void sharedCount() {
        // tag::sharedCount[]
        DistributedCounter count = DistributedCounter.on(client, "/counters/visitors", DistributedCounter.Format.INT);
        count.set(7);
        // end::sharedCount[]
    }

    void sharedValue() {
        NodeValue<String> banner = NodeValue.on(client, "/settings/banner", DataCodec.utf8());
        shop.log(banner.get().orElse("open"));
        banner.updateAndGet(text -> "closed");
    }

    void cache() {
        TreeCache cache = TreeCache.on(client, "/settings").start();
        cache.addListener(change -> shop.log(change.toString()));
        shop.awaitShutdown();
        cache.close();
    }

    void persistentNode() throws InterruptedException {
        // tag::persistentNode[]
        PersistentNode node = PersistentNode.on(client, "/shops/berlin", "open".getBytes(UTF_8))
                .start();
        node.awaitCreated(Duration.ofSeconds(10));
        // end::persistentNode[]
        shop.awaitShutdown();
        node.close();
    }

    void groupMember() {
        // tag::groupMember[]
        ProcessGroup group = ProcessGroup.on(client, "/groups/shops");
        GroupMembership member = group.join("berlin", new byte[0]);
        group.view().addListener(members -> shop.log("members: " + members.ids()));
        // end::groupMember[]
        shop.awaitShutdown();
        member.close();
    }

    void simpleQueue() throws InterruptedException {
        SimpleQueue<String> queue = SimpleQueue.on(client, "/queues/parcels", DataCodec.utf8());
        queue.put("parcel 1");
        String parcel = queue.take(Duration.ofSeconds(10));
        shop.log(parcel);
        queue.close();
    }

    void workQueue() {
        // tag::workQueue[]
        var options = WorkQueueOptions.DEFAULT.withClaimPath("/queues/orders-locks");
        WorkQueue<String> queue = WorkQueue.on(client, "/queues/orders", DataCodec.utf8(), options);
        queue.consume(1, item -> item.values().forEach(shop::ship));
        queue.put("order 1");
        // end::workQueue[]
        shop.awaitShutdown();
        queue.close();
    }

    void discovery() throws Exception {
        // tag::discovery[]
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        discovery.register(ServiceInstance.of("prices", "10.0.0.7", 8080)).awaitRegistered(TIMEOUT);
        LoadBalancer prices = discovery.loadBalancer("prices");
        String price = prices.call(instance -> shop.call(instance.uri()));
        // end::discovery[]
        shop.awaitShutdown();
        shop.log(price);
    }

    void nodes() {
        client.create("/shops/berlin/stock", "7".getBytes(UTF_8), CreateOptions.DEFAULT.withPersistentParents());
        byte[] stock = client.getData("/shops/berlin/stock").data();
        client.setData("/shops/berlin/stock", stock);
        client.delete("/shops/berlin", DeleteOptions.DEFAULT.withChildren());
    }

    void transaction() {
        client.transaction()
                .setData("/stock/berlin", "6".getBytes(UTF_8))
                .setData("/stock/paris", "8".getBytes(UTF_8))
                .commit();
    }
}
