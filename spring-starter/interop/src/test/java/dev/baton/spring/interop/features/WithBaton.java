package dev.baton.spring.interop.features;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.lock.LockTemplate;
import java.util.concurrent.TimeUnit;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionOperations;

/**
 * Implements the features that the documentation compares, using Baton, in no more lines than {@link WithRedisson} and
 * {@link WithShedLock} need.
 */
class WithBaton {
    private final LockTemplate locks;
    private final TransactionOperations transactions;
    private final Orders orders;

    WithBaton(LockTemplate locks, TransactionOperations transactions, Orders orders) {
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
}
