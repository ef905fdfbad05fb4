package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.recipes.queue.WorkItem;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.spring.TestServer;
import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.annotation.QueueListener;
import dev.baton.spring.autoconfigure.BatonAutoConfiguration;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.LockTemplate;
import dev.baton.testing.EmbeddedBaton;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationHandler;
import io.micrometer.observation.ObservationRegistry;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.annotation.Transactional;

/** Checks listeners that need a lock. Each has one attempt, so an attempt that counts makes a dead letter. */
@Timeout(180)
class ListenerLockTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static EmbeddedBaton server;

    private final String name = UUID.randomUUID().toString();
    private final Calls calls = new Calls();

    /** How each delivery has ended, according to its observation. */
    private final List<String> deliveries = new CopyOnWriteArrayList<>();

    private final List<String> lockFailures = new CopyOnWriteArrayList<>();

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    BatonAutoConfiguration.class, BatonLockAutoConfiguration.class, BatonQueueAutoConfiguration.class))
            .withPropertyValues("baton.connect-string=" + server.connectString(), "test.name=" + name)
            .withBean(Calls.class, () -> calls)
            .withBean(ObservationRegistry.class, this::observations);

    @BeforeAll
    static void start() {
        server = EmbeddedBaton.start();
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    static class Calls {
        final List<String> all = new CopyOnWriteArrayList<>();
    }

    static class Listener {
        @Autowired
        Calls calls;

        @Autowired
        ApplicationContext context;
    }

    /** Gives the listener a bridge method. */
    interface Generic<T> {
        void receive(T key, WorkItem<T> item);
    }

    static class OneKey extends Listener implements Generic<String> {
        @Override
        @QueueListener(value = "${test.name}", maxAttempts = "1", backoff = "1h")
        @ClusterLock(name = "${test.name}", key = "#p0", timeout = "${test.timeout:0s}")
        public void receive(String key, WorkItem<String> item) {
            calls.all.add(key + " " + item.attempt());
        }
    }

    static class SeveralKeys extends Listener {
        @QueueListener(value = "${test.name}", maxAttempts = "1")
        @ClusterLock(
                name = "${test.name}",
                keys = {"'available'", "#p0"},
                timeout = "20ms")
        @Transactional
        public CompletableFuture<Void> receive(String key, WorkItem<String> item) {
            calls.all.add(key + " " + item.attempt());
            return CompletableFuture.completedFuture(null);
        }
    }

    public interface Receiver {
        void receive(String key, WorkItem<String> item);
    }

    static class BehindInterface extends Listener implements Receiver {
        @Override
        @QueueListener(value = "${test.name}", maxAttempts = "1")
        @ClusterLock(name = "${test.name}", key = "#p0", timeout = "0s")
        public void receive(String key, WorkItem<String> item) {
            calls.all.add(key + " " + item.attempt());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {OneKey.class, SeveralKeys.class, BehindInterface.class})
    void anItemWaitsForTheListenersLockWithoutUsingAnAttempt(Class<?> listener) {
        runner.withUserConfiguration(QueueListenerTest.WithTransactions.class)
                .withBean(QueueListenerTest.Transactions.class)
                .withPropertyValues("spring.aop.proxy-target-class=" + (listener != BehindInterface.class))
                .withBean(listener)
                .run(context -> {
                    whileHolding(context, List.of("busy"), () -> {
                        put(context, "busy");
                        until(() -> !deliveries.isEmpty());
                        assertThat(calls.all).isEmpty();
                        assertThat(deliveries).containsOnly("not started");
                    });

                    until(() -> queue(context).size() == 0);
                    assertThat(calls.all).containsExactly("busy 1");
                    assertThat(queue(context).deadLetters()).isEmpty();
                    assertThat(deliveries).endsWith("started");
                });
    }

    @Test
    void aLockThatAnAclForbidsIsAFailedAttempt() {
        runner.withPropertyValues("baton.lock.root=/" + name)
                .withBean(OneKey.class)
                .run(context -> {
                    BatonClient client = context.getBean(BatonClient.class);
                    client.create("/" + name, new byte[0]);
                    client.setAcl("/" + name, List.of(new Acl(Perms.READ, AclId.ANYONE)));

                    put(context, "refused");

                    assertDeadLetter(context, "NoAuth");
                });
    }

    @Test
    void aKeyThatIsTooLongIsAFailedAttempt() {
        runner.withBean(OneKey.class).run(context -> {
            put(context, "\u00fc".repeat(300_000));

            assertDeadLetter(context, "the limit is 10000");
        });
    }

    private void assertDeadLetter(ApplicationContext context, String cause) {
        until(() -> !queue(context).deadLetters().isEmpty());
        assertThat(queue(context).deadLetters().get(0).lastError()).contains(cause);
        assertThat(calls.all).isEmpty();
    }

    @Test
    @Tag("extended")
    void anOutageDuringTheWaitCostsNoAttempt(@TempDir Path dir) {
        try (TestServer restartable = TestServer.start(dir)) {
            runner.withPropertyValues(
                            "baton.connect-string=" + restartable.connectString(),
                            "baton.session-timeout=40s",
                            "test.timeout=2s")
                    .withBean(OneKey.class)
                    .run(context -> {
                        whileHolding(context, List.of("busy"), () -> {
                            put(context, "busy");
                            until(() -> queue(context).status().claimed() == 1);
                            restartable.stop();
                            until(() -> !deliveries.isEmpty());
                            restartable.restart();
                        });

                        until(() -> !calls.all.isEmpty());
                        assertThat(calls.all).containsExactly("busy 1");
                    });
        }
    }

    static class Locked {
        @ClusterLock(name = "${test.name}", key = "#p0", timeout = "0s")
        public void run(String key) {}
    }

    static class CallsAnotherBean extends Listener {
        @QueueListener(value = "${test.name}", maxAttempts = "1")
        public void receive(String key) {
            context.getBean(Locked.class).run("busy");
        }
    }

    static class UsesTheTemplate extends Listener {
        @QueueListener(value = "${test.name}", maxAttempts = "1")
        @ClusterLock(name = "${test.name}", key = "#p0")
        public void receive(String key) {
            String name = context.getEnvironment().getRequiredProperty("test.name");
            context.getBean(LockTemplate.class).withTimeout(Duration.ZERO).run(name, "busy", () -> {});
        }
    }

    /** The outer call has no keys, so the inner one is the first to acquire a lock. */
    static class CallsItself extends Listener {
        @QueueListener(value = "${test.name}", maxAttempts = "1")
        @ClusterLock(name = "${test.name}", keys = "#p0 == 'busy' ? {#p0} : {}", timeout = "0s")
        public void receive(String key) {
            context.getBean(CallsItself.class).receive("busy");
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {CallsAnotherBean.class, UsesTheTemplate.class, CallsItself.class})
    void aBusyLockInsideTheMethodIsAFailedAttempt(Class<?> listener) {
        runner.withBean(Locked.class)
                .withBean(listener)
                .run(context -> whileHolding(context, List.of("busy"), () -> {
                    put(context, "free");

                    until(() -> queue(context).size() == 0 && !deliveries.isEmpty());
                    assertThat(queue(context).deadLetters())
                            .singleElement()
                            .satisfies(letter -> assertThat(letter.lastError()).contains("LockNotAcquiredException"));
                    assertThat(deliveries).containsExactly("failed");
                }));
    }

    /** With the default timeout of ten seconds for each busy item, the free one would wait far longer than the limit. */
    @ParameterizedTest
    @ValueSource(strings = {"0s", "500ms", "10s"})
    @Tag("extended")
    void aFreeItemOvertakesTwentyBusyOnes(String timeout) {
        List<String> busy = IntStream.range(0, 20).mapToObj(i -> "busy" + i).toList();
        runner.withPropertyValues("test.timeout=" + timeout)
                .withBean(OneKey.class)
                .run(context -> {
                    whileHolding(context, busy, () -> {
                        busy.forEach(key -> put(context, key));
                        for (int i = 0; i < 10; i++) {
                            String free = "free" + i;
                            put(context, free);
                            until(() -> calls.all.contains(free + " 1"));
                        }
                        assertThat(calls.all).hasSize(10);
                    });

                    until(() -> queue(context).size() == 0);
                    assertThat(calls.all).hasSize(30).doesNotHaveDuplicates().allMatch(call -> call.endsWith(" 1"));
                });
    }

    /** A lock that always has other waiters goes only to a call that stays in line. */
    @Test
    @Tag("extended")
    void afterItsBriefWaitsAListenerWaitsInLineAgain() {
        runner.withPropertyValues("test.timeout=500ms")
                .withBean(OneKey.class)
                .run(context -> whileHolding(context, List.of("busy"), () -> {
                    put(context, "busy");

                    until(() -> lockFailures.stream()
                            .dropWhile(text -> !text.contains("within 50ms"))
                            .anyMatch(text -> text.contains("within 500ms")));
                    assertThat(lockFailures.get(0)).contains("within 500ms");
                }));
    }

    private void whileHolding(ApplicationContext context, List<String> keys, Runnable task) {
        context.getBean(LockTemplate.class).run(name, LockTemplate.keys(keys.toArray()), task);
    }

    private void put(ApplicationContext context, String key) {
        context.getBean(QueueTemplate.class).put(name, key);
    }

    private WorkQueue<byte[]> queue(ApplicationContext context) {
        return context.getBean(QueueTemplate.class).queue(name);
    }

    private static void until(Callable<Boolean> condition) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(10)).until(condition);
    }

    private ObservationRegistry observations() {
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ObservationHandler<>() {
            @Override
            public boolean supportsContext(Observation.Context context) {
                return true;
            }

            @Override
            public void onStop(Observation.Context context) {
                if (context.getName().equals("baton.lock.acquire") && context.getError() != null) {
                    lockFailures.add(context.getError().getMessage());
                } else if (context.getName().equals("baton.queue.process")) {
                    deliveries.add(context.getError() != null ? "failed" : started(context));
                }
            }

            private String started(Observation.Context context) {
                return context.getLowCardinalityKeyValue("started").getValue().equals("true")
                        ? "started"
                        : "not started";
            }
        });
        return registry;
    }
}
