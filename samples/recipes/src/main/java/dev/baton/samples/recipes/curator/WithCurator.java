package dev.baton.samples.recipes.curator;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.AtomicValue;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.barriers.DistributedBarrier;
import org.apache.curator.framework.recipes.barriers.DistributedDoubleBarrier;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.cache.CuratorCacheListener;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.leader.LeaderLatchListener;
import org.apache.curator.framework.recipes.leader.LeaderSelector;
import org.apache.curator.framework.recipes.leader.LeaderSelectorListenerAdapter;
import org.apache.curator.framework.recipes.locks.InterProcessMultiLock;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.framework.recipes.nodes.GroupMember;
import org.apache.curator.framework.recipes.nodes.PersistentNode;
import org.apache.curator.framework.recipes.queue.DistributedQueue;
import org.apache.curator.framework.recipes.queue.QueueBuilder;
import org.apache.curator.framework.recipes.queue.QueueConsumer;
import org.apache.curator.framework.recipes.queue.QueueSerializer;
import org.apache.curator.framework.recipes.queue.SimpleDistributedQueue;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.apache.curator.framework.recipes.shared.SharedValue;
import org.apache.curator.framework.state.ConnectionState;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.curator.x.discovery.ServiceDiscovery;
import org.apache.curator.x.discovery.ServiceDiscoveryBuilder;
import org.apache.curator.x.discovery.ServiceInstance;
import org.apache.curator.x.discovery.ServiceProvider;
import org.apache.zookeeper.CreateMode;

/** Common tasks, implemented with Curator. */
final class WithCurator {
    private final CuratorFramework client;
    private final Shop shop;

    WithCurator(CuratorFramework client, Shop shop) {
        this.client = client;
        this.shop = shop;
    }

    static void connect(String servers, Shop shop) {
        // tag::connect[]
        CuratorFramework client = CuratorFrameworkFactory.newClient(servers, new ExponentialBackoffRetry(1000, 3));
        client.start();
        client.getConnectionStateListenable().addListener((connection, state) -> shop.log(state.toString()));
        // end::connect[]
        client.close();
    }

    void mutex() throws Exception {
        // tag::mutex[]
        InterProcessMutex mutex = new InterProcessMutex(client, "/locks/stock");
        if (!mutex.acquire(10, TimeUnit.SECONDS)) {
            throw new IllegalStateException("lock not acquired within 10s");
        }
        try {
            shop.countStock();
        } finally {
            mutex.release();
        }
        // end::mutex[]
    }

    void readWriteLock() throws Exception {
        InterProcessReadWriteLock lock = new InterProcessReadWriteLock(client, "/locks/prices");
        lock.readLock().acquire();
        try {
            shop.readPrices();
        } finally {
            lock.readLock().release();
        }
    }

    void multiLock() throws Exception {
        // tag::multiLock[]
        InterProcessMultiLock both = new InterProcessMultiLock(client, List.of("/locks/stock", "/locks/prices"));
        both.acquire();
        try {
            shop.countStock();
        } finally {
            both.release();
        }
        // end::multiLock[]
    }

    void semaphore() throws Exception {
        InterProcessSemaphoreV2 semaphore = new InterProcessSemaphoreV2(client, "/semaphores/printers", 3);
        Lease lease = semaphore.acquire();
        try {
            shop.print();
        } finally {
            semaphore.returnLease(lease);
        }
    }

    void leaderLatch() throws Exception {
        // tag::leaderLatch[]
        LeaderLatch latch = new LeaderLatch(client, "/leaders/reports", "shop-1");
        latch.addListener(new LeaderLatchListener() {
            @Override
            public void isLeader() {
                shop.startReports();
            }

            @Override
            public void notLeader() {
                shop.stopReports();
            }
        });
        latch.start();
        // end::leaderLatch[]
        shop.awaitShutdown();
        latch.close();
    }

    void leaderSelector() {
        // tag::leaderSelector[]
        LeaderSelector selector = new LeaderSelector(client, "/leaders/cleanup", new LeaderSelectorListenerAdapter() {
            @Override
            public void takeLeadership(CuratorFramework connection) throws Exception {
                shop.cleanUp();
            }
        });
        selector.autoRequeue();
        selector.start();
        // end::leaderSelector[]
        shop.awaitShutdown();
        selector.close();
    }

    void barrier() throws Exception {
        DistributedBarrier barrier = new DistributedBarrier(client, "/barriers/opening");
        barrier.setBarrier();
        shop.prepare(barrier::removeBarrier);
        barrier.waitOnBarrier(1, TimeUnit.MINUTES);
    }

    void doubleBarrier() throws Exception {
        // tag::doubleBarrier[]
        DistributedDoubleBarrier barrier = new DistributedDoubleBarrier(client, "/barriers/inventory", 1);
        barrier.enter(1, TimeUnit.MINUTES);
        shop.countStock();
        barrier.leave(1, TimeUnit.MINUTES);
        // end::doubleBarrier[]
    }

