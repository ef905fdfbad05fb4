package dev.baton.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.client.cache.TreeCache;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.recipes.atomic.DistributedCounter;
import dev.baton.recipes.atomic.IdAllocator;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** A call that times out fails with the documented exception. The server in this test never replies. */
class TimeLimitsTest {
    private static final Duration BRIEF = Duration.ofMillis(50);
    private static final String PATH = "/recipe";

    /**
     * The maximum number of attempts. If the client's threads stall, a call can time out with an unknown outcome, but
     * not every time.
     */
    private static final int ATTEMPTS_MAX = 5;

    private SilentServer silent;
    private BatonClient client;

    @BeforeEach
    void connect() throws IOException {
        silent = new SilentServer();
        client = silent.client();
    }

    @AfterEach
    void close() throws IOException {
        silent.close();
    }

    private interface Call extends Function<BatonClient, CompletableFuture<?>> {}

    private static Arguments of(String name, Class<? extends BatonException> promised, Call call) {
        return Arguments.of(name, promised, call);
    }

    static List<Arguments> calls() {
        ConfigUpdate change = ConfigUpdate.of(Map.of("key", "value"), "ann", "a test");
        ServiceInstance database =
                ServiceInstance.of("database", "main", "h", 1).withType(ServiceType.PERMANENT);
        return List.of(
                of(
                        "free mutex",
                        LockTimeoutException.class,
                        c -> Mutex.on(c, PATH).tryAcquireAsync(Duration.ZERO)),
                of("mutex", LockTimeoutException.class, c -> Mutex.on(c, PATH).acquireAsync(BRIEF)),
                of(
                        "reader",
                        LockTimeoutException.class,
                        c -> DistributedReadWriteLock.on(c, PATH).readLock().acquireAsync(BRIEF)),
                of(
                        "writer",
                        LockTimeoutException.class,
                        c -> DistributedReadWriteLock.on(c, PATH).writeLock().acquireAsync(BRIEF)),
                of(
                        "several locks",
                        LockTimeoutException.class,
                        c -> MultiLock.of(List.of(Mutex.on(c, PATH))).acquireAsync(BRIEF)),
                of(
                        "cohort",
                        LockTimeoutException.class,
                        c -> CohortLock.of(Mutex.on(c, PATH), 1).acquireAsync(BRIEF)),
                of(
                        "semaphore",
                        LockTimeoutException.class,
                        c -> DistributedSemaphore.on(c, PATH, 1).acquireAsync(BRIEF)),
                of(
                        "shared limit",
                        LockTimeoutException.class,
                        c -> DistributedSemaphore.on(c, PATH, "/n", 1).acquireAsync(BRIEF)),
                of(
                        "double barrier",
                        DeadlineExceededException.class,
                        c -> DistributedDoubleBarrier.on(c, PATH, 2).enterAsync(BRIEF)),
                of(
                        "simple queue",
                        DeadlineExceededException.class,
                        c -> SimpleQueue.on(c, PATH, DataCodec.bytes()).takeAsync(BRIEF)),
                of(
                        "work queue",
                        DeadlineExceededException.class,
                        c -> WorkQueue.on(c, PATH, DataCodec.bytes()).takeAsync(BRIEF)),
                of(
                        "setting a barrier",
                        DeadlineExceededException.class,
                        c -> DistributedBarrier.on(c, PATH).setBarrierAsync()),
                of(
                        "removing a barrier",
                        DeadlineExceededException.class,
                        c -> DistributedBarrier.on(c, PATH).removeBarrierAsync()),
                of(
                        "counting down",
                        DeadlineExceededException.class,
                        c -> DistributedCountDownLatch.on(c, PATH).countDownAsync(1)),
                of(
                        "counter",
                        DeadlineExceededException.class,
                        c -> DistributedCounter.on(c, PATH).addAndGetAsync(1)),
                of(
                        "value",
                        DeadlineExceededException.class,
                        c -> NodeValue.on(c, PATH, DataCodec.utf8()).setAsync("")),
                of(
                        "ids",
                        DeadlineExceededException.class,
                        c -> IdAllocator.on(c, PATH).nextAsync()),
                of(
                        "putting an instance",
                        DeadlineExceededException.class,
                        c -> ServiceDiscovery.on(c, PATH).putAsync(database)),
                of(
                        "removing an instance",
                        DeadlineExceededException.class,
                        c -> ServiceDiscovery.on(c, PATH).removeAsync("database", "main")),
                of(
                        "publishing",
                        DeadlineExceededException.class,
                        c -> ConfigStore.on(c, PATH).publishAsync(change)),
                of(
                        "publishing again",
                        DeadlineExceededException.class,
                        c -> ConfigStore.on(c, PATH).rollbackAsync(1, "ann", "x")));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("calls")
    void aCallEndsInTimeWithItsDocumentedException(String name, Class<? extends BatonException> promised, Call call) {
        Throwable error = causeOf(call);
        for (int attempt = 1; attempt < ATTEMPTS_MAX && !promised.isInstance(error); attempt++) {
            error = causeOf(call);
        }
        assertThat(error).isInstanceOf(promised);
    }

    @Test
    void aWaitForAConditionEndsWithoutAnException() throws InterruptedException {
        assertThat(DistributedBarrier.on(client, PATH).await(BRIEF)).isFalse();
        assertThat(DistributedCountDownLatch.on(client, PATH, 1).await(BRIEF)).isFalse();
        assertThat(ConfigStore.on(client, PATH).awaitApplied(1, 1, BRIEF).isApplied(1))
                .isFalse();
        try (LeaderLatch latch = LeaderLatch.on(client, PATH).start();
                TreeCache cache = TreeCache.on(client, PATH).start()) {
            assertThat(latch.await(BRIEF)).isFalse();
            assertThat(cache.awaitReady(BRIEF)).isFalse();
        }
    }

    private Throwable causeOf(Call call) {
        return catchThrowable(() -> call.apply(client.withTimeout(BRIEF)).get(60, TimeUnit.SECONDS))
                .getCause();
    }
}
