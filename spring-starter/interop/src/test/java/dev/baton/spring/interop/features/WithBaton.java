package dev.baton.spring.interop.features;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.MultiLockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;

/**
 * Implements the features that the documentation compares, using Baton, in no more lines than {@link WithRedisson} and
 * {@link WithShedLock} need.
 */
class WithBaton {
    private final BatonClient client;
    private final Orders orders;

    WithBaton(BatonClient client, Orders orders) {
        this.client = client;
        this.orders = orders;
    }

    // tag::lock[]
    @ClusterLock(name = "orders", key = "#id")
    @Transactional
    public void ship(long id) {
        orders.ship(id, CurrentLease.fencingToken());
    }
    // end::lock[]

    // tag::oneInstance[]
    @LeaderOnly("invoices")
    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    public void sendInvoices() {
        orders.sendInvoices();
    }
    // end::oneInstance[]

    // tag::job[]
    @ClusterScheduled(name = "clean-up", cron = "0 3 * * *", zone = "Europe/Berlin")
    public void deleteOldOrders() {
        orders.deleteOld();
    }
    // end::job[]

    void readWriteLock() throws InterruptedException {
        // tag::readWriteLock[]
        DistributedReadWriteLock prices = DistributedReadWriteLock.on(client, "/locks/prices");
        try (LockHandle reading = prices.readLock().acquire(Duration.ofSeconds(10))) {
            orders.readPrices();
        }
        // end::readWriteLock[]
    }

    void multiLock() throws InterruptedException {
        // tag::multiLock[]
        MultiLock both = MultiLock.of(List.of(Mutex.on(client, "/locks/berlin"), Mutex.on(client, "/locks/paris")));
        try (MultiLockHandle lock = both.acquire(Duration.ofSeconds(10))) {
            orders.moveStock();
        }
        // end::multiLock[]
    }

    void semaphore() throws InterruptedException {
        // tag::semaphore[]
        DistributedSemaphore printers = DistributedSemaphore.on(client, "/semaphores/printers", 3);
        try (LockHandle permit = printers.acquire(Duration.ofSeconds(10))) {
            orders.printLabel();
        }
        // end::semaphore[]
        printers.close();
    }

    void countDownLatch() throws InterruptedException {
        // tag::countDownLatch[]
        DistributedCountDownLatch loaded = DistributedCountDownLatch.on(client, "/latches/loaded");
        loaded.setCount(3);
        orders.load(loaded::countDown);
        boolean open = loaded.await(Duration.ofMinutes(1));
        // end::countDownLatch[]
    }

    void counter() {
        // tag::counter[]
        long visitor = DistributedCounter.on(client, "/counters/visitors").addAndGet(1);
        // end::counter[]
        orders.show("visitor " + visitor);
    }

    void ids() {
        // tag::ids[]
        IdAllocator numbers = IdAllocator.on(client, "/ids/orders", 1000);
        orders.show("order " + numbers.next());
        // end::ids[]
    }

    void setting() {
        // tag::setting[]
        NodeValue<String> banner = NodeValue.on(client, "/settings/banner", DataCodec.utf8());
        banner.addListener(text -> orders.show(text.orElse("")));
        banner.set("closed on Sunday");
        // end::setting[]
    }
}
