package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.RecipeSuite;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests which calls a {@link LockListener} receives. */
class LockListenerIT extends RecipeSuite {
    private static final Duration SOON = Duration.ofMillis(300);

    private final List<String> told = new CopyOnWriteArrayList<>();
    private final List<Duration> times = new CopyOnWriteArrayList<>();

    private final LockOptions observed = LockOptions.DEFAULT.withListener(new LockListener() {
        @Override
        public void onAcquired(String lock, Duration waited) {
            tell(lock, "acquired", waited);
        }

        @Override
        public void onGaveUp(String lock, Duration waited, GaveUpReason reason) {
            tell(lock, "gave up " + reason, waited);
        }

        @Override
        public void onReleased(String lock, Duration held) {
            tell(lock, "released", held);
        }

        @Override
        public void onLost(String lock, Duration held, LostReason reason) {
            tell(lock, "lost " + reason, held);
        }

        private void tell(String lock, String what, Duration time) {
            assertThat(lock).isEqualTo(path);
            times.add(time);
            told.add(what);
        }
    });

    private void awaitTold(String... all) {
        await("the observer").atMost(LIMIT).untilAsserted(() -> assertThat(told).containsExactly(all));
        assertThat(times).hasSize(all.length).noneMatch(Duration::isNegative);
    }

    private void forget() {
        times.clear();
        told.clear();
    }

    @ParameterizedTest
    @OnBackEnds
    void eachAcquisitionIsReportedUntilItsEnd(BackEnd kind) throws Exception {
        Mutex mutex = Mutex.on(client(kind), path, observed);
        for (int turn = 0; turn < 20; turn++) {
            LockHandle held = mutex.acquire(LIMIT);
            held.release();
            held.release();
            awaitTold("acquired", "released");
            forget();
        }
        LockHandle held = mutex.tryAcquire().orElseThrow();
        awaitTold("acquired");
        forget();
        get(observer(kind).deleteAsync(held.participantPath()));
        assertThat(get(held.lost())).isEqualTo(LostReason.NODE_DELETED);
        held.release();
        awaitTold("lost NODE_DELETED");
    }

    @ParameterizedTest
    @OnBackEnds
    void aFailedAcquisitionIsReportedWithItsReason(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        LockHandle other = Mutex.on(client(kind), path).acquire(LIMIT);
        Mutex mutex = Mutex.on(client, path, observed);
        assertThat(mutex.tryAcquire()).isEmpty();
        awaitTold("gave up BUSY");
        assertThatThrownBy(() -> mutex.acquire(SOON)).isInstanceOf(LockTimeoutException.class);
        awaitTold("gave up BUSY", "gave up TIMEOUT");
        assertThat(times.get(1)).isGreaterThanOrEqualTo(SOON);
        forget();
        mutex.acquireAsync(LIMIT).cancel(false);
        CompletableFuture<LockHandle> waiting = mutex.acquireAsync(LIMIT);
        get(client.closeAsync());
        assertThat(waiting).isCompletedExceptionally();
        awaitTold("gave up CANCELLED", "gave up FAILED");
        other.release();
    }

    @ParameterizedTest
    @OnBackEnds
    void otherLocksReportToo(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, path, observed);
        LockHandle writer = lock.writeLock().acquire(LIMIT);
        assertThat(lock.readLock().tryAcquire()).isEmpty();
        LockHandle reader = get(lock.downgradeAsync(writer));
        // the writer's release and the reader's acquisition can be reported in either order
        await("both")
                .atMost(LIMIT)
                .untilAsserted(() ->
                        assertThat(told).containsExactlyInAnyOrder("acquired", "gave up BUSY", "acquired", "released"));
        forget();
        get(reader.releaseAsync());
        awaitTold("released");
    }

    @ParameterizedTest
    @OnBackEnds
    void aListenerThatThrowsHasNoEffect(BackEnd kind) throws Exception {
        CompletableFuture<Void> released = new CompletableFuture<>();
        LockListener failing = new LockListener() {
            @Override
            public void onAcquired(String lock, Duration waited) {
                throw new IllegalStateException("acquired");
            }

            @Override
            public void onReleased(String lock, Duration held) {
                released.complete(null);
                throw new IllegalStateException("released");
            }
        };
        LockHandle held =
                Mutex.on(client(kind), path, observed.withListener(failing)).acquire(LIMIT);
        assertHeld(held);
        get(held.releaseAsync());
        get(released);
    }
}
