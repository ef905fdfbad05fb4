package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Checks each rule of {@link ClusterLock} with two instances of an application and a database. */
@Timeout(180)
class ClusterLockTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final int THREADS = 8;

    /** The number of increments per thread. {@code -Dbaton.full=true} raises it to 25. */
    private static final int INCREMENTS = Boolean.getBoolean("baton.full") ? 25 : 8;

    @TempDir
    static Path dir;

    private static TestServer server;
    private static ConfigurableApplicationContext first;
    private static ConfigurableApplicationContext second;
    private static OrderService orders;
    private static OrderService others;
    private static BatonClient client;

    /** The transaction advice has the highest precedence here, yet the lock must still be acquired outside of it. */
    @Configuration(proxyBeanMethods = false)
    @EnableAsync(proxyTargetClass = true)
    @EnableTransactionManagement(proxyTargetClass = true, order = Ordered.HIGHEST_PRECEDENCE)
    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonLockAutoConfiguration.class})
    static class Shop {
        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:annotations;DB_CLOSE_DELAY=-1");
        }

        @Bean
        JdbcTemplate database(DataSource source) {
            return new JdbcTemplate(source);
        }

        @Bean
        JdbcTransactionManager transactionManager(DataSource source) {
            return new JdbcTransactionManager(source);
        }

        @Bean
        DocumentedAnnotations documented(JdbcTemplate database) {
            return new DocumentedAnnotations(database);
        }

        @Bean
        OrderService orders(JdbcTemplate database) {
            return new OrderService(database);
        }
    }

    /**
     * Starts an instance of the application.
     *
     * @param patience how long most methods of this instance wait for their lock
     */
    private static ConfigurableApplicationContext start(String patience) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .run(
                        "--baton.connect-string=" + server.connectString(),
                        "--baton.startup=wait",
                        "--baton.startup-timeout=60s",
                        "--shop.region=north",
                        "--baton.scope=shop",
                        "--shop.patience=" + patience);
    }

    @BeforeAll
    static void open() {
        server = TestServer.start(dir);
        first = start("60s");
        second = start("300ms");
        orders = first.getBean(OrderService.class);
        others = second.getBean(OrderService.class);
        client = first.getBean(BatonClient.class);
    }

    @AfterAll
    static void close() {
        first.close();
        second.close();
        server.close();
    }

    @BeforeEach
    void resetCounter() {
        JdbcTemplate database = first.getBean(JdbcTemplate.class);
        database.execute("create table if not exists counter (amount int)");
        database.update("delete from counter");
        database.update("insert into counter values (0)");
    }

    @Test
    void allIncrementsOfTwoInstancesSurvive() throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        Set<Long> tokens = new HashSet<>();
        try {
            List<Future<List<Long>>> workers = new ArrayList<>();
            for (int i = 0; i < THREADS; i++) {
                OrderService service = i % 2 == 0 ? orders : others;
                workers.add(threads.submit(() -> {
                    List<Long> seen = new ArrayList<>();
                    for (int n = 0; n < INCREMENTS; n++) {
                        seen.add(service.addOne());
                    }
                    return seen;
                }));
            }
            for (Future<List<Long>> worker : workers) {
                List<Long> seen = worker.get(120, TimeUnit.SECONDS);
                assertThat(seen).isSorted();
                tokens.addAll(seen);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(orders.amount()).isEqualTo(THREADS * INCREMENTS);
        assertThat(tokens).as("each call has its own fencing token").hasSize(THREADS * INCREMENTS);
    }

    @Test
    void theDocumentedMethodsWork() {
        JdbcTemplate database = first.getBean(JdbcTemplate.class);
        database.execute("create table orders (id int, state varchar)");
        database.execute("create table invoices (sent boolean)");
        database.update("insert into orders values (7, 'NEW'), (8, 'NEW')");
        database.update("insert into invoices values (false)");
        DocumentedAnnotations here = first.getBean(DocumentedAnnotations.class);
        here.ship(7);
        assertThat(database.queryForList("select id from orders where state = 'SHIPPED'", Integer.class))
                .containsExactly(7);
        await("one instance leads").atMost(PATIENCE).until(() -> {
            here.sendInvoices();
            second.getBean(DocumentedAnnotations.class).sendInvoices();
            return Boolean.TRUE.equals(database.queryForObject("select sent from invoices", Boolean.class));
        });
        here.deleteOldOrders();
        assertThat(database.queryForList("select id from orders", Integer.class))
                .containsExactly(8);
    }

    private static boolean isFree(String lock) {
        Optional<LockHandle> taken =
                Mutex.on(second.getBean(BatonClient.class), lock).tryAcquire();
        taken.ifPresent(LockHandle::release);
        return taken.isPresent();
    }

    /** Waits until a lock is free, since the client deletes the znode of a released lock in the background. */
    private static void awaitFree(String lock) {
        await(lock + " is free").atMost(PATIENCE).until(() -> isFree(lock));
    }

    @Test
    void theKeySelectsTheLock() throws Exception {
        orders.withOrder(7, () -> {
            assertThat(isFree("/locks/north-orders:7")).isFalse();
            assertThat(orders.<String>withOrder(8, () -> "another order")).isEqualTo("another order");
            return null;
        });
        awaitFree("/locks/north-orders:7");
        FencedLease lease = orders.withRoot("X");
        assertThat(lease.isHeld()).as("after the method").isFalse();
    }

    @Test
    void withoutTheLockTheMethodDoesNotRun() throws Exception {
        orders.withOrder(7, () -> {
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(() -> others.withOrder(7, () -> {
                        throw new AssertionError("must not run");
                    }))
                    .withMessageContaining("OrderService.withOrder did not run because it could not acquire the lock"
                            + " /locks/north-orders:7")
                    // On a slow host, the client may time out looking up the holder, so accept a message that says so.
                    .withMessageMatching("(?s).*(held by .*\\(pid "
                            + ProcessHandle.current().pid() + "|the holder is unknown|did not create).*");
            return null;
        });
        assertThatExceptionOfType(IllegalArgumentException.class)
                .isThrownBy(() -> orders.withNullKey(null))
                .withMessageContaining("the key #id of @ClusterLock on OrderService.withNullKey is invalid");
    }

    @Test
    void aMethodCanCallMethodsWithTheSameLock() throws Exception {
        String result = orders.withOrder(
                1,
                () -> orders.withOrder(1, () -> {
                    long inner = CurrentLease.fencingToken();
                    return orders.withOrder(2, () -> {
                        assertThat(CurrentLease.fencingToken()).isGreaterThan(inner);
                        return "inner";
                    });
                }));
        assertThat(result).isEqualTo("inner");
        awaitFree("/locks/north-orders:1");
        assertThatExceptionOfType(IllegalStateException.class).isThrownBy(CurrentLease::get);
    }

    @Test
    void aNestedCallWithTheSameLockJoinsTheTransaction() {
        orders.addOneAnd(() -> {
            assertThat(orders.addOne()).isEqualTo(CurrentLease.fencingToken());
            assertThatExceptionOfType(IllegalStateException.class)
                    .as("another lock would be released before the commit")
                    .isThrownBy(() -> orders.withRoot("X"))
                    .withMessageContaining("is called in a transaction");
        });
        assertThat(orders.amount()).isEqualTo(2);
    }

    @Test
    void theTransactionRollsBackIfTheLockIsLost() {
        assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> orders.addOneAnd(this::loseTheLock));
        assertThat(orders.amount()).isZero();
        client = first.getBean(BatonClient.class);
        orders.addOne();
        assertThat(orders.amount()).isEqualTo(1);
    }

    private void loseTheLock() {
        FencedLease lease = CurrentLease.get();
        assertThat(server.expireSession(client.sessionId())).isTrue();
        await("the loss").pollInSameThread().atMost(PATIENCE).until(() -> !lease.isHeld());
    }

    @Test
    void aMethodWithoutATransactionReportsTheLossAtItsEnd() {
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.withOrder(3, () -> {
                    LockHandle lock = (LockHandle) CurrentLease.get();
                    assertThat(server.expireSession(client.sessionId())).isTrue();
                    return lock.lost().get(60, TimeUnit.SECONDS);
                }));
    }

    @Test
    void aTransactionOfTheCallerIsRefused() {
        TransactionTemplate transaction = new TransactionTemplate(first.getBean(PlatformTransactionManager.class));
        transaction.executeWithoutResult(status -> {
            assertThatExceptionOfType(IllegalStateException.class)
                    .isThrownBy(orders::addOne)
                    .withMessageContaining("OrderService.addOne is called in a transaction")
                    .withMessageContaining("keys = {");
            orders.addOneInANewTransaction();
        });
        assertThat(orders.amount()).isEqualTo(1);
    }

    @Test
    void aFutureKeepsTheLockUntilItCompletes() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = orders.later(() -> work);
        CompletableFuture<String> failing = new CompletableFuture<>();
        assertThat(isFree("/locks/later")).isFalse();
        work.complete("done");
        assertThat(result.join()).isEqualTo("done");
        awaitFree("/locks/later");
        CompletableFuture<String> failed = orders.stage(() -> failing).toCompletableFuture();
        assertThat(isFree("/locks/later")).isFalse();
        failing.completeExceptionally(new IllegalStateException("broken"));
        assertThatExceptionOfType(CompletionException.class)
                .isThrownBy(failed::join)
                .withCauseInstanceOf(IllegalStateException.class);
        awaitFree("/locks/later");
    }

    /**
     * An asynchronous method must acquire the lock on its own thread, or the lock would be released as soon as the
     * method has been scheduled.
     */
    @Test
    void anAsynchronousMethodAcquiresTheLockOnItsOwnThread() {
        assertThat(orders.async().join()).isPositive();
        awaitFree("/locks/async");
    }

    @Test
    void aPublisherKeepsTheLockFromTheSubscriptionToTheEnd() {
        CompletableFuture<String> work = new CompletableFuture<>();
        Mono<String> mono = orders.mono(() -> Mono.fromFuture(work));
        awaitFree("/locks/later");
        CompletableFuture<String> result = mono.toFuture();
        await("the lock").atMost(PATIENCE).until(() -> !isFree("/locks/later"));
        assertThatExceptionOfType(LockNotAcquiredException.class)
                .isThrownBy(() -> others.mono(() -> Mono.error(new AssertionError("must not run")))
                        .block(PATIENCE));
        work.complete("done");
        assertThat(result.join()).isEqualTo("done");
        awaitFree("/locks/later");
        Flux<String> flux =
                orders.flux(() -> Flux.just("a", "b").concatWith(Mono.just(String.valueOf(isFree("/locks/later")))));
        assertThat(flux.collectList().block(PATIENCE)).containsExactly("a", "b", "false");
        assertThat(flux.count().block(PATIENCE))
                .as("each subscription calls the method")
                .isEqualTo(3);
    }
}
