package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.data.CreateMode;
import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderLatch;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.LeaderOptions;
import dev.baton.recipes.leader.Leadership;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.framework.recipes.locks.InterProcessReadWriteLock;
import org.apache.curator.framework.recipes.locks.InterProcessSemaphoreMutex;
import org.junit.jupiter.params.ParameterizedTest;

/** Tests locks and elections on a path where another library's participants would not wait for them. */
class LayoutMismatchIT extends RecipeSuite {
    private static final String CURATOR_PREFIX = "_c_7d1e0c52-93b4-4a6f-8c21-5be07f3a9d10-";
    private static final LockOptions KAZOO = LockOptions.DEFAULT.withLayout(LockOptions.Layout.KAZOO);

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void aMutexFailsBesideCuratorsReadWriteLock(BackEnd on) throws Exception {
        new InterProcessReadWriteLock(curator(on), path).readLock().acquire();
        Mutex mutex = Mutex.on(client(on), path);

        for (FencedLock lock : List.of(mutex, CohortLock.of(mutex, 2))) {
            assertRejected(lock, "DistributedReadWriteLock");
        }
        assertThatThrownBy(() -> MultiLock.of(List.of(mutex)).acquire(LIMIT))
                .isInstanceOf(LayoutMismatchException.class);
        awaitChildren(on, path, 1);
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void otherLocksFailBesideCuratorsMutex(BackEnd on) throws Exception {
        new InterProcessMutex(curator(on), path).acquire();
        BatonClient client = client(on);
        DistributedReadWriteLock lock = DistributedReadWriteLock.on(client, path);

        assertRejected(lock.readLock(), "a Mutex");
        assertRejected(lock.writeLock(), "a Mutex");
        assertRejected(Mutex.on(client, path, KAZOO), "LockOptions.Layout.CURATOR");
    }

    @ParameterizedTest
    @OnBackEnds
    void aMutexFailsBesideKazooUnlessItHasItsLayout(BackEnd on) throws Exception {
        joinAs(on, "0b0e__lock__");
        BatonClient client = client(on);

        assertRejected(Mutex.on(client, path), "LockOptions.Layout.KAZOO");
        assertThat(Mutex.on(client, path, KAZOO).tryAcquire()).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(simulated = false)
    void curatorsSemaphoreMutexNeedsASemaphore(BackEnd on) throws Exception {
        var theirs = new InterProcessSemaphoreMutex(curator(on), path);
        BatonClient client = client(on);
        DistributedSemaphore ours = closing(DistributedSemaphore.on(client, path, 1));

        theirs.acquire();
        assertRejected(Mutex.on(client, path), "DistributedSemaphore");
        assertThat(ours.tryAcquire()).isEmpty();
        theirs.release();

        closing(ours.acquire(LIMIT));
        assertThat(theirs.acquire(200, TimeUnit.MILLISECONDS)).isFalse();
    }

    @ParameterizedTest
    @OnBackEnds
    void nestedLocksAndOtherZnodesAreNoMismatch(BackEnd on) throws Exception {
        joinAs(on, "leases/" + CURATOR_PREFIX + "lock-");
        joinAs(on, "locks/" + CURATOR_PREFIX + "latch-");
        joinAs(on, "release-");

        try (LockHandle lock = Mutex.on(client(on), path).acquire(LIMIT)) {
            assertHeld(lock);
        }
    }

    @ParameterizedTest
    @OnBackEnds
    void aLatchStaysOutUntilTheOtherLayoutHasLeft(BackEnd on) throws Exception {
        String theirs = joinAs(on, CURATOR_PREFIX + "latch-");

        Candidate ours = candidate(on, LeaderOptions.Layout.SELECTOR);

        assertThat(get(ours.failure)).hasMessageContainingAll(path, "LeaderOptions.Layout.LATCH");
        assertThat(ours.elected).isNotDone();
        get(observer(on).deleteAsync(theirs));
        get(ours.elected);
    }

    @ParameterizedTest
    @OnBackEnds
    void aLeaderStepsDownForALateSelectorAndNoFollowerTakesOver(BackEnd on) throws Exception {
        Candidate leader = candidate(on, LeaderOptions.Layout.LATCH);
        Leadership leadership = get(leader.elected);
        Candidate follower = candidate(on, LeaderOptions.Layout.LATCH);
        awaitChildren(on, path, 2);

        joinAs(on, CURATOR_PREFIX + "lock-");

        assertThat(get(leadership.ended())).isEqualTo(EndReason.LAYOUT_MISMATCH);
        assertThat(get(leader.failure)).hasMessageContainingAll(path, "LeaderOptions.Layout.SELECTOR");
        assertThat(get(follower.failure)).hasMessageContaining("LeaderOptions.Layout.SELECTOR");
        assertThat(follower.elected).isNotDone();
    }

    @ParameterizedTest
    @OnBackEnds
    void batonsLatchesCanChangeTheirLayoutOneAtATime(BackEnd on) throws Exception {
        LeaderLatch before = closing(LeaderLatch.on(client(on), path));
        before.start();
        Leadership leadership = get(before.elected());

        Candidate after = candidate(on, LeaderOptions.Layout.SELECTOR);
        awaitChildren(on, path, 2);
        assertThat(after.elected).isNotDone();
        before.close();

        get(after.elected);
        assertThat(get(leadership.ended())).isEqualTo(EndReason.CLOSED);
        assertThat(after.failure).isNotDone();
    }

    private void assertRejected(FencedLock lock, String remedy) {
        assertThatThrownBy(() -> lock.tryAcquire().ifPresent(LockHandle::release))
                .isInstanceOf(LayoutMismatchException.class)
                .hasMessageContainingAll(path, remedy);
        assertThatThrownBy(() -> lock.acquire(LIMIT).release()).isInstanceOf(LayoutMismatchException.class);
    }

    private String joinAs(BackEnd on, String prefix) throws Exception {
        CreateOptions options =
                CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL).withParents();
        return get(observer(on).createAsync(path + "/" + prefix, bytes("theirs"), options))
                .path();
    }

    private Candidate candidate(BackEnd on, LeaderOptions.Layout layout) {
        Candidate candidate = new Candidate();
        LeaderLatch latch = closing(LeaderLatch.on(client(on), path, LeaderOptions.DEFAULT.withLayout(layout)));
        latch.addListener(candidate);
        latch.start();
        return candidate;
    }

    private static final class Candidate implements LeaderListener {
        final CompletableFuture<Leadership> elected = new CompletableFuture<>();
        final CompletableFuture<Throwable> failure = new CompletableFuture<>();

        @Override
        public void onElected(Leadership leadership) {
            elected.complete(leadership);
        }

        @Override
        public void onEnded(Leadership leadership, EndReason reason) {}

        @Override
        public void onElectionFailed(Throwable cause) {
            failure.complete(cause);
        }
    }
}
