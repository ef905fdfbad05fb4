package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.NodeData;
import dev.baton.client.OverloadPolicy;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests the guarantees of {@link Mutex} and {@link LockHandle} on both servers. */
@Order(2) // This class is slow, so it starts early.
class MutexIT extends RecipeSuite {
    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void isHeldInOrderWithGrowingTokens(BackEnd kind) throws Exception {
        Mutex first = Mutex.on(client(kind), path);
        Mutex second = Mutex.on(client(kind), path);

        LockHandle held = first.acquire(LIMIT);
        assertHeld(held);
        assertThat(held.state()).isEqualTo(LockState.HELD);
        assertThat(held.remainingLease()).isPositive();
        assertThat(held.participantPath()).startsWith(path + "/_c_").containsPattern("-lock-\\d{10}$");
        CompletableFuture<LockHandle> waiting = second.acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        assertThat(waiting).isNotDone();

        held.close();
        assertThat(held.isHeld()).isFalse();
        assertThat(held.state()).isEqualTo(LockState.RELEASED);
        assertThat(held.remainingLease()).isZero();
        LockHandle next = get(waiting);
        assertThat(next.fencingToken()).isGreaterThan(held.fencingToken());
        assertThat(get(next.releaseAsync())).isNull();
        assertThat(childCount(kind, path)).isZero();
        assertThat(held.lost()).isNotDone();
    }

