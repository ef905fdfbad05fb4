package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OverloadedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.AddWatchMode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks that callbacks on the event loop do not need the callback thread, and that the calls they hand off do run on
 * it.
 */
@Timeout(120)
class OnEventLoopTest {
    private static final Duration SECONDS_30 = Duration.ofSeconds(30);

    private final CompletableFuture<Void> asked = new CompletableFuture<>();

    /** A server script that holds back its replies until the test has made its calls. */
    private final FakeServer.Script patient = FakeServer.wellBehavedAfter(asked);

    private static ClientOptions options(FakeServer server) {
        return ClientOptions.of(server.address()).withOperationTimeout(SECONDS_30);
    }

    @Test
    void repliesDoNotWaitForTheCallbackThread() {
        CountDownLatch busy = new CountDownLatch(1);
        try (FakeServer server = new FakeServer(patient);
                BatonClient client = BatonClient.connect(options(server))) {
            CompletableFuture<Void> slow = client.getDataAsync("/x").thenRun(() -> awaitQuietly(busy));
            CompletableFuture<Boolean> onLoop = RecipeContext.of(client)
                    .client()
                    .getDataAsync("/y")
                    .thenApply(node -> Thread.currentThread().getName().startsWith("baton-client-loop"));
            asked.complete(null);
            assertThat(onLoop.join()).isTrue();
            assertThat(slow).isNotDone();
            busy.countDown();
            slow.join();
        }
    }

    @Test
    void callbacksArePassedOnToTheCallbackThread() {
        try (FakeServer server = new FakeServer(patient);
                BatonClient client = BatonClient.connect(options(server))) {
            CompletableFuture<String> passedOn = new CompletableFuture<>();
            RecipeContext.of(client)
                    .client()
                    .getDataAsync("/x")
                    .thenRun(() -> RecipeContext.of(client)
                            .callback(() ->
                                    passedOn.complete(Thread.currentThread().getName())));
            asked.complete(null);
            assertThat(passedOn.join()).startsWith("baton-callback");

            CompletableFuture<String> fromHere = new CompletableFuture<>();
            RecipeContext.of(client)
                    .callback(() -> fromHere.complete(Thread.currentThread().getName()));
            assertThat(fromHere.join()).as("also from other threads").startsWith("baton-callback");
        }
    }

    @Test
    void tasksRunOnTheEventLoopInOrder() {
        BatonClient client = BatonClient.connect("127.0.0.1:1");
        List<String> run = new CopyOnWriteArrayList<>();
        RecipeContext.of(client).execute(() -> {
            RecipeContext.of(client).execute(() -> run.add(threadKind()));
            run.add("first");
        });
        await().atMost(SECONDS_30).until(() -> run.size() == 2);
        assertThat(run).containsExactly("first", "baton-client-loop");
        client.close();
        RecipeContext.of(client).execute(() -> run.add("after the end, without an exception"));
    }

    @Test
    void waitingIsRefusedThere() {
        try (FakeServer server = new FakeServer(patient);
                BatonClient client = BatonClient.connect(options(server))) {
            BatonClient onLoop = RecipeContext.of(client).client();
            CompletableFuture<Void> waited = onLoop.getDataAsync("/x")
                    .thenAccept(node ->
                            assertThatThrownBy(() -> onLoop.getData("/y")).isInstanceOf(IllegalStateException.class));
            asked.complete(null);
            waited.join();
        }
    }

    @Test
    void eachWatcherRunsOnceOnItsThread() throws InterruptedException {
        List<String> told = new CopyOnWriteArrayList<>();
        FakeServer.Script once = connection -> {
            connection.handshake();
            connection.serveOne();
            connection.serveOne();
            connection.sendRaw(FakeServer.Connection.event("/x"));
            connection.serveReads();
        };
        try (FakeServer server = new FakeServer(once);
                BatonClient client = BatonClient.connect(options(server))) {
            client.addWatchAsync("/x", AddWatchMode.PERSISTENT, event -> told.add(threadKind()));
            RecipeContext.of(client)
                    .client()
                    .addWatchAsync("/x", AddWatchMode.PERSISTENT, event -> told.add(threadKind()));
            await().atMost(SECONDS_30).until(() -> told.size() == 2);
            client.getData("/y");
            assertThat(told).containsExactlyInAnyOrder("baton-client-loop", "baton-callback");
        }
    }

