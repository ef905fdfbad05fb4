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
import dev.baton.spring.intercept.GuardedCall;
import dev.baton.spring.job.BatonJobAutoConfiguration;
import dev.baton.spring.job.BatonJobRegistry;
import dev.baton.testing.EmbeddedBaton;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.event.TransactionalEventListener;

/** Work that nobody would retry outlasts the lock of a crashed instance, and other callers give up sooner. */
@Timeout(180)
class DefaultTimeoutTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    static class Kinds {
        public void request() {}

        @Async
        public void async() {}

        @Scheduled(cron = "@daily")
        public void scheduled() {}

        @TransactionalEventListener(String.class)
        public void afterCommit() {}
    }

    @ParameterizedTest
    @CsvSource({"request, 20, 10", "async, 20, 40", "scheduled, 30, 60", "afterCommit, 20, 40", "async, 4, 10"})
    void theWaitDependsOnTheMethodAndTheSession(String method, int session, int seconds) throws NoSuchMethodException {
        GuardedCall call = new GuardedCall(Kinds.class.getMethod(method), Kinds.class, new Object[0], none -> null);
        ClientOptions options = ClientOptions.DEFAULT.withSessionTimeout(Duration.ofSeconds(session));
        try (BatonClient client = BatonClient.connect("127.0.0.1:1", options)) {
            assertThat(new DefaultTimeout().of(call, client)).hasSeconds(seconds);
        }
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