    @ParameterizedTest
    @OnBackEnds
    void tryLockWithATimeoutWaitsForTheLock(BackEnd kind) throws Exception {
        Mutex mutex = Mutex.on(client(kind), path);
        LockHandle held = mutex.acquire(LIMIT);
        long start = System.nanoTime();
        assertThat(mutex.tryAcquire(Duration.ofMillis(200))).isEmpty();
        assertThat(System.nanoTime() - start).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(200));
        assertThat(get(mutex.tryAcquireAsync(Duration.ofMillis(20)))).isEmpty();
        awaitChildren(kind, path, 1);
        CompletableFuture<Optional<LockHandle>> waiting = mutex.tryAcquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        held.release();
        get(waiting).orElseThrow().release();
        try (LockHandle next = mutex.tryAcquire(LIMIT).orElseThrow()) {
            assertHeld(next);
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aListenerReceivesTheCurrentStateFirst(BackEnd kind) throws Exception {
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        List<LockState> states = new CopyOnWriteArrayList<>();
        held.addListener(states::add);
        held.release();
        await().atMost(LIMIT).until(() -> states.contains(LockState.RELEASED));
        assertThat(states).startsWith(LockState.HELD);
        List<LockState> late = new CopyOnWriteArrayList<>();
        held.addListener(late::add);
        await().atMost(LIMIT).until(() -> late.equals(List.of(LockState.RELEASED)));
    }

    /** The event loop serves all clients of the process, so callbacks that block must not run on it. */
    @ParameterizedTest
    @OnBackEnds
    void callbacksOfALockDoNotRunOnTheEventLoop(BackEnd kind) throws Exception {
        Mutex mutex = Mutex.on(client(kind), path);
        LockHandle first = mutex.acquire(LIMIT);
        List<String> threads = new CopyOnWriteArrayList<>();
        CompletableFuture<LockHandle> waiting = mutex.acquireAsync(LIMIT);
        CompletableFuture<Void> admitted = waiting.thenAccept(handle -> threads.add(name("admitted")));
        awaitChildren(kind, path, 2);
        CompletableFuture<Void> gone = first.releaseAsync().thenRun(() -> threads.add(name("gone")));
        get(admitted);
        get(gone);

        LockHandle second = get(waiting);
        second.addListener(state -> threads.add(name(state.toString())));
        second.lost().thenRun(() -> threads.add(name("lost")));
        get(observer(kind).deleteAsync(second.participantPath()));
        await().atMost(LIMIT).until(() -> threads.stream().anyMatch(name -> name.startsWith("lost")));
        assertThat(threads)
                .hasSizeGreaterThanOrEqualTo(5)
                .noneMatch(name -> name.contains("loop"))
                .anyMatch(name -> name.startsWith("HELD"))
                .anyMatch(name -> name.startsWith("LOST"));
    }

    /**
     * The in-flight limit does not apply to recipes, so a release returns immediately and the event loop never
     * blocks.
     */
    @ParameterizedTest
    @OnBackEnds
    void aFullRequestWindowBlocksNoThread(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient full = closing(BatonClient.connect(ClientOptions.of(link.connectString())
                .withSessionTimeout(LONG_SESSION)
                .withOperationTimeout(LIMIT)
                .withMaxInFlight(1)
                .withOverloadPolicy(OverloadPolicy.AWAIT)));
        LockHandle held = Mutex.on(full, path).acquire(LIMIT);
        link.hold(Direction.TO_CLIENT);
        CompletableFuture<NodeData> unanswered = full.getDataAsync("/");

        CompletableFuture<Void> gone = new CompletableFuture<>();
        CompletableFuture.runAsync(() -> held.releaseAsync().thenRun(() -> gone.complete(null)))
                .get(LIMIT.toSeconds() / 2, TimeUnit.SECONDS);
        assertThat(unanswered).isNotDone();
        assertThat(gone).as("the reply to the deletion is held back").isNotDone();
        link.heal();
        get(gone);
        get(unanswered);
        awaitChildren(kind, path, 0);
    }

    private static String name(String what) {
        return what + " on " + Thread.currentThread().getName();
    }

    @ParameterizedTest
    @OnBackEnds
    void tryLockDoesNotWaitAndLeavesNoNode(BackEnd kind) throws Exception {
        Mutex mutex = Mutex.on(client(kind), path);
        LockHandle held = mutex.tryAcquire().orElseThrow();
        assertThat(mutex.tryAcquire()).isEmpty();
        awaitChildren(kind, path, 1);
        get(held.releaseAsync());
        Optional<LockHandle> again = mutex.tryAcquire();
        assertThat(again).isPresent();
    }

    @ParameterizedTest
    @OnBackEnds
    void givingUpInAnyWayLeavesNothing(BackEnd kind) throws Exception {
        Mutex mutex = Mutex.on(client(kind), path);
        LockHandle held = mutex.acquire(LIMIT);

        assertThatThrownBy(() -> mutex.acquire(Duration.ofMillis(50))).isInstanceOf(LockTimeoutException.class);
        awaitChildren(kind, path, 1);

        CompletableFuture<LockHandle> cancelled = mutex.acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        cancelled.cancel(false);
        awaitChildren(kind, path, 1);

        CompletableFuture<Throwable> interruption = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            try {
                mutex.acquire(LIMIT);
            } catch (InterruptedException | RuntimeException e) {
                interruption.complete(e);
            }
        });
        waiter.start();
        awaitChildren(kind, path, 2);
        waiter.interrupt();
        assertThat(get(interruption)).isInstanceOf(InterruptedException.class);
        awaitChildren(kind, path, 1);
        assertHeld(held);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void staysHeldWhileDisconnectedAndNoticesADeletionAfterwards(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        LockHandle held = Mutex.on(client, path).acquire(LIMIT);
        List<LockState> states = new CopyOnWriteArrayList<>();
        held.addListener(states::add);

        cut(link, client);
        observer(kind).delete(held.participantPath());
        held.requireHeld();
        link.heal();

        assertThat(get(held.lost())).isEqualTo(LostReason.NODE_DELETED);
        await().atMost(LIMIT).untilAsserted(() -> assertThat(states).containsExactly(LockState.HELD, LockState.LOST));
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void isSuspendedWithoutALeaseAndHeldAgainAfterwards(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, SESSION_TO_SUSPEND);
        LockHandle held = Mutex.on(client, path).acquire(LIMIT);
        cutUntilLeaseEnds(link, client);
        assertThat(held.state()).isEqualTo(LockState.SUSPENDED);
        assertThat(held.isHeld()).isFalse();
        assertThatThrownBy(held::requireHeld)
                .isInstanceOf(LockLostException.class)
                .hasStackTraceContaining("MutexIT");
        link.heal();
        await().atMost(LIMIT).until(held::isHeld);
        assertThat(held.state()).isEqualTo(LockState.HELD);
        assertThat(held.lost()).isNotDone();
    }

