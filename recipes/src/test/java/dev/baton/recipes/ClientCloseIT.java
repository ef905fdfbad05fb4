package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.Holder.Competitor;
import dev.baton.recipes.Holder.Held;
import dev.baton.recipes.config.ConfigStore;
import dev.baton.recipes.config.ConfigSubscriber;
import dev.baton.recipes.config.ConfigUpdate;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Closing a client hands its locks to other clients, so its holders must have stopped by then. */
class ClientCloseIT extends RecipeSuite {
    private static final Duration WIND_DOWN = Duration.ofMillis(100);
    private static final ConfigUpdate UPDATE = ConfigUpdate.of(Map.of("key", "value"), "ann", "a test");

    private BatonClient clientWithCloseTimeout(String servers, Duration closeTimeout) {
        return closing(BatonClient.connect(
                ClientOptions.of(servers).withSessionTimeout(LONG_SESSION).withCloseTimeout(closeTimeout)));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void everyHolderHasStoppedBeforeTheNextOneStarts(BackEnd kind) throws Exception {
        SoftAssertions softly = new SoftAssertions();
        for (Holder holder : Holder.values()) {
            // A new successor each time, because a client retries only one crashed queue item at a time.
            BatonClient other = client(kind);
            FaultProxy link = link(kind);
            BatonClient client = clientWithCloseTimeout(link.connectString(), LIMIT);
            String at = path + "/" + holder;
            Held first = get(holder.compete(new Competitor(client, at, true, WIND_DOWN, this::closing)));
            await().atMost(LIMIT).until(first.isActive()::getAsBoolean);
            CompletableFuture<Boolean> overlap = holder.compete(
                            new Competitor(other, at, false, Duration.ZERO, this::closing))
                    .thenApply(second -> first.isActive().getAsBoolean()
                            || !first.isNotified().getAsBoolean());

            // The server closes the session, but the client does not learn of it.
            link.hold(FaultProxy.Direction.TO_CLIENT);
            CompletableFuture<Void> closed = client.closeAsync();

            softly.assertThat(get(overlap)).as("%s overlaps", holder).isFalse();
            link.heal();
            get(closed);
        }
        softly.assertAll();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aTaskThatIgnoresItsInterruptDelaysClosingOnlyForTheCloseTimeout(BackEnd kind) throws Exception {
        BatonClient client = clientWithCloseTimeout(kind.connectString(), Duration.ofMillis(300));
        CompletableFuture<Void> stuck = stuckLeaderTask(client);

        get(client.closeAsync());

        assertThat(client.state()).isEqualTo(ConnectionState.CLOSED);
        assertThat(children(kind, path + "/leader"))
                .as("the znode of the running task")
                .hasSize(1);
        stuck.complete(null);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    @Tag("extended")
    void workThatOutlastsTheCloseTimeoutKeepsItsLock(BackEnd kind) throws Exception {
        SoftAssertions softly = new SoftAssertions();
        for (Holder holder : List.of(
                Holder.LOCKED_TASK,
                Holder.MULTI_LOCKED_TASK,
                Holder.LEADER_TASK,
                Holder.PARTITION,
                Holder.JOB,
                Holder.QUEUE_HANDLER)) {
            BatonClient client = clientWithCloseTimeout(kind.connectString(), Duration.ofMillis(100));
            String at = path + "/" + holder;
            Held first = get(holder.compete(new Competitor(client, at, true, Duration.ofSeconds(2), this::closing)));
            List<String> znodes = client.getEphemerals(at);
            BatonClient other = client(kind);

            get(client.closeAsync());

            boolean kept = znodes.stream().allMatch(znode -> other.exists(znode).isPresent());
            boolean stopped =
                    !first.isActive().getAsBoolean() && first.isNotified().getAsBoolean();
            softly.assertThat(znodes).as("%s", holder).isNotEmpty();
            softly.assertThat(kept || stopped)
                    .as("%s keeps its znodes while it runs", holder)
                    .isTrue();
        }
        softly.assertAll();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void workThatHoldsNoLockDoesNotKeepTheSession(BackEnd kind) throws Exception {
        BatonClient client = clientWithCloseTimeout(kind.connectString(), Duration.ofMillis(300));
        CompletableFuture<Void> release = new CompletableFuture<>();
        closing(() -> release.complete(null));
        CompletableFuture<Void> applying = new CompletableFuture<>();
        ConfigStore store = ConfigStore.on(client, path + "/config");
        store.publish(UPDATE);
        closing(store.subscribe("a", version -> {
            applying.complete(null);
            release.join();
        }));
        get(applying);
        LockHandle released = Mutex.on(client, path + "/released").acquire(LIMIT);
        CompletableFuture<Void> running = new CompletableFuture<>();
        new Thread(new FutureTask<>(() -> released.run(lease -> running.complete(null) && release.join() == null)))
                .start();
        get(running);
        released.release();
        LockHandle idle = Mutex.on(client, path + "/idle").acquire(LIMIT);

        get(client.closeAsync());

        release.complete(null);
        assertThat(children(kind, path + "/idle")).as("%s", idle).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void whileClosingWaitsForATaskNoLockIsHeldOrGranted(BackEnd kind) throws Exception {
        BatonClient client = clientWithCloseTimeout(kind.connectString(), LIMIT);
        Mutex mutex = Mutex.on(client, path + "/lock");
        LockHandle lock = mutex.acquire(LIMIT);
        CompletableFuture<Void> stuck = stuckLeaderTask(client);

        CompletableFuture<Void> closed = client.closeAsync();

        assertThat(lock.isHeld()).isFalse();
        assertThat(client.remainingLease()).isZero();
        assertThatThrownBy(() -> mutex.acquire(LIMIT)).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> Mutex.on(client, path + "/free").acquire(LIMIT))
                .isInstanceOf(ClientClosedException.class);
        assertThat(children(kind, path + "/leader")).hasSize(1);
        stuck.complete(null);
        get(closed);
        assertThat(children(kind, path + "/leader")).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aTaskThatClosesItsOwnClientDoesNotWaitForItself(BackEnd kind) throws Exception {
        BatonClient client = clientWithCloseTimeout(kind.connectString(), LIMIT.multipliedBy(2));
        closing(LeaderLatch.on(client, path).runWhileLeader(leadership -> client.close()));

        await().atMost(LIMIT).until(() -> client.state() == ConnectionState.CLOSED);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aHandlerThatClosesItsOwnClientDoesNotWaitForItself(BackEnd kind) throws Exception {
        BatonClient client = clientWithCloseTimeout(kind.connectString(), LIMIT.multipliedBy(2));
        WorkQueue<String> queue = closing(WorkQueue.on(client, path, DataCodec.utf8()));
        queue.put("item");
        closing(queue.consume(2, item -> client.close()));

        await().atMost(LIMIT).until(() -> client.state() == ConnectionState.CLOSED);
    }

    @ParameterizedTest
    @OnBackEnds(slow = true, calm = true)
    void aLatchThatSitsOutEndsWithItsClient(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        LeaderOptions unhealthy = LeaderOptions.DEFAULT.withHealthCheck(HealthCheck.polling(() -> false, LIMIT));
        LeaderLatch sick =
                closing(LeaderLatch.on(client, path + "/sick", unhealthy).start());
        LeaderLatch resigned =
                closing(LeaderLatch.on(client, path + "/resigned").start());
        Leadership leadership = get(resigned.elected());
        resigned.resign(Duration.ofHours(1));
        get(leadership.ended());
        awaitChildren(kind, path + "/resigned", 0);

        client.close();

        assertThatThrownBy(() -> get(sick.elected())).hasCauseInstanceOf(ClientClosedException.class);
        assertThatThrownBy(() -> get(resigned.elected())).hasCauseInstanceOf(ClientClosedException.class);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void closingASubscriberOrItsClientWaitsForTheApplier(BackEnd kind) throws Exception {
        BatonClient client = clientWithCloseTimeout(kind.connectString(), LIMIT);
        ConfigStore store = ConfigStore.on(client, path);
        store.publish(UPDATE);
        CompletableFuture<Void> applying = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        closing(() -> release.complete(null));
        ConfigSubscriber subscriber = store.subscribe("a", version -> {
            applying.complete(null);
            release.join();
        });
        get(applying);
        get(subscriber.joined());

        List<CompletableFuture<Void>> closed = List.of(subscriber.closeAsync(), client.closeAsync());
        awaitChildren(kind, path + "/acks", 0);

        assertThat(closed).noneMatch(CompletableFuture::isDone);
        release.complete(null);
        await().atMost(LIMIT).until(() -> closed.stream().allMatch(CompletableFuture::isDone));
    }

    /** Starts a leader's task that ignores interrupts. Completing the result lets it return. */
    private CompletableFuture<Void> stuckLeaderTask(BatonClient client) throws Exception {
        CompletableFuture<Void> started = new CompletableFuture<>();
        CompletableFuture<Void> release = new CompletableFuture<>();
        closing(() -> release.complete(null));
        closing(LeaderLatch.on(client, path + "/leader").runWhileLeader(leadership -> {
            started.complete(null);
            release.join();
        }));
        get(started);
        return release;
    }
}
