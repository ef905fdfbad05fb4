package dev.baton.spring.shedlock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.spring.TestServer;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Checks the lock provider with ShedLock's own types. */
@Timeout(180)
class BatonLockProviderTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static LockConfiguration task(String name, Duration atMost, Duration atLeast) {
        return new LockConfiguration(Instant.now(), name, atMost, atLeast);
    }

    @Test
    void oneInstanceAtATimeHoldsTheLock(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient here = BatonClient.connect(server.connectString());
                BatonClient there = BatonClient.connect(server.connectString())) {
            LockProvider first = new BatonLockProvider(here, "/shedlock");
            LockProvider second = new BatonLockProvider(there, "/shedlock");
            SimpleLock lock = first.lock(task("a", PATIENCE, Duration.ZERO)).orElseThrow();
            assertThat(second.lock(task("a", PATIENCE, Duration.ZERO))).isEmpty();
            lock.unlock();
            SimpleLock next = await("the release")
                    .atMost(PATIENCE)
                    .until(() -> second.lock(task("a", PATIENCE, Duration.ZERO)), Optional::isPresent)
                    .orElseThrow();
            next.unlock();

            // The task is short, but other instances must not run it for a while.
            Instant begun = Instant.now();
            Duration atLeast = Duration.ofMillis(700);
            first.lock(task("short", PATIENCE, atLeast)).orElseThrow().unlock();
            await("the end of lockAtLeastFor")
                    .atMost(PATIENCE)
                    .until(() -> second.lock(task("short", PATIENCE, Duration.ZERO)), Optional::isPresent)
                    .orElseThrow()
                    .unlock();
            assertThat(Duration.between(begun, Instant.now())).isGreaterThanOrEqualTo(atLeast);

            assertThat(first.lock(task("endless", Duration.ofMillis(300), Duration.ZERO)))
                    .isPresent();
            await("the end of lockAtMostFor")
                    .atMost(PATIENCE)
                    .until(() -> second.lock(task("endless", PATIENCE, Duration.ZERO)), Optional::isPresent)
                    .orElseThrow()
                    .unlock();
        }
    }

    @Test
    void aTaskInATransactionRunsAndKeepsItsLockUntilTheCommit(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient there = BatonClient.connect(server.connectString())) {
            LockProvider second = new BatonLockProvider(there, "/shedlock");
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(BatonAutoConfiguration.class, BatonLockAutoConfiguration.class))
                    .withPropertyValues("baton.connect-string=" + server.connectString())
                    .withBean(PseudoTransactionManager.class)
                    .run(context -> {
                        BatonClient here = context.getBean(BatonClient.class);
                        LockProvider first = new BatonLockProvider(here, "/shedlock");
                        LockConfiguration task = task("a", Duration.ofDays(1), Duration.ZERO);

                        new TransactionTemplate(context.getBean(PseudoTransactionManager.class))
                                .executeWithoutResult(status -> {
                                    first.lock(task).orElseThrow().unlock();
                                    first.lock(task).orElseThrow().unlock();
                                    here.sync("/"); // a release would have reached the server by now
                                    assertThat(CompletableFuture.supplyAsync(
                                                            () -> second.lock(task), run -> new Thread(run).start())
                                                    .join())
                                            .isEmpty();
                                });

                        await("the release")
                                .atMost(PATIENCE)
                                .until(() -> second.lock(task), Optional::isPresent)
                                .orElseThrow()
                                .unlock();
                    });
        }
    }

    @Test
    void aRunningTaskKeepsItsLockWhenTheClientCloses(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient there = BatonClient.connect(server.connectString())) {
            ClientOptions options = ClientOptions.of(server.connectString()).withCloseTimeout(Duration.ofMillis(100));
            try (BatonClient here = BatonClient.connect(options)) {
                assertThat(new BatonLockProvider(here, "/shedlock").lock(task("a", PATIENCE, Duration.ZERO)))
                        .isPresent();
            }
            assertThat(new BatonLockProvider(there, "/shedlock").lock(task("a", PATIENCE, Duration.ZERO)))
                    .isEmpty();
        }
    }

    @Test
    void theMinimumOutlivesTheSession(@TempDir Path dir) {
        Duration atLeast = Duration.ofSeconds(1);
        try (TestServer server = TestServer.start(dir);
                BatonClient there = BatonClient.connect(server.connectString())) {
            LockProvider second = new BatonLockProvider(there, "/shedlock");
            Instant begun;
            try (BatonClient here = BatonClient.connect(server.connectString())) {
                LockProvider first = new BatonLockProvider(here, "/shedlock");
                first.lock(task("daily", Duration.ofDays(1), Duration.ofDays(1)))
                        .orElseThrow()
                        .unlock();
                begun = Instant.now();
                first.lock(task("deploy", Duration.ofDays(1), atLeast))
                        .orElseThrow()
                        .unlock();
            }
            await("the end of lockAtLeastFor")
                    .atMost(PATIENCE)
                    .until(() -> second.lock(task("deploy", PATIENCE, Duration.ZERO)), Optional::isPresent)
                    .orElseThrow()
                    .unlock();
            assertThat(Duration.between(begun, Instant.now())).isGreaterThanOrEqualTo(atLeast);
            // The session is gone by now, so only the minimum hold time can prevent this run.
            assertThat(second.lock(task("daily", PATIENCE, Duration.ZERO))).isEmpty();
        }
    }

    @Test
    void anExtendedLockOutlivesItsFirstLimit(@TempDir Path dir) {
        try (TestServer server = TestServer.start(dir);
                BatonClient here = BatonClient.connect(server.connectString());
                BatonClient there = BatonClient.connect(server.connectString())) {
            LockProvider first = new BatonLockProvider(here, "/shedlock");
            LockProvider second = new BatonLockProvider(there, "/shedlock");
            Duration limit = Duration.ofSeconds(2);
            AtomicReference<Instant> begun = new AtomicReference<>();
            AtomicReference<SimpleLock> lock = new AtomicReference<>();
            SimpleLock extended = await("an extension before the first limit")
                    .atMost(PATIENCE)
                    .until(
                            () -> {
                                begun.set(Instant.now());
                                lock.set(first.lock(task("long", limit, Duration.ZERO))
                                        .orElseThrow());
                                return lock.get().extend(limit.multipliedBy(2), Duration.ZERO);
                            },
                            Optional::isPresent)
                    .orElseThrow();
            assertThat(lock.get().extend(limit, Duration.ZERO))
                    .as("a lock that was replaced")
                    .isEmpty();

            await("the end of the extended limit")
                    .atMost(PATIENCE)
                    .until(() -> second.lock(task("long", PATIENCE, Duration.ZERO)), Optional::isPresent)
                    .orElseThrow()
                    .unlock();

            assertThat(Duration.between(begun.get(), Instant.now())).isGreaterThanOrEqualTo(limit.multipliedBy(2));
            assertThat(extended.extend(limit, Duration.ZERO))
                    .as("a released lock")
                    .isEmpty();
        }
    }
}
