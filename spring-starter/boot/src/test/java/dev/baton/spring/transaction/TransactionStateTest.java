package dev.baton.spring.transaction;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import dev.baton.client.BatonClient;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.lock.BatonLockRegistry;
import dev.baton.spring.lock.FencedRegistryLock;
import dev.baton.spring.lock.LockTemplate;
import dev.baton.spring.queue.QueueTemplate;
import dev.baton.spring.shedlock.BatonLockProvider;
import dev.baton.testing.EmbeddedBaton;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.ConcurrentModificationException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import net.javacrumbs.shedlock.core.LockConfiguration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks the table of {@link CallKind}: each kind of call, in each way of getting into each state. */
@Timeout(300)
class TransactionStateTest {
    /** "Runs" means that the work has committed when the lock is released. "Fence" is refused only with the fence. */
    private static final String TABLE = """
            call                       NONE  OPEN     READ_ONLY  ENDED
            LOCKED                     runs  refused  refused    refused
            LOCKED_READ_ONLY           runs  refused  runs       refused
            LOCKED_WITHOUT_TRANSACTION runs  refused  runs       refused
            LOCKED_IN_NEW_TRANSACTION  runs  runs     runs       runs
            LOCKED_AND_SUSPENDING      runs  runs     runs       runs
            LOCKED_IN_OTHER_MANAGER    runs  refused  runs       refused
            LOCKED_IN_BROKER           runs  refused  runs       runs
            NESTED                     runs  runs     refused    refused
            NESTED_READ_ONLY           runs  runs     runs       runs
            TASK                       runs  refused  refused    refused
            TASK_WHILE_SUSPENDED       runs  runs     runs       runs
            NESTED_TASK                runs  runs     refused    refused
            MUTEX                      runs  refused  runs       refused
            REGISTRY                   runs  runs     runs       refused
            REGISTRY_REENTRANT         runs  runs     runs       runs
            LEADER                     runs  fence    refused    refused
            LEADER_WITHOUT_TRANSACTION runs  fence    runs       runs
            PUT                        runs  runs     runs       runs
            SCHEDULE                   runs  runs     refused    runs
            """;

    enum Call {
        LOCKED,
        LOCKED_READ_ONLY,
        LOCKED_WITHOUT_TRANSACTION,
        LOCKED_IN_NEW_TRANSACTION,
        LOCKED_AND_SUSPENDING,
        LOCKED_IN_OTHER_MANAGER,
        LOCKED_IN_BROKER,
        NESTED,
        NESTED_READ_ONLY,
        TASK,
        TASK_WHILE_SUSPENDED,
        NESTED_TASK,
        MUTEX,
        REGISTRY,
        REGISTRY_REENTRANT,
        LEADER,
        LEADER_WITHOUT_TRANSACTION,
        PUT,
        SCHEDULE
    }

    enum Place {
        OUTSIDE(TransactionState.NONE),
        SUSPENDED(TransactionState.NONE),
        SUSPENDED_IN_LISTENER(TransactionState.NONE),
        BROKER(TransactionState.NONE),
        READ_WRITE(TransactionState.OPEN),
        READ_WRITE_IN_BROKER(TransactionState.OPEN),
        BROKER_IN_READ_WRITE(TransactionState.OPEN),
        SERVICE_IN_BROKER_IN_READ_WRITE(TransactionState.OPEN),
        READ_ONLY_SERVICE_IN_BROKER_IN_READ_WRITE(TransactionState.OPEN),
        BEFORE_COMMIT(TransactionState.OPEN),
        NEW_TRANSACTION_IN_LISTENER(TransactionState.OPEN),
        READ_ONLY(TransactionState.READ_ONLY),
        BROKER_IN_READ_ONLY(TransactionState.READ_ONLY),
        BROKER_IN_LISTENER(TransactionState.ENDED),
        AFTER_COMMIT(TransactionState.ENDED),
        LISTENER(TransactionState.ENDED),
        LISTENER_AFTER_ROLLBACK(TransactionState.ENDED),
        LISTENER_AFTER_READ_ONLY(TransactionState.ENDED),
        SERVICE_IN_LISTENER(TransactionState.ENDED),
        LISTENER_AFTER_A_SERVICE(TransactionState.ENDED),
        LISTENER_AFTER_A_NEW_TRANSACTION(TransactionState.ENDED);

        final TransactionState state;

        Place(TransactionState state) {
            this.state = state;
        }
    }

