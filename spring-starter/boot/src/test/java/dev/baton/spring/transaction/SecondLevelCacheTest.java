package dev.baton.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.intercept.LeaseScope;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.LockTemplate;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.testing.EmbeddedBaton;
import jakarta.persistence.CacheRetrieveMode;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.cfg.spi.DomainDataRegionBuildingContext;
import org.hibernate.cache.cfg.spi.DomainDataRegionConfig;
import org.hibernate.cache.spi.support.DomainDataStorageAccess;
import org.hibernate.cache.spi.support.RegionFactoryTemplate;
import org.hibernate.cache.spi.support.StorageAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.orm.jpa.EntityManagerHolder;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks two instances that take turns, each with a second-level cache in its own memory. The fence is off. */
@Timeout(180)
class SecondLevelCacheTest {
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    String startDatabase(Path dir) throws Exception {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1";
    }

    <T extends AutoCloseable> T closeAtEnd(T resource) {
        resources.push(resource);
        return resource;
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    @Test
    void onlyHoldersBypassTheCache(@TempDir Path dir) throws Throwable {
        DataSource source = new DriverManagerDataSource(startDatabase(dir));
        Bank.createAccount(source);
        EmbeddedBaton server = closeAtEnd(EmbeddedBaton.start());
        Instance one = start(server, source);
        Instance other = start(server, source);

        Map<String, Consumer<Instance>> holders = Map.of(
                "@ClusterLock", it -> it.teller.locked(it.store::deposit),
                "a service under @ClusterLock", it -> it.teller.lockedWithoutTransaction(it::deposit),
                "LockTemplate", it -> it.context.getBean(LockTemplate.class).run("account", it::deposit),
                "@LeaderOnly", it -> it.teller.asLeader(it.store::deposit),
                "a registry lock around a transaction", it -> it.withRegistryLock(it::deposit),
                "a registry lock in a transaction",
                        it -> it.transactions.executeWithoutResult(status -> it.withRegistryLock(it.store::deposit)),
                "a registry lock in a messaging transaction",
                        it -> it.transactions.executeWithoutResult(status ->
                                it.broker.executeWithoutResult(inner -> it.withRegistryLock(it.store::deposit))));
        holders.forEach((name, deposit) -> {
            int before = one.store.committedBalance();
            List.of(one, other, one, other).forEach(deposit);
            assertThat(one.store.committedBalance()).as(name).isEqualTo(before + 4);
        });

        int cached = one.balance();
        assertThat(cached).as("without a lock").isLessThan(one.store.committedBalance());

        one.teller.locked(() -> assertThat(SharedEntityManagerCreator.createSharedEntityManager(one.store.entities())
                        .find(
                                Bank.Account.class,
                                1,
                                Map.of("jakarta.persistence.cache.retrieveMode", CacheRetrieveMode.USE))
                        .balance)
                .as("with the hint from the guide")
                .isEqualTo(cached));

        WorkQueue<byte[]> queue = one.context.getBean(QueueTemplate.class).queue("cache");
        queue.put(new byte[0]);
        try (WorkItem<byte[]> item = queue.take(Duration.ofSeconds(60))) {
            assertThat(LeaseScope.call(item, null, one::balance))
                    .as("in a listener")
                    .isEqualTo(cached);
        }

        try (EntityManager request = one.store.entities().createEntityManager()) {
            TransactionSynchronizationManager.bindResource(one.store.entities(), new EntityManagerHolder(request));
            try {
                one.teller.locked(() -> {});
            } finally {
                TransactionSynchronizationManager.unbindResource(one.store.entities());
            }
            assertThat(request.find(Bank.Account.class, 1).balance)
                    .as("with open-in-view, after the lock")
                    .isEqualTo(cached);
        }

        TransactionTemplate readOnly = new TransactionTemplate(one.transactions.getTransactionManager());
        readOnly.setReadOnly(true);
        int committed = one.store.committedBalance();
        readOnly.executeWithoutResult(status -> one.teller.lockedReadOnly(() -> assertThat(one.store.account().balance)
                .as("joined to a read-only caller")
                .isEqualTo(committed)));
    }

    private Instance start(EmbeddedBaton server, DataSource source) {
        EntityManagerFactory entities = closeAtEnd(Bank.entityManagerFactory(
                source,
                Map.of(
                        "hibernate.cache.region.factory_class",
                        new LocalCache(),
                        "jakarta.persistence.sharedCache.mode",
                        "ENABLE_SELECTIVE")));
        return new Instance(closeAtEnd(Bank.start(server, source, entities, "baton.fence.enabled=false")));
    }

    private static final class Instance {
        final ApplicationContext context;
        final Bank.Teller teller;
        final Bank.Store store;
        final TransactionTemplate transactions;
        final TransactionTemplate broker;

        Instance(ApplicationContext context) {
            this.context = context;
            this.teller = context.getBean(Bank.Teller.class);
            this.store = context.getBean(Bank.Store.class);
            this.transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            this.broker = new TransactionTemplate(context.getBean("broker", PlatformTransactionManager.class));
        }

        void deposit() {
            transactions.executeWithoutResult(status -> store.deposit());
        }

        int balance() {
            return transactions.execute(status -> store.account().balance);
        }

        void withRegistryLock(Runnable work) {
            Lock lock = new BatonLockRegistry(context.getBean(BatonClient.class), "/registry").obtain("account");
            lock.lock();
            try {
                work.run();
            } finally {
                lock.unlock();
            }
        }
    }

    @SuppressWarnings("serial")
    private static final class LocalCache extends RegionFactoryTemplate {
        @Override
        protected DomainDataStorageAccess createDomainDataStorageAccess(
                DomainDataRegionConfig region, DomainDataRegionBuildingContext context) {
            return new Region(new ConcurrentHashMap<>());
        }

        @Override
        protected StorageAccess createQueryResultsRegionStorageAccess(String name, SessionFactoryImplementor factory) {
            return new Region(new ConcurrentHashMap<>());
        }

        @Override
        protected StorageAccess createTimestampsRegionStorageAccess(String name, SessionFactoryImplementor factory) {
            return new Region(new ConcurrentHashMap<>());
        }

        @Override
        protected void prepareForUse(SessionFactoryOptions options, Map<String, Object> settings) {}

        @Override
        protected void releaseFromUse() {}
    }

    private record Region(Map<Object, Object> entries) implements DomainDataStorageAccess {
        @Override
        public Object getFromCache(Object key, SharedSessionContractImplementor session) {
            return entries.get(key);
        }

        @Override
        public void putIntoCache(Object key, Object value, SharedSessionContractImplementor session) {
            entries.put(key, value);
        }

        @Override
        public boolean contains(Object key) {
            return entries.containsKey(key);
        }

        @Override
        public void evictData() {
            entries.clear();
        }

        @Override
        public void evictData(Object key) {
            entries.remove(key);
        }

        @Override
        public void release() {}
    }
}