    /** CURATOR-24, 42 and 678: a release without a connection left the znode behind. */
    @ParameterizedTest
    @OnBackEnds
    void aReleaseWithoutAConnectionIsSentLater(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        BatonClient client = client(link, LONG_SESSION);
        LockHandle held = Mutex.on(client, path).acquire(LIMIT);
        link.refuse();
        link.cut();
        await().atMost(LIMIT).until(() -> client.state() != ConnectionState.CONNECTED);
        CompletableFuture<Void> released = held.releaseAsync();
        assertThat(released).isNotDone();
        assertThat(childCount(kind, path)).isOne();
        link.heal();
        get(released);
        assertThat(childCount(kind, path)).isZero();
        assertThat(client.sessionId()).isEqualTo(held.sessionId());
    }

    @ParameterizedTest
    @OnBackEnds
    void aDeletedNodeIsALossAndAdmitsTheNext(BackEnd kind) throws Exception {
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        CompletableFuture<LockHandle> waiting = Mutex.on(client(kind), path).acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        observer(kind).deleteAsync(held.participantPath()).get(30, TimeUnit.SECONDS);
        assertThat(get(held.lost())).isEqualTo(LostReason.NODE_DELETED);
        assertThat(held.isHeld()).isFalse();
        assertHeld(get(waiting));
        held.release();
        assertThat(held.state()).isEqualTo(LockState.LOST);
    }

    /** In etcd-io/etcd#19597, a client continued to wait after its session had expired. */
    @ParameterizedTest
    @OnBackEnds
    void aWaitingParticipantCreatesADeletedNodeAgain(BackEnd kind) throws Exception {
        LockHandle held = Mutex.on(client(kind), path).acquire(LIMIT);
        CompletableFuture<LockHandle> waiting = Mutex.on(client(kind), path).acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        String ownName = held.participantPath().substring(path.length() + 1);
        for (String name :
                observer(kind).getChildrenAsync(path).get(30, TimeUnit.SECONDS).names()) {
            if (!name.equals(ownName)) {
                observer(kind).deleteAsync(path + "/" + name).get(30, TimeUnit.SECONDS);
            }
        }
        awaitChildren(kind, path, 2);
        assertHeld(held);
        held.release();
        assertHeld(get(waiting));
    }

    /**
     * A holder must stop before the next one is admitted, even if its connection silently drops all data while the
     * socket still looks healthy. In CURATOR-206, a holder still believed that it held the lock after its session had
     * expired.
     */
    @ParameterizedTest
    @OnBackEnds
    void aDisconnectedHolderStopsBeforeTheNextIsAdmitted(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        // The default build checks this central guarantee in real time, so the session must survive stalls on a busy
        // machine.
        LockHandle held = Mutex.on(client(link, Duration.ofSeconds(10)), path).acquire(LIMIT);
        CompletableFuture<Boolean> heldWhenNextWasAdmitted = new CompletableFuture<>();
        CompletableFuture<LockHandle> waiting = Mutex.on(client(kind), path).acquireAsync(LIMIT);
        waiting.thenAccept(next -> heldWhenNextWasAdmitted.complete(held.isHeld()));
        awaitChildren(kind, path, 2);
        link.blackHole();
        assertThat(get(heldWhenNextWasAdmitted)).isFalse();
        assertThat(get(held.lost())).isEqualTo(LostReason.SESSION_LOST);
        assertThat(get(waiting).fencingToken()).isGreaterThan(held.fencingToken());
    }

