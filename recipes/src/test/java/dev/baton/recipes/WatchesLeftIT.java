package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.AddWatchMode;
import dev.baton.data.WatcherType;
import dev.baton.recipes.leader.LeaderView;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockTimeoutException;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * Tests that recipes that finish before their one-shot watches fire remove them from both the client and the server.
 *
 * <p>The client re-registers its remaining watches after reconnecting, so the test can see them on the server.
 */
class WatchesLeftIT extends RecipeSuite {
    private static final int LOCKS = 500;

    /** CURATOR-343, CURATOR-710 and python-zk/kazoo#543: watches that nobody needed stayed on the server. */
    @ParameterizedTest
    @OnBackEnds
    void aThousandAcquisitionsThatTimeOutLeaveNone(BackEnd kind) throws Exception {
        BatonClient holder = client(kind);
        List<CompletableFuture<LockHandle>> held = new ArrayList<>();
        for (int i = 0; i < LOCKS; i++) {
            held.add(Mutex.on(holder, path + "/" + i).acquireAsync(LIMIT));
        }
        for (CompletableFuture<LockHandle> each : held) {
            assertHeld(get(each));
        }
        FaultProxy link = link(kind);
        BatonClient waiter = client(link, LONG_SESSION);
        for (int round = 0; round < 2; round++) {
            List<CompletableFuture<LockHandle>> waiting = new ArrayList<>();
            for (int i = 0; i < LOCKS; i++) {
                waiting.add(Mutex.on(waiter, path + "/" + i).acquireAsync(LIMIT));
            }
            await("watches").atMost(LIMIT).until(() -> watched(kind, waiter) >= LOCKS);
            waiting.forEach(each -> each.cancel(false));
            awaitNoWatches(kind, waiter);
        }
        reconnect(link, waiter);
        awaitNoWatches(kind, waiter);
    }

    @ParameterizedTest
    @OnBackEnds
    void aTimeoutIsNoExceptionFromThat(BackEnd kind) throws Exception {
        Mutex.on(client(kind), path).acquire(LIMIT);
        FaultProxy link = link(kind);
        BatonClient waiter = client(link, LONG_SESSION);
        Mutex mutex = Mutex.on(waiter, path);
        for (int i = 0; i < 10; i++) {
            assertThatThrownBy(() -> mutex.acquire(Duration.ofMillis(50))).isInstanceOf(LockTimeoutException.class);
        }
        awaitNoWatches(kind, waiter);
        reconnect(link, waiter);
        awaitNoWatches(kind, waiter);
    }

    @ParameterizedTest
    @OnBackEnds
    void aWatchIsRemovedAtTheLimitOfRequestsInFlight(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = closing(
                BatonClient.connect(ClientOptions.of(link.connectString()).withMaxInFlight(1)));
        ListenerRegistration watch = client.addWatch(path, AddWatchMode.PERSISTENT, event -> {});
        link.hold();
        var inFlight = client.existsAsync(path);

        watch.close();

        link.heal();
        get(inFlight);
        assertThat(client.checkWatches(path, WatcherType.ANY)).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds
    void aWatchIsRemovedAfterItsCallWasAbandoned(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        AtomicBoolean abandoned = new AtomicBoolean();
        BatonClient call = RecipeContext.of(client).clientUntil(abandoned::get);
        ListenerRegistration watch = get(call.addWatchAsync(path, AddWatchMode.PERSISTENT, event -> {}));
        abandoned.set(true);

        watch.close();

        assertThat(client.checkWatches(path, WatcherType.ANY)).isFalse();
    }

    /** A participant sends one removal for each of its watchers, which shows how many it had. */
    @ParameterizedTest
    @OnBackEnds
    void reconnectionsAddNoWatchers(BackEnd kind) throws Exception {
        closing(Mutex.on(client(kind), path).acquire(LIMIT));
        Queue<String> asked = new ConcurrentLinkedQueue<>();
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION, (operation, at, nanos, error) -> asked.add(operation));
        CompletableFuture<LockHandle> waiting = Mutex.on(client, path).acquireAsync(LIMIT);
        await("the watch on the holder").atMost(LIMIT).until(() -> asked.contains("getData"));
        for (int i = 0; i < 2; i++) {
            reconnect(link, client);
        }

        waiting.cancel(false);

        awaitNoWatches(kind, client);
        awaitAnswer(client);
        assertThat(asked).containsOnlyOnce("removeWatches");
    }

    /**
     * The watches of a participant that acquired the lock have all fired, so the client must not send any request to
     * remove watches.
     */
    @ParameterizedTest
    @OnBackEnds
    void whoHasHadItsTurnHasNoneToTakeBack(BackEnd kind) throws Exception {
        Queue<String> asked = new ConcurrentLinkedQueue<>();
        RequestListener counting = (operation, at, nanos, error) -> asked.add(operation);
        BatonClient client = closing(
                BatonClient.connect(ClientOptions.of(kind.connectString()).withRequestListener(counting)));
        Mutex ours = Mutex.on(client, path);
        Mutex theirs = Mutex.on(client(kind), path);
        for (int i = 0; i < 20; i++) {
            LockHandle before = theirs.acquire(LIMIT);
            CompletableFuture<LockHandle> next = ours.acquireAsync(LIMIT);
            CompletableFuture<LockHandle> last = ours.acquireAsync(LIMIT);
            awaitChildren(kind, path, 3);
            before.release();
            get(get(next).releaseAsync());
            get(get(last).releaseAsync());
        }
        get(client.syncAsync("/"));
        assertThat(asked).contains("getData").doesNotContain("removeWatches", "checkWatches");
    }

    @ParameterizedTest
    @OnBackEnds
    void whatFollowsANodeTakesItsWatchesAlong(BackEnd kind) throws Exception {
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        LeaderView present = LeaderView.on(client, path).start();
        LeaderView absent = LeaderView.on(client, path + "/absent").start();
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, path + "/s", path + "/limit", 2);
        assertThat(semaphore.maxPermits()).isEqualTo(2); // the first use sets the watch
        await("watches").atMost(LIMIT).until(() -> watched(kind, client) == 3);

        present.close();
        absent.close();
        semaphore.close();
        awaitNoWatches(kind, client);
        reconnect(link, client);
        awaitNoWatches(kind, client);
        assertHeld(held);
    }

    /** Breaks the connection, and returns when the client has registered its watches on the new one. */
    private static void reconnect(FaultProxy link, BatonClient client) throws Exception {
        cut(link, client);
        link.heal();
        await("connection").atMost(LIMIT).until(() -> client.state() == ConnectionState.CONNECTED);
        get(client.syncAsync("/"));
    }

    /**
     * Waits until no watches are left. If the connection breaks during a removal, the client removes the watch on the
     * next connection.
     */
    private void awaitNoWatches(BackEnd kind, BatonClient client) {
        await("no watches").atMost(LIMIT).until(() -> watched(kind, client) == 0);
    }

    /** Returns the number of paths below the test's path that the servers watch for the client. */
    private long watched(BackEnd kind, BatonClient client) {
        return kind.watchedPaths(client.sessionId()).stream()
                .filter(watched -> watched.startsWith(path))
                .count();
    }
}
