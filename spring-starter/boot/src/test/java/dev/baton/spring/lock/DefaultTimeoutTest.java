package dev.baton.spring.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.LockNotAcquiredException;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.job.BatonJobRegistry;
import dev.baton.testing.EmbeddedBaton;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;

/** Work that nobody would retry outlasts the lock of a crashed instance, and other callers give up sooner. */
@Timeout(180)
class DefaultTimeoutTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @EnableAsync
    @EnableScheduling
    @EnableTransactionManagement
    static class Unattended {}

    /** Records the timeout that a lock would get in each kind of method. */
    static class Kinds {
        private final BatonClient client;
        private final Map<String, Long> seconds = new ConcurrentHashMap<>();

        Kinds(BatonClient client) {
            this.client = client;
        }

        public Map<String, Long> record(String kind) {
            seconds.put(kind, DefaultTimeout.of(client).toSeconds());
            return seconds;
        }

        @Async
        public void async() {
            record("async");
        }

        @Scheduled(initialDelay = 0)
        public void scheduled() {
            record("scheduled");
        }

        @TransactionalEventListener(String.class)
        public void afterCommit() {
            record("afterCommit");
        }
    }

    @ParameterizedTest
    @CsvSource({"20, 40", "4, 10"})
    void theWaitDependsOnWhoCallsAndOnTheSession(int session, long longer) {
        ClientOptions options = ClientOptions.DEFAULT.withSessionTimeout(Duration.ofSeconds(session));
        var transactions = new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        new ApplicationContextRunner()
                .withBean(BatonClient.class, () -> BatonClient.connect("127.0.0.1:1", options))
                .withUserConfiguration(Unattended.class, Kinds.class)
                .run(context -> {
                    context.getBean(Kinds.class).async();
                    new TransactionTemplate(transactions).executeWithoutResult(status -> context.publishEvent("event"));
                    Map<String, Long> seconds = context.getBean(Kinds.class).record("request");

                    await().atMost(PATIENCE).until(() -> seconds.size() == 4);
                    assertThat(seconds)
                            .isEqualTo(Map.of(
                                    "request", 10L, "async", longer, "scheduled", longer, "afterCommit", longer));
                });
    }

    @EnableAsync
    static class Asynchronous {}

    static class Billing {
        private final LockTemplate locks;
        private final Set<String> done = ConcurrentHashMap.newKeySet();

        Billing(LockTemplate locks) {
            this.locks = locks;
        }

        @ClusterScheduled(name = "annotated", cron = "0 3 29 2 *")
        @ClusterLock(name = "ledger")
        public void annotated() {
            done.add("annotated");
        }

        @ClusterScheduled(name = "inCode", cron = "0 3 29 2 *")
        public void inCode() {
            locks.run("ledger", () -> done.add("inCode"));
        }

        @Async
        @ClusterLock(name = "ledger")
        public void async() {
            done.add("async");
        }

        @ClusterLock(name = "ledger")
        public void request() {}

        public Set<String> done() {
            return done;
        }
    }

    @Test
    @Tag("extended")
    void jobsAndAsynchronousCallsStillWaitWhenALaterRequestHasGivenUp() {
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            new ApplicationContextRunner()
                    .withConfiguration(AutoConfigurations.of(
                            BatonAutoConfiguration.class,
                            BatonLockAutoConfiguration.class,
                            BatonJobAutoConfiguration.class))
                    .withPropertyValues("baton.connect-string=" + server.connectString(), "baton.scope=billing")
                    .withUserConfiguration(Asynchronous.class, Billing.class)
                    .run(context -> {
                        Billing billing = context.getBean(Billing.class);
                        Mutex ledger = Mutex.on(context.getBean(BatonClient.class), "/locks/ledger");
                        LockHandle other = ledger.acquire(PATIENCE);
                        for (String job : List.of("annotated", "inCode")) {
                            await().atMost(PATIENCE)
                                    .ignoreExceptions()
                                    .untilAsserted(() -> context.getBean(BatonJobRegistry.class)
                                            .get(job)
                                            .runNow());
                        }
                        billing.async();
                        await().atMost(PATIENCE)
                                .until(() -> ledger.participants().size() == 4);

                        assertThatThrownBy(billing::request).isInstanceOf(LockNotAcquiredException.class);
                        other.release();

                        await().atMost(PATIENCE).until(() -> billing.done().size() == 3);
                    });
        }
    }
}
