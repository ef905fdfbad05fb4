package dev.baton.spring.interop.features;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** Implements the features that the documentation compares, using Redisson, in as few lines as possible. */
class WithRedisson {
    private final RedissonClient redisson;
    private final TransactionTemplate transactions;
    private final Orders orders;

    WithRedisson(RedissonClient redisson, TransactionTemplate transactions, Orders orders) {
        this.redisson = redisson;
        this.transactions = transactions;
        this.orders = orders;
    }

    // tag::lock[]
    public void ship(long id) throws InterruptedException {
        RFencedLock lock = redisson.getFencedLock("orders:" + id);
        Long token = lock.tryLockAndGetToken(10, TimeUnit.SECONDS);
        if (token == null) {
            throw new IllegalStateException("no lock for order " + id);
        }
        try {
            transactions.executeWithoutResult(status -> orders.ship(id, token));
        } finally {
            lock.unlock();
        }
    }
    // end::lock[]

    // tag::inTransaction[]
    @Transactional
    public void pay(long id) {
        RLock lock = redisson.getLock("customers:" + orders.customerOf(id));
        lock.lock();
        try {
            orders.payFromCredit(id);
        } finally {
            lock.unlock(); // before the commit
        }
    }
    // end::inTransaction[]

    // tag::oneInstance[]
    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    public void sendInvoices() {
        RLock lock = redisson.getLock("invoices");
        if (lock.tryLock()) {
            try {
                orders.sendInvoices();
            } finally {
                lock.unlock();
            }
        }
    }
    // end::oneInstance[]

    // tag::job[]
    @Scheduled(cron = "0 0 3 * * *", zone = "Europe/Berlin")
    public void deleteOldOrders() {
        if (redisson.getBucket("clean-up").setIfAbsent("done", Duration.ofHours(1))) {
            orders.deleteOld();
        }
    }
    // end::job[]
}
