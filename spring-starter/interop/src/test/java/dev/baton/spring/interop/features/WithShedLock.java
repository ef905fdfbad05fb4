package dev.baton.spring.interop.features;

import dev.baton.client.BatonClient;
import dev.baton.spring.shedlock.BatonLockProvider;
import java.util.concurrent.TimeUnit;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * Implements the features that the documentation compares, using ShedLock. {@link ShedLockTest} runs them with Baton's
 * lock provider.
 */
class WithShedLock {
    private final Orders orders;

    WithShedLock(Orders orders) {
        this.orders = orders;
    }

    static class Provider {
        // tag::provider[]
        @Bean
        LockProvider lockProvider(BatonClient client) {
            return new BatonLockProvider(client, "/shedlock/shop");
        }
        // end::provider[]
    }

    // tag::oneInstance[]
    @Scheduled(fixedDelay = 5, timeUnit = TimeUnit.SECONDS)
    @SchedulerLock(name = "invoices", lockAtMostFor = "10m")
    public void sendInvoices() {
        orders.sendInvoices();
    }
    // end::oneInstance[]

    // tag::job[]
    @Scheduled(cron = "0 0 3 * * *", zone = "Europe/Berlin")
    @SchedulerLock(name = "clean-up", lockAtMostFor = "1h", lockAtLeastFor = "5m")
    public void deleteOldOrders() {
        orders.deleteOld();
    }
    // end::job[]
}