    @Test
    void recipesReceiveAStateBeforeTheApplication() {
        List<String> told = new CopyOnWriteArrayList<>();
        FakeServer.Script once = connection -> {
            connection.handshake();
            asked.join();
        };
        try (FakeServer server = new FakeServer(once)) {
            BatonClient client = BatonClient.connect(options(server));
            await().atMost(SECONDS_30).until(() -> client.state() == ConnectionState.CONNECTED);
            client.addConnectionStateListener(change -> told.add("application " + change.state()));
            RecipeContext.of(RecipeContext.of(client).client())
                    .addStateListener(
                            change -> RecipeContext.of(client).callback(() -> told.add("recipe " + change.state())));
            asked.complete(null);
            await().atMost(SECONDS_30).until(() -> told.contains("application SUSPENDED"));
            client.close();
            assertThat(told)
                    .containsSubsequence("recipe SUSPENDED", "application SUSPENDED")
                    .containsSubsequence("recipe CLOSED", "application CLOSED");
        }
    }

    /**
     * A request made on the event loop must fail immediately at the in-flight limit. Waiting would deadlock, since only
     * the event loop completes requests.
     */
    @Test
    void aFullWindowFailsAtOnceThere() {
        try (FakeServer server = new FakeServer(patient);
                BatonClient client = BatonClient.connect(
                        options(server).withMaxInFlight(1).withOverloadPolicy(OverloadPolicy.AWAIT))) {
            CompletableFuture<Duration> spent = new CompletableFuture<>();
            CompletableFuture<CompletableFuture<NodeData>> second = RecipeContext.of(client)
                    .client()
                    .getDataAsync("/x")
                    .thenApply(node -> {
                        var unused = client.getDataAsync("/y");
                        long start = System.nanoTime();
                        CompletableFuture<NodeData> third = client.getDataAsync("/z");
                        spent.complete(Duration.ofNanos(System.nanoTime() - start));
                        return third;
                    });
            asked.complete(null);
            assertThatThrownBy(() -> second.join().join()).hasCauseInstanceOf(OverloadedException.class);
            assertThat(spent.join()).isLessThan(SECONDS_30.dividedBy(2));
        }
    }

    @Test
    void newCallsWaitForRoomInOrderButRequestsAndCleanupDoNot() {
        try (FakeServer server = new FakeServer(patient);
                BatonClient client = BatonClient.connect(options(server).withMaxInFlight(1))) {
            RecipeContext context = RecipeContext.of(client);
            List<CompletableFuture<?>> results = new ArrayList<>();
            for (int i = 0; i < 10_000; i++) {
                results.add(context.client().getDataAsync("/x"));
            }
            List<String> started = new CopyOnWriteArrayList<>();
            Function<String, Supplier<CompletableFuture<Boolean>>> work =
                    name -> () -> CompletableFuture.completedFuture(started.add(name));

            results.add(context.call(work.apply("first")));
            context.call(work.apply("cancelled")).cancel(false);
            results.add(context.call(work.apply("second")));
            context.callNow(work.apply("release")).join();
            CompletableFuture<Boolean> impatient =
                    RecipeContext.of(client.withTimeout(Duration.ofMillis(1))).call(work.apply("impatient"));
            assertThatThrownBy(impatient::join)
                    .cause()
                    .isInstanceOfSatisfying(
                            DeadlineExceededException.class,
                            late -> assertThat(late.sent()).isFalse());

            asked.complete(null);
            results.forEach(CompletableFuture::join);
            assertThat(started).containsExactly("release", "first", "second");
        }
    }

    @Test
    void closingTheClientFailsTheCallsThatWaitForRoom() {
        BatonClient client = BatonClient.connect("127.0.0.1:1");
        RecipeContext context = RecipeContext.of(client);
        List<CompletableFuture<NodeData>> calls = new ArrayList<>();
        for (int i = 0; i < 4_000; i++) {
            calls.add(context.call(view -> view.getDataAsync("/x")));
        }
        client.close();
        calls.forEach(call -> assertThatThrownBy(call::join).hasCauseInstanceOf(ClientClosedException.class));
    }

    private static String threadKind() {
        return Thread.currentThread().getName().replaceAll("-[\\d-]+$", "");
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