    private static EmbeddedBaton server;
    private static HikariDataSource pool;
    private static EntityManagerFactory entities;

    private final String queue = UUID.randomUUID().toString();
    private ConfigurableApplicationContext context;
    private Bank.Teller teller;
    private Bank.Store store;
    private FencedRegistryLock registryLock;

    @BeforeAll
    static void start() {
        server = EmbeddedBaton.start();
        pool = new HikariDataSource();
        pool.setJdbcUrl("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000");
        Bank.createAccount(pool);
        entities = Bank.entityManagerFactory(pool, Map.of());
    }

    @AfterAll
    static void stop() {
        entities.close();
        pool.close();
        server.close();
    }

    private void start(String manager, String... properties) {
        context = Bank.start(server, pool, manager.equals("jpa") ? entities : null, properties);
        teller = context.getBean(Bank.Teller.class);
        store = context.getBean(Bank.Store.class);
        registryLock = new BatonLockRegistry(context.getBean(BatonClient.class), "/registry").obtain("account");
    }

    @AfterEach
    void stopApplication() {
        context.close();
        assertThat(TransactionSynchronizationManager.getResourceMap()).isEmpty();
    }

    /** The fence and the outbox do not interact, so each manager meets both values of each in two runs. */
    @ParameterizedTest
    @CsvSource({"jdbc,false,false", "jdbc,true,true", "jpa,false,true", "jpa,true,false"})
    void eachCallWorksOrIsRefusedWithItsRemedy(String manager, boolean fence, boolean outbox) {
        start(manager, "baton.fence.enabled=" + fence, "baton.outbox.enabled=" + outbox);
        for (String row : TABLE.lines().skip(1).toList()) {
            String[] cells = row.split(" +");
            Call call = Call.valueOf(cells[0]);
            if (call == Call.SCHEDULE && !outbox) {
                continue;
            }
            for (Place place : Place.values()) {
                String expected = cells[1 + place.state.ordinal()];
                check(call, place, expected.equals("refused") || (expected.equals("fence") && fence));
            }
        }
        WorkQueue<byte[]> items = context.getBean(QueueTemplate.class).queue(queue);
        await().atMost(Duration.ofSeconds(60)).until(items::size, size -> size == Place.values().length);
        long writable = Stream.of(Place.values())
                .filter(place -> place.state != TransactionState.READ_ONLY)
                .count();
        WorkQueue<byte[]> tasks = context.getBean(QueueTemplate.class).queue(queue + "-tasks");
        await().atMost(Duration.ofSeconds(60)).until(tasks::size, size -> size == (outbox ? writable : 0));
    }

    private void check(Call call, Place place, boolean refused) {
        String name = call + " in " + place;
        int before = store.committedBalance();
        // Spring swallows what a listener throws, so everything is checked afterwards.
        List<Throwable> failures = new ArrayList<>();
        List<TransactionState> states = new ArrayList<>();
        AtomicInteger committedOnReturn = new AtomicInteger();
        around(
                call,
                () -> at(place, () -> {
                    states.add(TransactionState.current());
                    failures.add(catchThrowable(() -> make(call)));
                    committedOnReturn.set(store.committedBalance() - before);
                }));

        assertThat(states).as(name).containsExactly(place.state);
        if (refused) {
            assertThat(failures.get(0)).as(name).isInstanceOf(IllegalStateException.class);
            boolean isTask = call == Call.TASK || call == Call.NESTED_TASK;
            assertThat(failures.get(0).getMessage())
                    .as(name)
                    .containsPattern(
                            switch (place.state) {
                                case ENDED -> (isTask ? "another thread" : "@Async.*REQUIRES_NEW") + ".*NOT_SUPPORTED";
                                case READ_ONLY ->
                                    (call == Call.SCHEDULE ? "cancelled in" : "would join")
                                            + " a read-only transaction";
                                default -> "begins? the transaction";
                            })
                    .matches(message -> !(isTask && message.contains("@")), "advises no annotation for a task");
            assertThat(store.committedBalance()).as(name).isEqualTo(before);
            return;
        }
        assertThat(failures.get(0)).as(name).isNull();
        switch (call) {
            case LOCKED, LOCKED_IN_NEW_TRANSACTION, LOCKED_AND_SUSPENDING, TASK, TASK_WHILE_SUSPENDED ->
                assertThat(committedOnReturn).as(name).hasValue(1);
            case NESTED, NESTED_TASK, LEADER ->
                assertThat(store.committedBalance()).as(name).isEqualTo(before + 1);
            default -> assertThat(store.committedBalance()).as(name).isEqualTo(before);
        }
    }

