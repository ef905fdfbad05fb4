package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.harness.LinkedEnsemble;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerUnderTest;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests the danger of a stale ping reply. A follower that is cut off from its leader keeps answering its clients' pings
 * until it gives up on the leader. Meanwhile the leader expires their sessions and grants their locks to other clients.
 * A client that trusts ping replies never notices.
 *
 * <p>For both libraries, the first holder is connected to the follower and the next participant to the leader. The test
 * then silences the link between the two servers.
 */
@Tag("extended")
class StalePongIT extends RecipeSuite {
    private static final int TICK_MILLIS = 1_000;
    private static final int SESSION_MILLIS = 4_000;

    /**
     * The sync limit, chosen so that the follower takes more than twice the session timeout to give up on its leader.
     */
    private static final int SYNC_LIMIT_TICKS = 12;

    /**
     * CURATOR-206: a holder still believed that it held the lock after its session had expired. This test starts
     * separate ensembles, because a test cannot cut the links between the members of a {@link
     * dev.baton.testing.harness.BackEnd}.
     */
    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    @Timeout(240)
    void aHolderIsToldBeforeTheNextIsAdmittedAlthoughItsServerAnswersPings(ServerProduct kind, TestReporter reporter)
            throws Exception {
        LinkedEnsemble ensemble = closing(LinkedEnsemble.start(kind, 3, TICK_MILLIS, SYNC_LIMIT_TICKS));
        if (kind == ServerProduct.BATON) {
            // Do not require Curator's holders to overlap here, since that depends on how soon the server disconnects
            // them.
            cutTheFollowerOff(ensemble, "/stale-pong", reporter);
            return;
        }
        boolean curatorsOverlapped = false;
        // Try several rounds. On a loaded host, Curator's connection can break, which warns its holder and prevents the
        // overlap.
        for (int round = 0; round < 3 && !curatorsOverlapped; round++) {
            curatorsOverlapped = cutTheFollowerOff(ensemble, "/stale-pong-" + round, reporter);
        }
        assertThat(curatorsOverlapped)
                .as("Curator's first holder believes to hold and has no signal when the second is admitted")
                .isTrue();
    }

    /** Checks that Baton's holders never overlap. Returns whether Curator's holders did. */
    private boolean cutTheFollowerOff(LinkedEnsemble ensemble, String path, TestReporter reporter) throws Exception {
        await().atMost(LIMIT).until(() -> ensemble.followers().size() == 2);
        ServerUnderTest leader = ensemble.leader();
        ServerUnderTest follower = ensemble.followers().get(0);
        FaultProxy link = ensemble.link(follower, leader);
        try (CuratorPair curators = new CuratorPair(follower, leader, path + "/curator")) {
            BatonClient near = client(follower.connectString(), Duration.ofMillis(SESSION_MILLIS));
            BatonClient far = client(leader.connectString(), Duration.ofMillis(SESSION_MILLIS));
            LockHandle held = Mutex.on(near, path + "/baton").acquire(LIMIT);
            Future<Void> work = work(near, path + "/work");
            Holder holder = new Holder(held, work::isDone);
            CompletableFuture<LockHandle> next = Mutex.on(far, path + "/baton").acquireAsync(LIMIT);
            CompletableFuture<Boolean> overlapAtHandOver = next.thenApply(handle -> holder.admitNext(handle));
            await().atMost(LIMIT)
                    .until(() -> far.getChildrenAsync(path + "/baton")
                                    .get(30, TimeUnit.SECONDS)
                                    .names()
                                    .size()
                            == 2);
            curators.contend();
            // Wait so that the last lease renewal is clearly older than the cut, even with a coarse clock.
            awaitIdle(held);
            link.blackHole();
            long cut = System.nanoTime();

            curators.awaitHandOver();
            assertThat(get(overlapAtHandOver))
                    .as("held by both at the hand-over")
                    .isFalse();
            assertThat(holder.overlaps.get()).as("held by both at a check").isZero();
            assertThat(holder.looks.get()).isGreaterThan(100);
            assertThat(holder.toldNanos.get())
                    .as("the holder got its signal before the next one was admitted")
                    .isNotZero();
            assertThat(holder.toldNanos.get() - holder.nextNanos.get()).isNegative();
            assertThat(holder.workAtHandOver).as("the work has stopped").isTrue();
            work.get(60, TimeUnit.SECONDS);
            reporter.publishEntry(
                    "stale pong",
                    "Baton told after " + (holder.toldNanos.get() - cut) / 1_000_000 + " ms, next admitted after "
                            + (holder.nextNanos.get() - cut) / 1_000_000 + " ms; Curator's next admitted after "
                            + (curators.nextNanos.get() - cut) / 1_000_000 + " ms, both holding in silence: "
                            + curators.heldByBothInSilence());

            link.heal();
            link.cut();
            assertThat(get(held.lost())).isIn(LostReason.SESSION_LOST, LostReason.NODE_DELETED);
            get(next).release();
            return curators.heldByBothInSilence();
        }
    }

