package dev.baton.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LockLostException;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.FencedRegistryLock;
import dev.baton.spring.shedlock.BatonLockProvider;
import dev.baton.testing.EmbeddedBaton;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Tests which transactions a lost lock of the registry or of ShedLock rolls back. */
@Timeout(180)
class LockCheckTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration DAY = Duration.ofDays(1);
    private static final AtomicBoolean LOSE_IN_FLUSH = new AtomicBoolean();

    private static EmbeddedBaton server;
    private static EntityManagerFactory entities;
    private static ConfigurableApplicationContext context;
    private static BatonClient client;
    private static Bank.Store store;

    private final String name = UUID.randomUUID().toString();

    enum Kind {
        REGISTRY,
        SHEDLOCK
    }

    @BeforeAll
    static void start() {
        server = EmbeddedBaton.start();
        DataSource source = new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
        Bank.createAccount(source);
        StatementInspector inspector = sql -> {
            if (sql.startsWith("update") && LOSE_IN_FLUSH.getAndSet(false)) {
                loseSession();
            }
            return sql;
        };
        entities =
                Bank.entityManagerFactory(source, Map.of("hibernate.session_factory.statement_inspector", inspector));
        context = Bank.start(server, source, entities, "baton.fence.enabled=false");
        client = context.getBean(BatonClient.class);
        store = context.getBean(Bank.Store.class);
    }

    @AfterAll
    static void stop() {
        context.close();
        entities.close();
        server.close();
    }

    @AfterEach
    void nothingIsLeftOnTheThread() {
        assertCommits(() -> {});
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aHeldLockCommitsAndIsNotTheCurrentLease(Kind kind) {
        Runnable unlock = lock(kind);
        assertCommits(() -> assertThatThrownBy(CurrentLease::get).isInstanceOf(IllegalStateException.class));
        unlock.run();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aLostLockCommitsNothingUntilItIsUnlocked(Kind kind) {
        Runnable unlock = lock(kind);
        try {
            assertRefused(LockCheckTest::loseSession);
            assertRefused(() -> {});
        } finally {
            unlock.run();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLockThatIsTakenInTheTransactionIsChecked(Kind kind) {
        CompletableFuture<Runnable> unlock = new CompletableFuture<>();
        try {
            assertRefused(() -> {
                unlock.complete(lock(kind));
                loseSession();
            });
        } finally {
            unlock.join().run();
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLockThatIsTakenInAnInnerTransactionIsCheckedByTheOuterOne(Kind kind) {
        CompletableFuture<Runnable> unlock = new CompletableFuture<>();
        try {
            assertRefused(() -> {
                inNewTransaction(() -> unlock.complete(lock(kind)));
                loseSession();
            });
        } finally {
            unlock.join().run();
        }
    }

    @ParameterizedTest
    @EnumSource
    void theCheckFollowsTheFlushEvenIfTheTransactionHasUnlocked(Kind kind) {
        assertRefused(() -> {
            lock(kind).run();
            LOSE_IN_FLUSH.set(true);
        });
    }

    @ParameterizedTest
    @EnumSource
    void aLockThatWasUnlockedBeforeTheTransactionIsNotChecked(Kind kind) {
        lock(kind).run();
        assertCommits(LockCheckTest::loseSession);
    }

    @Test
    void aReentrantLockIsCheckedUntilItsLastUnlock() {
        Runnable unlock = lock(Kind.REGISTRY);
        try {
            lock(Kind.REGISTRY).run();
            assertRefused(LockCheckTest::loseSession);
            // This acquires the lock again, but what the outer holder has read may be stale.
            lock(Kind.REGISTRY).run();
            assertRefused(() -> {});
        } finally {
            unlock.run();
        }
    }

    @Test
    void lockAtMostForRefusesNothing() {
        SimpleLock lock = shedLock(DAY);
        assertCommits(() -> {
            assertThat(lock.extend(Duration.ZERO, Duration.ZERO)).isPresent();
            await().atMost(PATIENCE)
                    .until(() -> client.exists("/shedlock/" + name)
                            .filter(stat -> stat.numChildren() > 0)
                            .isEmpty());
            loseSession();
        });
    }

    @Test
    void aLostShedLockThatIsNeverUnlockedIsCheckedUntilLockAtMostFor() {
        shedLock(Duration.ofMillis(300));
        loseSession();
        await().pollInSameThread()
                .atMost(PATIENCE)
                .ignoreException(LockLostException.class)
                .untilAsserted(() -> assertCommits(() -> {}));
    }

    @Test
    void anotherThreadMayExtendAndUnlockAShedLock() {
        SimpleLock first = shedLock(DAY);
        SimpleLock extended = elsewhere(() -> first.extend(DAY, Duration.ZERO)).orElseThrow();
        try {
            assertRefused(LockCheckTest::loseSession);
            assertThat(elsewhere(() -> extended.extend(DAY, Duration.ZERO))).isEmpty();
            assertRefused(() -> {});
        } finally {
            assertThat(elsewhere(() -> catchThrowable(extended::unlock))).isNull();
        }
    }

    @Test
    void aClosedClientsLockFailsOnlyItsOwnApplication() {
        try (ConfigurableApplicationContext other =
                Bank.start(server, store.source(), null, "baton.fence.enabled=false", "baton.close-timeout=100ms")) {
            BatonClient closing = other.getBean(BatonClient.class);
            assertThat(new BatonLockProvider(closing, "/shedlock")
                            .lock(new LockConfiguration(Instant.now(), name, DAY, Duration.ZERO)))
                    .isPresent();
            closing.close();
            TransactionTemplate own = new TransactionTemplate(other.getBean(PlatformTransactionManager.class));
            assertThatThrownBy(() -> own.executeWithoutResult(status -> {})).isInstanceOf(LockLostException.class);
        }
        assertCommits(() -> {});
    }

    /** Acquires a lock, and returns an action that unlocks it even if it was lost. */
    private Runnable lock(Kind kind) {
        if (kind == Kind.SHEDLOCK) {
            return shedLock(DAY)::unlock;
        }
        FencedRegistryLock lock = new BatonLockRegistry(client, "/registry").obtain(name);
        lock.lock();
        return () -> catchThrowable(lock::unlock);
    }

    private SimpleLock shedLock(Duration atMost) {
        return new BatonLockProvider(client, "/shedlock")
                .lock(new LockConfiguration(Instant.now(), name, atMost, Duration.ZERO))
                .orElseThrow();
    }

    private static <T> T elsewhere(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, run -> new Thread(run).start())
                .join();
    }

    private static void loseSession() {
        long session = client.sessionId();
        assertThat(server.expireSession(session)).isTrue();
        await().atMost(PATIENCE).until(client::sessionId, id -> id != session && id != 0);
    }

    private static void assertCommits(Runnable meanwhile) {
        int before = store.committedBalance();
        deposit(meanwhile);
        assertThat(store.committedBalance()).isEqualTo(before + 1);
    }

    private static void assertRefused(Runnable meanwhile) {
        int before = store.committedBalance();
        assertThatThrownBy(() -> deposit(meanwhile)).isInstanceOf(LockLostException.class);
        assertThat(store.committedBalance()).isEqualTo(before);
    }

    private static void deposit(Runnable meanwhile) {
        inNewTransaction(() -> {
            store.deposit();
            meanwhile.run();
        });
    }

    private static void inNewTransaction(Runnable work) {
        TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        template.executeWithoutResult(status -> work.run());
    }
}