    /** Takes the lock that a nested call expects its caller to hold. */
    private void around(Call call, Runnable work) {
        switch (call) {
            case NESTED, NESTED_READ_ONLY, NESTED_TASK -> teller.lockedWithoutTransaction(work);
            case REGISTRY_REENTRANT -> withRegistryLock(work);
            default -> work.run();
        }
    }

    private void make(Call call) {
        switch (call) {
            case LOCKED, NESTED -> teller.locked(store::deposit);
            case LOCKED_READ_ONLY, NESTED_READ_ONLY -> teller.lockedReadOnly(() -> {});
            case LOCKED_WITHOUT_TRANSACTION -> teller.lockedWithoutTransaction(() -> {});
            case LOCKED_IN_NEW_TRANSACTION -> teller.lockedInNewTransaction(store::deposit);
            case LOCKED_AND_SUSPENDING -> teller.lockedAndSuspending(() -> joined(store::deposit));
            case LOCKED_IN_OTHER_MANAGER -> teller.lockedInReports(() -> {});
            case LOCKED_IN_BROKER -> teller.lockedInBroker(() -> {});
            case TASK, NESTED_TASK -> context.getBean(LockTemplate.class).run("account", () -> joined(store::deposit));
            case TASK_WHILE_SUSPENDED -> with(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, () -> make(Call.TASK));
            case MUTEX -> {
                Lock mutex =
                        Mutex.on(context.getBean(BatonClient.class), "/mutex").asJavaLock();
                mutex.lock();
                mutex.unlock();
            }
            case REGISTRY, REGISTRY_REENTRANT -> withRegistryLock(() -> {});
            case LEADER -> teller.asLeader(store::deposit);
            case LEADER_WITHOUT_TRANSACTION -> teller.asLeaderWithoutTransaction(() -> {});
            case PUT -> context.getBean(QueueTemplate.class).putAfterCommit(queue, "item");
            case SCHEDULE -> {
                QueueTemplate queues = context.getBean(QueueTemplate.class);
                queues.schedule(queue + "-tasks", "cancelled", "task", Instant.MAX);
                assertThat(queues.cancel(queue + "-tasks", "cancelled")).isTrue();
                queues.schedule(queue + "-tasks", UUID.randomUUID().toString(), "task", Instant.MIN);
            }
        }
    }

    private void withRegistryLock(Runnable work) {
        registryLock.lock();
        try {
            work.run();
        } finally {
            registryLock.unlock();
        }
    }