    /**
     * A holder that does not write must keep its lease through renewals alone. The test retries, because a stall on a
     * loaded host can expire the lease.
     */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    @Tag("extended")
    void anIdleHolderKeepsItsLease(BackEnd kind) throws Exception {
        Set<LockState> seen = Set.of();
        for (int attempt = 0; attempt < 5 && !seen.equals(Set.of(LockState.HELD)); attempt++) {
            seen = statesOfAnIdleHolder(client(link(kind), SHORT_SESSION), path + attempt);
        }
        assertThat(seen).containsExactly(LockState.HELD);
    }

    /** Holds a lock for longer than one lease, and returns the states that it had. */
    private static Set<LockState> statesOfAnIdleHolder(BatonClient client, String path) throws Exception {
        LockHandle held = Mutex.on(client, path).acquire(LIMIT);
        long firstLeaseEndNanos = System.nanoTime() + held.remainingLease().toNanos();
        Set<LockState> seen = EnumSet.noneOf(LockState.class);
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(50)).until(() -> {
            seen.add(held.state());
            return System.nanoTime() - firstLeaseEndNanos
                    > client.sessionTimeout().toNanos() / 2;
        });
        return seen;
    }

    /**
     * CURATOR-18, 45 and 79: the client treated a successful create as failed, and the znode stayed. ZOOKEEPER-3652:
     * the client discarded requests because its state had changed meanwhile.
     */
    @ParameterizedTest
    @OnBackEnds
    void acquiresAndReleasesWhileConnectionsBreak(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        Mutex mutex = Mutex.on(client(link, LONG_SESSION), path);
        long lastToken = 0;
        for (int round = 0; round < 60; round++) {
            // Cut somewhere within the replies to create, list, watch and delete, or within the handshake that follows.
            link.cutAfterBytes(Direction.TO_CLIENT, round * 7L);
            LockHandle held = mutex.acquire(LIMIT);
            assertThat(held.fencingToken()).isGreaterThan(lastToken);
            lastToken = held.fencingToken();
            held.release();
        }
        link.heal();
        awaitChildren(kind, path, 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void closingTheClientEndsWaitingAndHolding(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        Mutex mutex = Mutex.on(client, path);
        LockHandle held = mutex.acquire(LIMIT);
        CompletableFuture<LockHandle> waiting = mutex.acquireAsync(LIMIT);
        awaitChildren(kind, path, 2);
        client.close();
        assertThatThrownBy(() -> get(waiting))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(ClientClosedException.class);
        assertThat(get(held.lost())).isEqualTo(LostReason.CLIENT_CLOSED);
        awaitChildren(kind, path, 0);
        assertThatThrownBy(() -> mutex.acquire(LIMIT)).isInstanceOf(ClientClosedException.class);
        assertThatThrownBy(mutex::tryAcquire).isInstanceOf(ClientClosedException.class);
    }

    /**
     * In redisson/redisson#503, #562, #2224, #2543, #3580 and #6878, locks that belong to a thread broke asynchronous
     * code.
     */
    @ParameterizedTest
    @OnBackEnds
    void manyParticipantsOfOneClientGetTheirTurn(BackEnd kind) throws Exception {
        Mutex mutex = Mutex.on(client(kind), path);
        // Create the parent first, or the participant that has to create it would be overtaken by later calls.
        client(kind).create(path, null, CreateOptions.DEFAULT.withParents());
        List<CompletableFuture<Long>> tokens = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            tokens.add(mutex.acquireAsync(LIMIT).thenApply(handle -> {
                long token = handle.fencingToken();
                handle.release();
                return token;
            }));
        }
        List<Long> inOrderOfCalls = new ArrayList<>();
        for (CompletableFuture<Long> token : tokens) {
            inOrderOfCalls.add(get(token));
        }
        assertThat(inOrderOfCalls).isSorted().doesNotHaveDuplicates();
    }
}
