package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a blocking callback delays only other callbacks. */
@Timeout(60)
class BlockedCallbackTest {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    private final CountDownLatch blocked = new CountDownLatch(1);
    private final CountDownLatch release = new CountDownLatch(1);
    private final CompletableFuture<Void> asked = new CompletableFuture<>();

    @AfterEach
    void release() {
        release.countDown();
    }

    private static BatonClient connect(FakeServer server) {
        return BatonClient.connect(ClientOptions.of(server.address())
                .withOperationTimeout(SECONDS_30)
                .withCloseTimeout(Duration.ofMillis(100)));
    }

    private void block() {
        blocked.countDown();
        try {
            release.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void blockingCallsReturnAtOnce() throws InterruptedException {
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = connect(server)) {
            client.addConnectionStateListener(state -> block());
            blocked.await();
            long start = System.nanoTime();
            assertThat(client.getData("/x").data()).hasSize(3);
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(SECONDS_30.dividedBy(2));
            release.countDown();
        }
    }

    @Test
    void aListenerWithAnExecutorDelaysNoOtherCallbackAndKeepsItsOrder() throws InterruptedException {
        ExecutorService pool = Executors.newCachedThreadPool();
        List<ConnectionState> states = new CopyOnWriteArrayList<>();
        List<ConnectionState> afterRemoval = new CopyOnWriteArrayList<>();
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved)) {
            BatonClient client = connect(server);
            client.getData("/x");
            client.addConnectionStateListener(
                    change -> {
                        if (change.isInitial()) {
                            block();
                        }
                        states.add(change.state());
                    },
                    pool);
            Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
            ListenerRegistration removed =
                    client.addConnectionStateListener(change -> afterRemoval.add(change.state()), tasks::add);
            blocked.await();
            client.closeAsync().join();

            await().atMost(SECONDS_30).until(() -> !tasks.isEmpty());
            removed.close();
            tasks.remove().run();
            release.countDown();

            await().atMost(SECONDS_30).until(() -> states.contains(ConnectionState.CLOSED));
            assertThat(states).containsExactly(ConnectionState.CONNECTED, ConnectionState.CLOSED);
            assertThat(afterRemoval).isEmpty();
        } finally {
            pool.shutdown();
        }
    }

    @Test
    void aBlockedCallbackDelaysNoListenerWithAnExecutor() throws InterruptedException {
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved)) {
            BatonClient client = connect(server);
            client.addConnectionStateListener(state -> block());
            blocked.await();
            client.addConnectionStateListener(
                    change -> {
                        if (change.state() == ConnectionState.CLOSED) {
                            asked.complete(null);
                        }
                    },
                    Runnable::run);

            var unused = client.closeAsync();

            asked.join();
        }
    }

    @Test
    void aListenerWhoseExecutorRejectsTasksIsStillCalled() {
        ExecutorService stopped = Executors.newCachedThreadPool();
        stopped.shutdown();
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = connect(server)) {
            client.addConnectionStateListener(change -> asked.complete(null), stopped);
            asked.join();
        }
    }

    @Test
    void aBlockingCallWithoutAReplyFailsAtItsTimeout() throws InterruptedException {
        FakeServer.Script silentLater = connection -> {
            connection.handshake();
            asked.join();
            connection.serveOne();
            connection.silence();
        };
        try (FakeServer server = new FakeServer(silentLater);
                BatonClient client = connect(server)) {
            var unused = client.existsAsync("/x").thenRun(this::block);
            asked.complete(null);
            blocked.await();
            BatonClient hasty = client.withTimeout(Duration.ofMillis(200));
            assertThatThrownBy(() -> hasty.getData("/x")).isInstanceOf(DeadlineExceededException.class);
            release.countDown();
        }
    }

    /**
     * Results that are waiting for a blocked callback thread use up the application's in-flight limit, so recipes need
     * a limit of their own.
     */
    @Test
    void theRequestsOfRecipesHaveTheirOwnLimit() {
        try (FakeServer server = new FakeServer(FakeServer.wellBehavedAfter(asked));
                BatonClient client =
                        BatonClient.connect(ClientOptions.of(server.address()).withMaxInFlight(10))) {
            List<CompletableFuture<Void>> calls = new ArrayList<>();
            for (int i = 0; i < 10; i++) {
                calls.add(client.existsAsync("/x").thenRun(this::block));
            }
            asked.complete(null);
            await().atMost(SECONDS_30).until(() -> client.state() == ConnectionState.CONNECTED);
            assertThat(RecipeContext.of(client).client().getDataAsync("/x")).succeedsWithin(SECONDS_30);
            release.countDown();
            calls.forEach(CompletableFuture::join);
        }
    }
}
