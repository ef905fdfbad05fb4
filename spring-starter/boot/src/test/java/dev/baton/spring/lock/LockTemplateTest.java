package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.CurrentLease;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.testing.EmbeddedBaton;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Mono;

/** Checks locks in code. Their transactions are in {@code TransactionStateTest} and {@code FenceSuite}. */
@Timeout(180)
class LockTemplateTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static EmbeddedBaton server;
    private static ConfigurableApplicationContext context;
    private static LockTemplate locks;
    private static Orders orders;

    static class Orders {
        @ClusterLock(name = "orders", key = "#key", timeout = "60s")
        public void one(Object key, Runnable work) {
            work.run();
        }

        @ClusterLock(name = "orders", key = "{#a, #b}", timeout = "60s")
        public void list(int a, int b, Runnable work) {
            work.run();
        }

        @ClusterLock(name = "orders", timeout = "60s")
        public void all(Runnable work) {
            work.run();
        }

        @ClusterLock(name = "orders", key = "#a + ':' + #b", timeout = "60s")
        public void pair(long a, long b, Runnable work) {
            work.run();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({BatonAutoConfiguration.class, BatonLockAutoConfiguration.class})
    @Import(Orders.class)
    static class Shop {}

    @BeforeAll
    static void start() {
        server = EmbeddedBaton.start();
        context = start(server.connectString(), "baton.lock.root=/shop/locks");
        locks = context.getBean(LockTemplate.class);
        orders = context.getBean(Orders.class);
    }

    private static ConfigurableApplicationContext start(String servers, String... properties) {
        return new SpringApplicationBuilder(Shop.class)
                .web(WebApplicationType.NONE)
                .properties(properties)
                .run("--baton.connect-string=" + servers);
    }

    @AfterAll
    static void stop() {
        context.close();
        server.close();
    }

    private static <T> T onAnotherThread(Supplier<T> work) {
        return CompletableFuture.supplyAsync(work, task -> new Thread(task).start())
                .join();
    }

    private static boolean isFree(String name, Object key) {
        return onAnotherThread(() -> locks.tryRun(name, key, () -> {}));
    }

    private static LockHandle holdElsewhere(String lock) throws InterruptedException {
        return Mutex.on(context.getBean(BatonClient.class), "/shop/locks/" + lock)
                .acquire(PATIENCE);
    }

    private record Order(long customerId) {}

    private record Receipt(long fencingToken) {}

    @Test
    void theExamplesOfTheGuideRunUnderTheirLocks() {
        Order order = new Order(7);
        long from = 1;
        long to = 2;
        var payments = new Object() {
            Receipt settle(Order paid) {
                assertThat(isFree("orders", paid.customerId())).isFalse();
                return new Receipt(CurrentLease.fencingToken());
            }

            void transfer(long one, long other) {
                assertThat(List.of(one, other)).noneMatch(account -> isFree("accounts", account));
            }
        };
        Runnable catalog = CurrentLease::get;
        // tag::page[]
        Receipt receipt = locks.call("orders", order.customerId(), () -> payments.settle(order));

        boolean ran = locks.tryRun("reindex", catalog::run); // does not wait; false if this lock is busy

        locks.withTimeout(Duration.ofSeconds(30))
                .run("accounts", LockTemplate.keys(from, to), () -> payments.transfer(from, to));
        // end::page[]
        assertThat(receipt.fencingToken()).isPositive();
        assertThat(ran).isTrue();
    }

    @Test
    void theAnnotationHasTheSameLocks() {
        orders.one(7L, () -> {
            assertThat(isFree("orders", 7)).isFalse();
            assertThat(isFree("orders", 8)).isTrue();
            assertThat(isFree("orders", LockTemplate.keys(6, List.of(7, 8)))).isFalse();
            assertThat(isFree("orders", 6)).as("released with the busy call").isTrue();
        });
        orders.one("a/b c", () -> assertThat(isFree("orders", "a/b c")).isFalse());
        orders.pair(1, 2, () -> assertThat(isFree("orders", 1 + ":" + 2)).isFalse());
        orders.list(
                1,
                2,
                () -> assertThat(isFree("orders", LockTemplate.keys(Set.of(List.of(1, 2)))))
                        .isFalse());
        orders.all(() -> assertThat(onAnotherThread(() -> locks.tryRun("orders", () -> {})))
                .isFalse());
        assertThat(isFree("orders", 7)).isTrue();
    }

    @Test
    void nestedCallsShareTheLock() {
        locks.run("orders", LockTemplate.keys(new long[] {1, 2}), () -> {
            long token = locks.call("orders", 2, CurrentLease::fencingToken);
            orders.one(2, () -> {
                assertThat(CurrentLease.fencingToken()).isEqualTo(token);
                assertThat(locks.tryRun("orders", 2, () -> {})).isTrue();
            });
            assertThat(isFree("orders", 1)).isFalse();
            assertThat(isFree("orders", 2)).isFalse();
        });
    }

    @Test
    void whateverATaskThrowsReachesTheCallerAndReleasesTheLock() {
        IOException checked = new IOException("thrown by the test");
        try {
            locks.callChecked("throws", 1, () -> {
                throw checked;
            });
            fail();
        } catch (IOException e) {
            assertThat(e).isSameAs(checked);
        }
        Error error = new LinkageError("thrown by the test");
        assertThatThrownBy(() -> locks.tryRun("throws", 1, () -> {
                    throw error;
                }))
                .isSameAs(error);
        assertThat(isFree("throws", 1)).isTrue();
    }

    @Test
    void busyIsAResultOnlyForTheOwnLockOfTryRun() throws Exception {
        LockTemplate briefly = locks.withTimeout(Duration.ofMillis(20));
        try (LockHandle held = holdElsewhere("busy")) {
            assertThat(locks.tryRun("busy", () -> fail())).isFalse();
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(() -> briefly.run("busy", () -> fail()))
                    .withMessageContaining("/shop/locks/busy");
            assertThatExceptionOfType(LockNotAcquiredException.class)
                    .isThrownBy(() -> locks.tryRun(
                            "free", () -> locks.withTimeout(Duration.ZERO).run("busy", () -> fail())))
                    .matches(LockNotAcquiredException::isBusy);
        }
    }

    @Test
    void tryRunWaitsOnlyWithATimeout() throws Exception {
        FutureTask<Boolean> patient =
                new FutureTask<>(() -> locks.withTimeout(PATIENCE).tryRun("wait", () -> {}));
        BatonClient client = context.getBean(BatonClient.class);
        try (LockHandle held = holdElsewhere("wait")) {
            new Thread(patient).start();
            await().atMost(PATIENCE)
                    .until(() -> client.getChildren("/shop/locks/wait").names().size() == 2);
        }
        assertThat(patient.get()).isTrue();
    }

    @Test
    void unavailableServersAreNeverBusy() {
        try (ConfigurableApplicationContext cutOff =
                start("127.0.0.1:1", "baton.startup=background", "baton.operation-timeout=100ms")) {
            LockTemplate template = cutOff.getBean(LockTemplate.class);
            for (LockTemplate each : List.of(template, template.withTimeout(Duration.ofMillis(50)))) {
                assertThatExceptionOfType(LockNotAcquiredException.class)
                        .isThrownBy(() -> each.tryRun("orders", () -> fail()))
                        .matches(e -> !e.isBusy());
            }
        }
    }

    @Test
    void aLostLockFailsTheCall() {
        BatonClient client = context.getBean(BatonClient.class);
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> locks.tryRun("lost", () -> {
                    server.expireSession(client.sessionId());
                    ((LockHandle) CurrentLease.get()).lost().join();
                }));
        locks.withTimeout(PATIENCE).run("lost", () -> {});
    }

    @Test
    void aFutureKeepsTheLockEvenIfTheCallerCancels() {
        CompletableFuture<String> work = new CompletableFuture<>();
        CompletableFuture<String> result = locks.call("future", 1, () -> work);
        result.cancel(true);
        assertThat(isFree("future", 1)).isFalse();
        work.complete("done");
        assertThat(isFree("future", 1)).isTrue();
    }

    @Test
    void aLibrarysOwnFutureKeepsItsType() {
        class Reply extends CompletableFuture<String> {}
        Reply reply = locks.call("future", 2, Reply::new);
        assertThat(isFree("future", 2)).isFalse();
        reply.complete("done");
        assertThat(isFree("future", 2)).isTrue();
    }

    @Test
    void otherDeferredResultsAreRefused() {
        for (Object lazy : List.of(Mono.just(1), Stream.of(1), new FutureTask<>(() -> 1))) {
            assertThatIllegalStateException()
                    .isThrownBy(() -> locks.call("lazy", 1, () -> lazy))
                    .withMessageContainingAll("the lock lazy", "CompletableFuture");
            assertThatIllegalStateException()
                    .isThrownBy(() -> LockTemplate.withoutLocks().call("lazy", () -> lazy));
        }
        assertThat(isFree("lazy", 1)).isTrue();
    }

    @Test
    void aNameOrAKeyThatCallersCouldDisagreeOnIsRefusedAlsoByTheStub() {
        for (LockTemplate each : List.of(locks, LockTemplate.withoutLocks())) {
            for (Object key : Arrays.asList(null, new Object(), 1.5, List.of(1, 2), new long[] {1, 2})) {
                assertThatIllegalArgumentException().isThrownBy(() -> each.run("orders", key, () -> fail()));
            }
            for (String name : List.of(" ", "${region}-orders")) {
                assertThatIllegalArgumentException().isThrownBy(() -> each.run(name, () -> fail()));
            }
            assertThat(each.call("orders", 1, () -> "result")).isEqualTo("result");
            assertThat(each.tryRun("orders", LockTemplate.keys(List.of()), () -> {}))
                    .isTrue();
        }
    }
}