    private void at(Place place, Runnable work) {
        switch (place) {
            case OUTSIDE -> work.run();
            case SUSPENDED -> joined(() -> with(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, work));
            case SUSPENDED_IN_LISTENER -> inListener(() -> with(TransactionDefinition.PROPAGATION_NOT_SUPPORTED, work));
            case BROKER -> inBroker(work);
            case READ_WRITE -> joined(work);
            case READ_WRITE_IN_BROKER -> inBroker(() -> joined(work));
            case BROKER_IN_READ_WRITE -> joined(() -> inBroker(work));
            case SERVICE_IN_BROKER_IN_READ_WRITE -> joined(() -> inBroker(() -> joined(work)));
            case READ_ONLY_SERVICE_IN_BROKER_IN_READ_WRITE ->
                joined(() -> inBroker(() -> readOnly("transactions", work)));
            case BROKER_IN_READ_ONLY -> readOnly("transactions", () -> inBroker(work));
            case BROKER_IN_LISTENER -> inListener(() -> inBroker(work));
            case BEFORE_COMMIT ->
                joined(() -> register(new TransactionSynchronization() {
                    @Override
                    public void beforeCommit(boolean readOnly) {
                        work.run();
                    }
                }));
            case NEW_TRANSACTION_IN_LISTENER ->
                inListener(() -> with(TransactionDefinition.PROPAGATION_REQUIRES_NEW, work));
            case READ_ONLY -> readOnly("transactions", work);
            case AFTER_COMMIT ->
                joined(() -> register(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        work.run();
                    }
                }));
            case LISTENER -> inListener(work);
            case LISTENER_AFTER_ROLLBACK ->
                template("transactions").executeWithoutResult(status -> {
                    afterCompletion(work);
                    status.setRollbackOnly();
                });
            case LISTENER_AFTER_READ_ONLY -> readOnly("transactions", () -> afterCompletion(work));
            case SERVICE_IN_LISTENER -> inListener(() -> joined(work));
            case LISTENER_AFTER_A_SERVICE ->
                inListener(() -> {
                    joined(() -> {});
                    work.run();
                });
            case LISTENER_AFTER_A_NEW_TRANSACTION ->
                inListener(() -> {
                    with(TransactionDefinition.PROPAGATION_REQUIRES_NEW, () -> {});
                    work.run();
                });
        }
    }

    @Test
    void aLockedMethodCannotJoinATransactionBehindAReadOnlyOneOfAnotherManager() {
        start("jdbc");
        readOnly("reports", () -> teller.locked(store::deposit));
        joined(() -> readOnly(
                "reports",
                () -> assertThatIllegalStateException()
                        .isThrownBy(() -> teller.locked(store::deposit))
                        .withMessageContaining("would commit after the lock")));
    }

    /** Spring shares one entity manager throughout such a scope, although it has no transaction. */
    @ParameterizedTest
    @ValueSource(ints = {TransactionDefinition.PROPAGATION_NOT_SUPPORTED, TransactionDefinition.PROPAGATION_SUPPORTS})
    void aHolderDoesNotSeeWhatItsCallerLoadedWithoutATransaction(int propagation) {
        start("jpa");
        LockTemplate locks = context.getBean(LockTemplate.class);
        EntityManager shared = SharedEntityManagerCreator.createSharedEntityManager(entities);
        List<Consumer<Runnable>> holders =
                List.of(work -> locks.run("account", work), teller::lockedWithoutTransaction);
        for (Consumer<Runnable> holder : holders) {
            with(propagation, () -> {
                Bank.Account early = shared.find(Bank.Account.class, 1);
                joined(store::deposit);
                holder.accept(() -> {
                    assertThat(shared.find(Bank.Account.class, 1).balance).isEqualTo(early.balance + 1);
                    with(propagation, () -> {
                        Bank.Account own = shared.find(Bank.Account.class, 1);
                        holder.accept(() -> assertThat(shared.find(Bank.Account.class, 1))
                                .as("loaded under the same lock")
                                .isSameAs(own));
                    });
                });
                assertThat(shared.contains(early)).as("after the lock").isTrue();
            });
        }
    }

    @Test
    void aMethodSuspendsOnlyTheTransactionOfItsOwnManager() {
        start("jdbc");
        template("reports")
                .executeWithoutResult(status ->
                        assertThatIllegalStateException().isThrownBy(() -> teller.lockedAndSuspending(() -> {})));
    }

    @Test
    void theQualifierOfAClassSelectsItsManager() {
        start("jdbc");
        readOnly("transactions", context.getBean(Bank.Reporter.class)::report);
    }

    @Test
    void aRegistryLockWhoseReleaseIsPendingIsNotReentrantInAListener() {
        start("jdbc");
        List<Throwable> failures = new ArrayList<>();
        joined(() -> withRegistryLock(
                () -> afterCompletion(() -> failures.add(catchThrowable(() -> withRegistryLock(() -> {}))))));
        assertThat(failures).singleElement().isInstanceOf(IllegalStateException.class);
    }

    @Test
    void aListenerCanUnlockARegistryLock() {
        start("jdbc");
        joined(() -> {
            registryLock.lock();
            afterCompletion(registryLock::unlock);
        });
        assertThatExceptionOfType(IllegalMonitorStateException.class).isThrownBy(registryLock::unlock);
    }

    /** Runs work in a transaction that began in the current one, and that ends before it. */
    private Consumer<Runnable> inside(String inner) {
        return switch (inner) {
            case "broker" -> this::inBroker;
            case "service in broker" -> work -> inBroker(() -> joined(work));
            default -> work -> template(inner).executeWithoutResult(status -> work.run());
        };
    }

    @ParameterizedTest
    @CsvSource({"broker,false", "broker,true", "service in broker,false", "service in broker,true"})
    void aPutInAMessagingTransactionFollowsTheDatabaseAroundIt(String inner, boolean outbox) throws Exception {
        start("jdbc", "baton.outbox.enabled=" + outbox);
        QueueTemplate queues = context.getBean(QueueTemplate.class);
        template("transactions").executeWithoutResult(status -> {
            inside(inner).accept(() -> queues.putAfterCommit(queue, "rolled back"));
            status.setRollbackOnly();
        });
        joined(() -> {
            queues.putAfterCommit(queue, "before");
            inside(inner).accept(() -> queues.putAfterCommit(queue, "inside"));
            queues.putAfterCommit(queue, "after");
            assertThat(queues.queue(queue).size()).isZero();
        });
        for (String expected : List.of("before", "inside", "after")) {
            try (WorkItem<byte[]> item = queues.queue(queue).take(Duration.ofSeconds(60))) {
                assertThat(item.value()).asString(UTF_8).isEqualTo(expected);
                item.ack();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker", "service in broker", "reports"})
    void aReleaseWaitsForEachTransactionThatTheHolderCouldJoin(String inner) {
        start("jdbc");
        BatonClient client = context.getBean(BatonClient.class);
        BatonLockProvider provider = new BatonLockProvider(client, "/shedlock");
        LockConfiguration task = new LockConfiguration(Instant.now(), "task", Duration.ofDays(1), Duration.ZERO);
        List<String> locks = List.of("/registry/account", "/shedlock/task");
        joined(() -> {
            inside(inner).accept(() -> {
                withRegistryLock(store::deposit);
                provider.lock(task).orElseThrow().unlock();
                provider.lock(task).orElseThrow().unlock();
            });
            assertThat(locks).allMatch(path -> isLocked(client, path));
        });
        await().atMost(Duration.ofSeconds(60)).until(() -> locks.stream().noneMatch(path -> isLocked(client, path)));
    }

    private static boolean isLocked(BatonClient client, String path) {
        client.sync("/"); // a release would have reached the server by now
        return client.exists(path).filter(stat -> stat.numChildren() > 0).isPresent();
    }

    @ParameterizedTest
    @ValueSource(strings = {"broker", "service in broker", "reports"})
    void aLostRegistryLockPreventsTheOuterCommit(String inner) {
        start("jdbc");
        int before = store.committedBalance();
        assertThatExceptionOfType(ConcurrentModificationException.class)
                .isThrownBy(() -> joined(() -> {
                    inside(inner).accept(() -> withRegistryLock(store::deposit));
                    server.expireSession(context.getBean(BatonClient.class).sessionId());
                    registryLock.handle().lost().toCompletableFuture().join();
                }));
        assertThat(store.committedBalance()).isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(strings = {"reports", "global"})
    void aPutRollsBackWithAnInnerTransactionOfAnotherManager(String inner) {
        start("jdbc", "baton.outbox.enabled=false");
        QueueTemplate queues = context.getBean(QueueTemplate.class);
        joined(() -> template(inner).executeWithoutResult(status -> {
            queues.putAfterCommit(queue, "rolled back");
            status.setRollbackOnly();
        }));
        assertThat(queues.queue(queue).size()).isZero();
    }

    @Test
    void suspendingAnotherManagersTransactionDoesNotHideTheOuterOne() {
        start("jdbc");
        TransactionTemplate suspending = template("reports");
        suspending.setPropagationBehavior(TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
        joined(() -> inside("reports")
                .accept(() -> suspending.executeWithoutResult(
                        status -> assertThatIllegalStateException().isThrownBy(() -> teller.locked(store::deposit)))));
    }

    private void inBroker(Runnable work) {
        template("broker").executeWithoutResult(status -> work.run());
    }

    private void inListener(Runnable work) {
        joined(() -> afterCompletion(work));
    }

    /** Runs work where Spring runs a {@code @TransactionalEventListener}. */
    private static void afterCompletion(Runnable work) {
        register(new TransactionSynchronization() {
            @Override
            public void afterCompletion(int status) {
                work.run();
            }
        });
    }

    private static void register(TransactionSynchronization callback) {
        TransactionSynchronizationManager.registerSynchronization(callback);
    }

    private void joined(Runnable work) {
        with(TransactionDefinition.PROPAGATION_REQUIRED, work);
    }

    private void with(int propagation, Runnable work) {
        TransactionTemplate template = template("transactions");
        template.setPropagationBehavior(propagation);
        template.executeWithoutResult(status -> work.run());
    }

    private void readOnly(String manager, Runnable work) {
        TransactionTemplate template = template(manager);
        template.setReadOnly(true);
        template.executeWithoutResult(status -> work.run());
    }

    private TransactionTemplate template(String manager) {
        return new TransactionTemplate(context.getBean(manager, PlatformTransactionManager.class));
    }
}