    /** Waits until the lock is idle: the client has set its watches, and only the clock triggers renewals. */
    private static void awaitIdle(LockHandle held) {
        long start = System.nanoTime();
        await().atMost(LIMIT).until(() -> System.nanoTime() - start > SESSION_MILLIS * 1_000_000L / 2 && held.isHeld());
    }

    /** Starts work under another lock of the same client. The work stops only when the client interrupts it. */
    private Future<Void> work(BatonClient client, String path) throws Exception {
        ExecutorService threads = Executors.newCachedThreadPool();
        closing((AutoCloseable) threads::shutdownNow);
        CountDownLatch begun = new CountDownLatch(1);
        Future<Void> work = threads.submit(() -> {
            try {
                Mutex.on(client, path).withLock(LIMIT, context -> {
                    begun.countDown();
                    new CountDownLatch(1).await();
                    return null;
                });
            } catch (LockLostException expected) {
                return null;
            }
            throw new AssertionError("work went on");
        });
        assertThat(begun.await(60, TimeUnit.SECONDS)).isTrue();
        return work;
    }

    /** Repeatedly checks whether both participants believe that they hold the lock. */
    private static final class Holder {
        final AtomicInteger overlaps = new AtomicInteger();
        final AtomicInteger looks = new AtomicInteger();
        final AtomicLong toldNanos = new AtomicLong();
        final AtomicLong nextNanos = new AtomicLong();
        volatile boolean workAtHandOver;
        private final LockHandle held;
        private final BooleanSupplier workIsDone;

        Holder(LockHandle held, BooleanSupplier workIsDone) {
            this.held = held;
            this.workIsDone = workIsDone;
            held.addListener(state -> {
                if (state == LockState.SUSPENDED || state == LockState.LOST) {
                    toldNanos.compareAndSet(0, System.nanoTime());
                }
            });
        }

        boolean admitNext(LockHandle next) {
            nextNanos.set(System.nanoTime());
            boolean overlap = held.isHeld();
            workAtHandOver = workIsDone.getAsBoolean();
            Thread looker = new Thread(() -> {
                while (looks.incrementAndGet() < 2_000) {
                    // Check the first holder first, so that losing its lock between the two calls does not look like an
                    // overlap.
                    if (held.isHeld() && next.isHeld()) {
                        overlaps.incrementAndGet();
                    }
                    Thread.yield();
                }
            });
            looker.setDaemon(true);
            looker.start();
            await().atMost(LIMIT).until(() -> looks.get() >= 2_000);
            return overlap;
        }
    }

    /**
     * The same scenario with Curator: the first holder is connected to the follower, and the next one to the leader.
     */
    private static final class CuratorPair implements AutoCloseable {
        final AtomicLong nextNanos = new AtomicLong();
        private final CuratorFramework near;
        private final CuratorFramework far;
        private final InterProcessMutex held;
        private final AtomicBoolean told = new AtomicBoolean();
        private final ExecutorService threads = Executors.newSingleThreadExecutor();
        private final String path;
        private Future<Boolean> heldByBoth;

        CuratorPair(ServerUnderTest follower, ServerUnderTest leader, String path) throws Exception {
            this.path = path;
            near = connect(follower);
            far = connect(leader);
            held = new InterProcessMutex(near, path);
            held.acquire();
            near.getConnectionStateListenable().addListener((client, state) -> told.set(true));
        }

        private static CuratorFramework connect(ServerUnderTest server) {
            CuratorFramework client = CuratorFrameworkFactory.newClient(
                    server.connectString(), SESSION_MILLIS, 3_000, new RetryNTimes(100, 200));
            client.start();
            return client;
        }

        void contend() throws Exception {
            InterProcessMutex next = new InterProcessMutex(far, path);
            heldByBoth = threads.submit(() -> {
                next.acquire();
                nextNanos.set(System.nanoTime());
                return held.isAcquiredInThisProcess() && !told.get();
            });
            await().atMost(LIMIT).until(() -> far.getChildren().forPath(path).size() == 2);
        }

        void awaitHandOver() throws Exception {
            heldByBoth.get(60, TimeUnit.SECONDS);
        }

        boolean heldByBothInSilence() throws Exception {
            return heldByBoth.get();
        }

        @Override
        public void close() {
            threads.shutdownNow();
            near.close();
            far.close();
        }
    }
}
