package dev.baton.spring.transaction;

import dev.baton.recipes.queue.WorkItem;
import dev.baton.spring.intercept.LeaseScope;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.EntityManager;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.transaction.support.TransactionSynchronization;

/** JPA's cache of entities, collections and queries, which lacks what holders on other instances have written. */
public final class SecondLevelCache {
    private SecondLevelCache() {}

    /** Makes this thread's open transactions read from the database, if the thread holds a lock. */
    public static void bypassIfLocked() {
        if (Transactions.hasJpa() && isLocked()) {
            TrackedTransaction.bound().stream()
                    .filter(transaction -> transaction.state() != TransactionState.ENDED)
                    .forEach(Bypass::begin);
        }
    }

    private static boolean isLocked() {
        // Listeners keep their cache, because the claim on an item does not exclude them from each other's data.
        return !LeaseScope.leases(LeaseScope.current()).stream().allMatch(WorkItem.class::isInstance)
                || ThreadLock.isAnyHeld();
    }

    /** Restores the mode, because open-in-view goes on using the entity manager. Requires JPA. */
    private record Bypass(EntityManager entities) implements TransactionSynchronization {
        private static final String MODE = "jakarta.persistence.cache.retrieveMode";

        static void begin(TrackedTransaction transaction) {
            if (TrackedTransaction.resourceHolderOf(transaction.manager()) instanceof EntityManagerHolder holder) {
                EntityManager entities = holder.getEntityManager();
                if (!"BYPASS".equals(String.valueOf(entities.getProperties().get(MODE)))) {
                    entities.setProperty(MODE, CacheRetrieveMode.BYPASS);
                    transaction.register(new Bypass(entities));
                }
            }
        }

        @Override
        public void afterCompletion(int status) {
            entities.setProperty(MODE, CacheRetrieveMode.USE);
        }
    }
}
