package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.ClientClosedException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import dev.baton.data.WatcherType;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.recipes.node.MalformedValueException;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreV2;
import org.apache.curator.framework.recipes.locks.Lease;
import org.apache.curator.framework.recipes.shared.SharedCount;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests {@link DistributedSemaphore} on both servers, alone and together with Curator's clients. */
class SemaphoreIT extends RecipeSuite {
    private static final Duration SOON = Duration.ofMillis(300);

    @ParameterizedTest
    @OnBackEnds(ensembles = true)
    void grantsNoMoreThanTheLimit(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, 3);
        DistributedSemaphore other = DistributedSemaphore.on(client(kind), path, 3);
        LockHandle two = semaphore.acquire(2, LIMIT);
        assertThat(permitsOf(kind, two)).isEqualTo(2);
        assertHeld(two);
        assertThat(two.remainingLease()).isPositive();
        assertThat(other.tryAcquire(2)).isEmpty();
        LockHandle one = other.tryAcquire().orElseThrow();
        assertThatThrownBy(() -> other.acquire(SOON))
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageStartingWith("semaphore " + path + ": ")
                .hasMessageContaining("1 requested, limit 3");
        CompletableFuture<LockHandle> many = other.acquireAsync(2, LIMIT);
        awaitChildren(kind, path + "/leases", 5);
        CompletableFuture<LockHandle> few = semaphore.acquireAsync(LIMIT);
        awaitChildren(kind, path + "/locks", 2);
        assertThatThrownBy(() -> other.acquire(SOON))
                .as("behind others in the queue")
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageStartingWith("semaphore " + path + ": ");
        awaitChildren(kind, path + "/locks", 2);
        one.release();
        awaitChildren(kind, path + "/leases", 4);
        assertThat(many).isNotDone();
        assertThat(few).as("does not overtake").isNotDone();
        two.close();
        assertThat(two.state()).isEqualTo(LockState.RELEASED);
        get(many).release();
        get(get(few).releaseAsync());
        awaitChildren(kind, path + "/leases", 0);
        awaitChildren(kind, path + "/locks", 0);
        assertThat(two.lost()).isNotDone();
    }

    /** CURATOR-462: a permit stayed taken after the waiting thread was interrupted. */
    @ParameterizedTest
    @OnBackEnds
    void givingUpInAnyWayLeavesNothing(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, 1);
        LockHandle held = semaphore.acquire(LIMIT);
        CompletableFuture<LockHandle> inTurn = semaphore.acquireAsync(LIMIT);
        awaitChildren(kind, path + "/leases", 2);
        CompletableFuture<LockHandle> inQueue = semaphore.acquireAsync(LIMIT);
        awaitChildren(kind, path + "/locks", 2);
        inQueue.cancel(false);
        awaitChildren(kind, path + "/locks", 1);
        inTurn.cancel(false);
        awaitChildren(kind, path + "/leases", 1);
        awaitChildren(kind, path + "/locks", 0);
        CompletableFuture<Throwable> interruption = new CompletableFuture<>();
        Thread waiter = new Thread(() -> {
            try {
                semaphore.acquire(LIMIT);
            } catch (InterruptedException | RuntimeException e) {
                interruption.complete(e);
            }
        });
        waiter.start();
        awaitChildren(kind, path + "/leases", 2);
        waiter.interrupt();
        assertThat(get(interruption)).isInstanceOf(InterruptedException.class);
        awaitChildren(kind, path + "/leases", 1);
        awaitChildren(kind, path + "/locks", 0);
        assertHeld(held);
    }

    /** CURATOR-75: waiting clients did not notice a larger limit. */
    @ParameterizedTest
    @OnBackEnds
    void aChangedLimitReachesWaiters(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, path + "-limit", 1);
        DistributedSemaphore other = DistributedSemaphore.on(client(kind), path, path + "-limit", 1);
        LockHandle first = semaphore.acquire(LIMIT);
        CompletableFuture<LockHandle> waiting = other.acquireAsync(LIMIT);
        awaitChildren(kind, path + "/leases", 2);
        get(semaphore.setMaxPermitsAsync(2));
        LockHandle second = get(waiting);
        await().atMost(LIMIT).until(() -> semaphore.maxPermits() == 2 && other.maxPermits() == 2);
        get(other.setMaxPermitsAsync(0));
        await().atMost(LIMIT).until(() -> semaphore.maxPermits() == 0);
        get(first.releaseAsync());
        get(second.releaseAsync());
        assertThat(semaphore.tryAcquire()).isEmpty();
        get(other.setMaxPermitsAsync(1));
        get(semaphore.acquireAsync(LIMIT)).release();
        assertThatThrownBy(
                        () -> DistributedSemaphore.on(observer(kind), path, 1).setMaxPermitsAsync(2))
                .isInstanceOf(IllegalStateException.class);
    }

    /** The initial limit applies only once the client knows that the shared limit's znode does not exist. */
    @ParameterizedTest
    @OnBackEnds
    void noPermitIsGrantedBeforeTheLimitIsKnown(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        LockHandle held = DistributedSemaphore.on(client, path, 1).acquire(LIMIT);
        String limitPath = path + "-limit";
        get(client.createAsync(
                limitPath,
                new byte[] {0, 0, 0, 1},
                CreateOptions.DEFAULT.withAcl(List.of(new Acl(Perms.ADMIN, AclId.ANYONE)))));
        DistributedSemaphore semaphore = closing(DistributedSemaphore.on(client(kind), path, limitPath, 3));
        assertThatThrownBy(() -> semaphore.acquire(SOON))
                .isInstanceOf(LockTimeoutException.class)
                .hasMessageContaining(limitPath);
        get(client.setAclAsync(limitPath, Acl.OPEN));
        assertThat(semaphore.tryAcquire()).isEmpty();
        assertThat(semaphore.maxPermits()).isOne();
        get(held.releaseAsync());
        get(semaphore.acquireAsync(LIMIT)).release();
    }

    /**
     * An acquisition that loses its place at the head of the queue must queue again. Otherwise its permit znodes would
     * interleave with those of the next acquisition, and each could wait for the other.
     */
    @ParameterizedTest
    @OnBackEnds
    void anAcquisitionThatLosesItsTurnWaitsAgain(BackEnd kind) throws Exception {
        LockHandle both = DistributedSemaphore.on(client(kind), path, 2).acquire(2, LIMIT);
        FaultProxy link = link(kind);
        BatonClient first = client(link, SESSION_TO_LOSE);
        CompletableFuture<LockHandle> cutOff =
                DistributedSemaphore.on(first, path, 2).acquireAsync(2, LIMIT);
        awaitChildren(kind, path + "/leases", 4);
        CompletableFuture<LockHandle> next =
                DistributedSemaphore.on(client(kind), path, 2).acquireAsync(2, LIMIT);
        awaitChildren(kind, path + "/locks", 2);
        String turn = Collections.min(children(kind, path + "/locks"), Comparator.comparing(SemaphoreIT::numberOf));
        loseSession(kind, link, first);
        await().atMost(LIMIT).until(() -> !children(kind, path + "/locks").contains(turn));
        awaitChildren(kind, path + "/locks", 2);
        awaitChildren(kind, path + "/leases", 4);
        assertThat(cutOff).isNotDone();
        both.release();
        LockHandle later = get(next);
        awaitChildren(kind, path + "/leases", 4);
        assertThat(cutOff).isNotDone();
        later.release();
        get(cutOff).release();
        awaitChildren(kind, path + "/leases", 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void permitsHaveTheirOwnersAndPaths(BackEnd kind) throws Exception {
        LockOptions options = LockOptions.DEFAULT.withOwner(LockOwner.of("reports", "pod-7"));
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, 3, options);
        LockHandle two = semaphore.acquire(2, LIMIT);
        LockHandle one = semaphore.acquire(LIMIT);
        assertThat(one.fencingToken()).isGreaterThan(two.fencingToken());
        List<LockParticipant> participants = get(semaphore.participantsAsync());
        assertThat(participants)
                .extracting(LockParticipant::participantPath)
                .hasSize(3)
                .endsWith(two.participantPath(), one.participantPath());
        assertThat(participants.get(1).fencingToken()).isEqualTo(two.fencingToken());
        assertThat(participants.get(2).fencingToken()).isEqualTo(one.fencingToken());
        assertThat(participants)
                .allSatisfy(
                        each -> assertThat(each.owner().orElseThrow().service()).isEqualTo("reports"));
        List<LockState> told = new CopyOnWriteArrayList<>();
        two.addListener(told::add);
        two.requireHeld();
        get(two.releaseAsync());
        assertThatThrownBy(two::requireHeld)
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("RELEASED")
                .hasStackTraceContaining("SemaphoreIT");
        await().atMost(LIMIT).until(() -> told.equals(List.of(LockState.HELD, LockState.RELEASED)));
        get(observer(kind).deleteAsync(one.participantPath()));
        assertThat(get(one.lost())).isEqualTo(LostReason.NODE_DELETED);
    }

    /**
     * Returns the number of permits that a handle holds. Fencing a transaction adds one check per permit, so this
     * counts the checks.
     */
    private int permitsOf(BackEnd kind, LockHandle handle) {
        return handle.fence(observer(kind).transaction()).size();
    }

    @ParameterizedTest
    @OnBackEnds
    void theOldestHolderReceivesARequestForRevocation(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, 3);
        assertThat(get(semaphore.requestRevocationAsync())).isEmpty();
        LockHandle first = semaphore.acquire(2, LIMIT);
        LockOptions options = LockOptions.DEFAULT.withRevocationGrace(SOON);
        LockHandle second =
                DistributedSemaphore.on(client(kind), path, 3, options).acquire(LIMIT);
        LockParticipant oldest = semaphore.participants().get(0);
        assertThat(oldest.fencingToken()).isLessThan(first.fencingToken());
        assertThat(get(semaphore.requestRevocationAsync()).orElseThrow().participantPath())
                .isEqualTo(oldest.participantPath());
        get(first.revocationRequested());
        assertHeld(first); // the holder may ignore a revocation request
        get(first.releaseAsync());
        assertThat(get(semaphore.requestRevocationAsync()).orElseThrow().participantPath())
                .isEqualTo(second.participantPath());
        assertThat(get(second.lost())).isEqualTo(LostReason.REVOKED);
        awaitChildren(kind, path + "/leases", 0);
    }

    /** Once the semaphore is closed its limit may be stale, so it must not grant any permits. */
    @ParameterizedTest
    @OnBackEnds(slow = true)
    void aClosedSemaphoreGrantsNothing(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, path + "-limit", 1);
        LockHandle held = semaphore.acquire(LIMIT);
        CompletableFuture<LockHandle> waiting = semaphore.acquireAsync(LIMIT);
        awaitChildren(kind, path + "/leases", 2);
        semaphore.close();
        get(held.releaseAsync());
        assertThatThrownBy(() -> get(waiting)).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> semaphore.acquireAsync(SOON)).isInstanceOf(IllegalStateException.class);
    }

    /** An acquisition that can no longer succeed must not block the queue. */
    @ParameterizedTest
    @OnBackEnds
    void closeReleasesTheTurnInTheQueue(BackEnd kind) throws Exception {
        Duration patience = Duration.ofMinutes(10);
        BatonClient client = client(kind);
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, path, path + "-limit", 1);
        LockHandle held = semaphore.acquire(LIMIT);
        assertThat(get(client.checkWatchesAsync(path + "-limit", WatcherType.ANY)))
                .isTrue();
        CompletableFuture<LockHandle> first = semaphore.acquireAsync(patience);
        awaitChildren(kind, path + "/leases", 2);
        CompletableFuture<LockHandle> second = semaphore.acquireAsync(patience);
        awaitChildren(kind, path + "/locks", 2);
        DistributedSemaphore others = closing(DistributedSemaphore.on(client(kind), path, path + "-limit", 1));
        CompletableFuture<LockHandle> next = others.acquireAsync(patience);
        awaitChildren(kind, path + "/locks", 3);
        semaphore.close();
        assertHeld(held);
        get(held.releaseAsync());
        get(get(next).releaseAsync());
        assertThatThrownBy(() -> get(first)).hasCauseInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> get(second)).hasCauseInstanceOf(IllegalStateException.class);
        others.close(); // on ZooKeeper 3.6, checkWatches also reports the watches of other sessions
        await().atMost(LIMIT).until(() -> !get(client.checkWatchesAsync(path + "-limit", WatcherType.ANY)));
        awaitChildren(kind, path + "/locks", 0);
        awaitChildren(kind, path + "/leases", 0);
    }

    private static String numberOf(String name) {
        return name.substring(name.length() - 10);
    }

    /** Releasing permits must cancel their timers, which would otherwise keep them in memory. */
    @ParameterizedTest
    @OnBackEnds(slow = true, simulated = false) // the simulator retains cancelled timers until they are due
    void releasedPermitsLeaveNoTimers(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore =
                DistributedSemaphore.on(client(kind), path, 2, LockOptions.DEFAULT.withMaxHold(Duration.ofHours(1)));
        WeakReference<LockHandle> permits = released(semaphore);
        await().atMost(LIMIT).until(() -> {
            System.gc();
            return permits.get() == null;
        });
    }

    private static WeakReference<LockHandle> released(DistributedSemaphore semaphore) throws Exception {
        LockHandle permits = semaphore.acquire(2, LIMIT);
        get(permits.releaseAsync());
        return new WeakReference<>(permits);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void theLimitIsCuratorsSharedCount(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, path + "-limit", 1);
        try (SharedCount count = new SharedCount(curator(kind), path + "-limit", 5)) {
            count.start();
            await().atMost(LIMIT).until(() -> semaphore.maxPermits() == 5);
            get(semaphore.setMaxPermitsAsync(300));
            await().atMost(LIMIT).until(() -> count.getCount() == 300);
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void permitsAreLostTogether(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, 3);
        LockHandle three = semaphore.acquire(3, LIMIT);
        get(observer(kind).deleteAsync(semaphore.participants().get(1).participantPath()));
        assertThat(get(three.lost())).isEqualTo(LostReason.NODE_DELETED);
        assertThat(three.state()).isEqualTo(LockState.LOST);
        assertThat(three.isHeld()).isFalse();
        awaitChildren(kind, path + "/leases", 0);
        LockHandle brief = DistributedSemaphore.on(client(kind), path, 3, LockOptions.DEFAULT.withMaxHold(SOON))
                .acquire(LIMIT);
        assertThat(get(brief.lost())).isEqualTo(LostReason.HELD_TOO_LONG);
        awaitChildren(kind, path + "/leases", 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void anUnhealthyHolderLosesItsPermits(BackEnd kind) throws Exception {
        AtomicBoolean well = new AtomicBoolean(true);
        LockOptions options = LockOptions.DEFAULT.withHealthCheck(HealthCheck.polling(well::get, SOON));
        LockHandle two = DistributedSemaphore.on(client(kind), path, 2, options).acquire(2, LIMIT);
        well.set(false); // fail the check only now, because acquiring the second permit can take a while
        assertThat(get(two.lost())).isEqualTo(LostReason.UNHEALTHY);
        awaitChildren(kind, path + "/leases", 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void reportsTheTakenPermitsAndTheirOwners(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DistributedSemaphore semaphore =
                DistributedSemaphore.on(client, path, 3, LockOptions.DEFAULT.withTrace("request-4711"));
        assertThat(get(semaphore.permitsTakenAsync())).isZero();
        LockHandle two = semaphore.acquire(2, LIMIT);
        LockHandle one = semaphore.acquire(LIMIT);
        assertThat(get(semaphore.permitsTakenAsync())).isEqualTo(3);
        assertThat(get(semaphore.participantsAsync()))
                .extracting(participant -> participant.owner().orElseThrow().trace())
                .containsOnly("request-4711")
                .hasSize(3);
        get(two.releaseAsync());
        assertThat(get(semaphore.permitsTakenAsync())).isEqualTo(1);
        get(one.releaseAsync());
        assertThat(get(semaphore.permitsTakenAsync())).isZero();
    }

    /** CURATOR-315 and CURATOR-335: permits leaked when a connection broke during the acquisition. */
    @ParameterizedTest
    @OnBackEnds
    void noPermitLeaksWhileLinksBreak(BackEnd kind) throws Exception {
        FaultProxy link = link(kind);
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(link, LONG_SESSION), path, 2);
        for (int round = 0; round < 25; round++) {
            link.cutAfterBytes(Direction.TO_CLIENT, round * 19L);
            LockHandle permits = semaphore.acquire(2, LIMIT);
            assertThat(permitsOf(kind, permits)).isEqualTo(2);
            permits.release();
        }
        link.heal();
        awaitChildren(kind, path + "/leases", 0);
        awaitChildren(kind, path + "/locks", 0);
    }

    @ParameterizedTest
    @OnBackEnds
    void closingTheClientEndsWaitingAndHolding(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, path, 1);
        LockHandle held = semaphore.acquire(LIMIT);
        CompletableFuture<LockHandle> waiting = semaphore.acquireAsync(LIMIT);
        awaitChildren(kind, path + "/leases", 2);
        client.close();
        assertThatThrownBy(() -> get(waiting))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(ClientClosedException.class);
        assertThat(get(held.lost())).isEqualTo(LostReason.CLIENT_CLOSED);
        assertThatThrownBy(() -> semaphore.acquire(LIMIT)).isInstanceOf(ClientClosedException.class);
        awaitChildren(kind, path + "/leases", 0);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void sharesThePermitsWithCurator(BackEnd kind) throws Exception {
        Room room = new Room();
        ExecutorService threads = Executors.newFixedThreadPool(6);
        try {
            List<Future<?>> runs = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                DistributedSemaphore ours = DistributedSemaphore.on(client(kind), path, 2);
                CuratorFramework curator = curator(kind);
                InterProcessSemaphoreV2 theirs = new InterProcessSemaphoreV2(curator, path, 2);
                runs.add(threads.submit(() -> {
                    for (int turn = 0; turn < TURNS; turn++) {
                        LockHandle permit = ours.acquire(LIMIT);
                        room.visit();
                        permit.release();
                    }
                    return null;
                }));
                runs.add(threads.submit(() -> {
                    for (int turn = 0; turn < TURNS; turn++) {
                        Lease lease = theirs.acquire();
                        room.visit();
                        theirs.returnLease(lease);
                    }
                    return null;
                }));
            }
            for (Future<?> run : runs) {
                run.get(LIMIT.toSeconds() * 2, TimeUnit.SECONDS);
            }
        } finally {
            threads.shutdownNow();
        }
        assertThat(room.most.get()).isEqualTo(2);
        awaitChildren(kind, path + "/leases", 0);
    }

    private static final int TURNS = 20;

    /** Makes the first holder wait for a second one, since two holders might otherwise never overlap. */
    private static final class Room {
        final AtomicInteger most = new AtomicInteger();
        private final AtomicInteger inside = new AtomicInteger();
        private final CountDownLatch two = new CountDownLatch(2);

        void visit() throws InterruptedException {
            most.accumulateAndGet(inside.incrementAndGet(), Math::max);
            two.countDown();
            assertThat(two.await(LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as("the semaphore admitted a second holder")
                    .isTrue();
            long until = System.nanoTime() + 2_000_000;
            while (System.nanoTime() - until < 0) {
                Thread.yield();
            }
            inside.decrementAndGet();
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void tryAcquireWaitsUntilItsTimeout(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(client(kind), path, 1);
        LockHandle first = semaphore.tryAcquire(Duration.ZERO).orElseThrow();
        assertThat(semaphore.tryAcquire(SOON)).isEmpty();
        CompletableFuture<Optional<LockHandle>> second = semaphore.tryAcquireAsync(LIMIT);
        CompletableFuture<LostReason> lost = new CompletableFuture<>();
        first.onLost(lost::complete);
        get(observer(kind).deleteAsync(first.participantPath()));
        assertThat(get(lost)).isEqualTo(LostReason.NODE_DELETED);
        assertHeld(get(second).orElseThrow());
    }

    /** A check that never returns blocks one thread, however many permits the handle has. */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void theHealthCheckRunsOnceForAllPermitsOfAHandle(BackEnd kind) throws Exception {
        AtomicInteger checks = new AtomicInteger();
        CompletableFuture<Boolean> never = new CompletableFuture<>();
        closing(() -> never.complete(true));
        HealthCheck hanging = HealthCheck.polling(() -> checks.incrementAndGet() > 0 && never.join(), LIMIT)
                .withTimeout(Duration.ofSeconds(1));
        LockHandle three = DistributedSemaphore.on(client(kind), path, 3, LockOptions.DEFAULT.withHealthCheck(hanging))
                .acquire(3, LIMIT);
        assertThat(get(three.lost())).isEqualTo(LostReason.UNHEALTHY);
        awaitChildren(kind, path + "/leases", 0);
        assertThat(checks).hasValue(1);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aLimitInAContainerOutlivesTheOtherChildren(BackEnd on) throws Exception {
        BatonClient client = client(on);
        LockHandle nested = Mutex.on(client, path + "/nested").acquire(LIMIT);
        DistributedSemaphore semaphore = closing(DistributedSemaphore.on(client, path + "-permits", path, 5));

        semaphore.setMaxPermits(1);
        nested.release();

        assertThat(children(on, path)).as("a child that keeps the container").contains("baton-keep");
    }

    @ParameterizedTest
    @OnBackEnds
    void aLimitThatIsOnlyAParentCountsAsMissing(BackEnd on) throws Exception {
        BatonClient client = client(on);
        closing(Mutex.on(client, path + "/nested").acquire(LIMIT));

        assertHeld(closing(DistributedSemaphore.on(client, path + "/permits", path, 5))
                .acquire(5, LIMIT));
    }

    @ParameterizedTest
    @OnBackEnds
    void aTypedLimitIsItsNumber(BackEnd on) throws Exception {
        BatonClient client = client(on);
        client.create(path, bytes("5"), CreateOptions.DEFAULT.withPersistentParents());
        DistributedSemaphore semaphore = closing(DistributedSemaphore.on(client, path + "-permits", path, 1));
        semaphore.acquire(5, LIMIT).release();

        for (String typed : List.of("1000", "100\n", "0", "12\r\n", "0007", "2147483647")) {
            client.setData(path, bytes(typed));
            await().atMost(LIMIT).until(() -> semaphore.maxPermits() == Integer.parseInt(typed.strip()));
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void anUnreadableLimitFailsNewInstancesUntilItIsCorrected(BackEnd on) throws Exception {
        BatonClient client = client(on);
        DistributedSemaphore running = closing(DistributedSemaphore.on(client, path + "-permits", path, 1));
        running.setMaxPermits(2);
        running.acquire(2, LIMIT).release();

        for (String typed :
                List.of("five", "-100", "1e3\n", "100\t", "10.5", "2147483648", "99999999999999999999", "", "\0")) {
            client.setData(path, bytes(typed));
            try (DistributedSemaphore started = DistributedSemaphore.on(client, path + "-permits", path, 1)) {
                assertThatThrownBy(() -> started.tryAcquire(LIMIT).orElseThrow())
                        .as(typed)
                        .isInstanceOf(MalformedValueException.class)
                        .hasMessageContainingAll(path, "digits", "setMaxPermits");
                assertThat(running.maxPermits()).isEqualTo(2);
                started.setMaxPermits(2);
                started.acquire(2, LIMIT).release();
            }
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aLimitWhoseBytesWouldBeTextIsRefused(BackEnd on) {
        BatonClient client = client(on);
        DistributedSemaphore semaphore = closing(DistributedSemaphore.on(client, path + "-permits", path, 1));

        assertThatThrownBy(() -> semaphore.setMaxPermits(825_241_648))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("Integer.MAX_VALUE");
        for (int limit : List.of(10, 53, 1_000_000, 999_999_999, 1_000_000_000, Integer.MAX_VALUE)) {
            semaphore.setMaxPermits(limit);
            assertThat(client.getData(path).data()).hasSize(Integer.BYTES);
            await().atMost(LIMIT).until(() -> semaphore.maxPermits() == limit);
        }
    }
}
