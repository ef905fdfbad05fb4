package dev.baton.spring.interop.features;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.node.NodeValue;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.lock.LockTemplate;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionOperations;

/**
 * Implements the features that the documentation compares, using Baton, in no more lines than {@link WithRedisson} and
 * {@link WithShedLock} need.
 */
class WithBaton {
    private final BatonClient client;
    private final LockTemplate locks;
    private final TransactionOperations transactions;
    private final Orders orders;

    WithBaton(BatonClient client, LockTemplate locks, TransactionOperations transactions, Orders orders) {
        this.client = client;
        this.locks = locks;
        this.transactions = transactions;
        this.orders = orders;
    }

    // tag::lock[]
    @ClusterLock(name = "orders", key = "#id")
    @Transactional
    public void ship(long id) {
        orders.ship(id, CurrentLease.fencingToken());
    }
    // end::lock[]

    // tag::inTransaction[]
    public void pay(long id) { // no longer @Transactional
        long customer = orders.customerOf(id);
        locks.run("customers", customer, () -> transactions.executeWithoutResult(status -> orders.payFromCredit(id)));
    }
    // end::inTransaction[]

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

    void semaphore() throws InterruptedException {
        // tag::semaphore[]
        DistributedSemaphore printers = DistributedSemaphore.on(client, "/semaphores/printers", 3);
        try (LockHandle permit = printers.acquire(Duration.ofSeconds(10))) {
            orders.printLabel();
        }
        // end::semaphore[]
        printers.close();
    }

    void setting() {
        // tag::setting[]
        NodeValue<String> banner = NodeValue.on(client, "/settings/banner", DataCodec.utf8());
        banner.addListener(text -> orders.show(text.orElse("")));
        banner.set("closed on Sunday");
        // end::setting[]
    }
}