    void atomicLong() throws Exception {
        DistributedAtomicLong orders =
                new DistributedAtomicLong(client, "/counters/orders", new ExponentialBackoffRetry(100, 10));
        AtomicValue<Long> result = orders.increment();
        if (!result.succeeded()) {
            throw new IllegalStateException("the increment failed");
        }
        shop.log("orders: " + result.postValue());
    }

    void sharedCount() throws Exception {
        // tag::sharedCount[]
        SharedCount count = new SharedCount(client, "/counters/visitors", 0);
        count.start();
        count.setCount(7);
        count.close();
        // end::sharedCount[]
    }

    void sharedValue() throws Exception {
        SharedValue banner = new SharedValue(client, "/settings/banner", "open".getBytes(UTF_8));
        banner.start();
        shop.log(new String(banner.getValue(), UTF_8));
        while (!banner.trySetValue(banner.getVersionedValue(), "closed".getBytes(UTF_8))) {
            shop.log("another client changed the value first");
        }
        banner.close();
    }

    void cache() {
        CuratorCache cache = CuratorCache.build(client, "/settings");
        cache.listenable()
                .addListener(CuratorCacheListener.builder()
                        .forAll((type, before, after) -> shop.log(type.toString()))
                        .build());
        cache.start();
        shop.awaitShutdown();
        cache.close();
    }

    void persistentNode() throws Exception {
        // tag::persistentNode[]
        PersistentNode node =
                new PersistentNode(client, CreateMode.EPHEMERAL, false, "/shops/berlin", "open".getBytes(UTF_8));
        node.start();
        node.waitForInitialCreate(10, TimeUnit.SECONDS);
        // end::persistentNode[]
        shop.awaitShutdown();
        node.close();
    }

    void groupMember() {
        // tag::groupMember[]
        GroupMember member = new GroupMember(client, "/groups/shops", "berlin");
        member.start();
        shop.log("members: " + member.getCurrentMembers().keySet());
        // end::groupMember[]
        shop.awaitShutdown();
        member.close();
    }

    void simpleQueue() throws Exception {
        SimpleDistributedQueue queue = new SimpleDistributedQueue(client, "/queues/parcels");
        queue.offer("parcel 1".getBytes(UTF_8));
        byte[] parcel = queue.poll(10, TimeUnit.SECONDS);
        shop.log(new String(parcel, UTF_8));
    }

    void workQueue() throws Exception {
        // tag::workQueue[]
        QueueConsumer<String> consumer = new QueueConsumer<>() {
            @Override
            public void consumeMessage(String order) {
                shop.ship(order);
            }

            @Override
            public void stateChanged(CuratorFramework connection, ConnectionState state) {
                shop.log(state.toString());
            }
        };
        QueueSerializer<String> serializer = new QueueSerializer<>() {
            @Override
            public byte[] serialize(String order) {
                return order.getBytes(UTF_8);
            }

            @Override
            public String deserialize(byte[] bytes) {
                return new String(bytes, UTF_8);
            }
        };
        DistributedQueue<String> queue = QueueBuilder.builder(client, consumer, serializer, "/queues/orders")
                .lockPath("/queues/orders-locks")
                .buildQueue();
        queue.start();
        queue.put("order 1");
        // end::workQueue[]
        shop.awaitShutdown();
        queue.close();
    }

    void discovery() throws Exception {
        // tag::discovery[]
        ServiceInstance<Void> instance = ServiceInstance.<Void>builder()
                .name("prices")
                .id(UUID.randomUUID().toString())
                .address("10.0.0.7")
                .port(8080)
                .build();
        ServiceDiscovery<Void> discovery = ServiceDiscoveryBuilder.builder(Void.class)
                .client(client)
                .basePath("/services")
                .thisInstance(instance)
                .build();
        discovery.start();
        ServiceProvider<Void> provider =
                discovery.serviceProviderBuilder().serviceName("prices").build();
        provider.start();
        ServiceInstance<Void> chosen = provider.getInstance();
        try {
            shop.call(chosen.getAddress(), chosen.getPort());
        } catch (IllegalStateException e) {
            provider.noteError(chosen);
            throw e;
        }
        // end::discovery[]
        shop.awaitShutdown();
        provider.close();
        discovery.close();
    }

    void nodes() throws Exception {
        client.create().creatingParentsIfNeeded().forPath("/shops/berlin/stock", "7".getBytes(UTF_8));
        byte[] stock = client.getData().forPath("/shops/berlin/stock");
        client.setData().forPath("/shops/berlin/stock", stock);
        client.delete().guaranteed().deletingChildrenIfNeeded().forPath("/shops/berlin");
    }

    void transaction() throws Exception {
        client.transaction()
                .forOperations(
                        client.transactionOp().setData().forPath("/stock/berlin", "6".getBytes(UTF_8)),
                        client.transactionOp().setData().forPath("/stock/paris", "8".getBytes(UTF_8)));
    }
}
