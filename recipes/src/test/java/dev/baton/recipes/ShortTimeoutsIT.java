package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.BatonException;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.barrier.DistributedBarrier;
import dev.baton.recipes.barrier.DistributedCountDownLatch;
import dev.baton.recipes.barrier.DistributedDoubleBarrier;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.lock.CohortLock;
import dev.baton.recipes.lock.DistributedReadWriteLock;
import dev.baton.recipes.lock.DistributedSemaphore;
import dev.baton.recipes.lock.FencedLock;
import dev.baton.recipes.lock.JavaLock;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.MultiLock;
import dev.baton.recipes.lock.Mutex;
import dev.baton.recipes.queue.SimpleQueue;
import dev.baton.recipes.queue.WorkQueue;
import dev.baton.testing.harness.BackEnd;
import dev.baton.testing.harness.OnBackEnds;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A timeout limits only the wait for other participants, so a call with a tiny timeout succeeds if there is nobody to
 * wait for.
 */
class ShortTimeoutsIT extends RecipeSuite {
    private static final Duration TINY = Duration.ofNanos(1);

    private interface Call {
        boolean succeeds(BatonClient client, String path) throws Exception;
    }

    private enum Unblocked {
        MUTEX((client, path) -> acquires(Mutex.on(client, path))),
        JAVA_LOCK((client, path) -> {
            JavaLock lock = Mutex.on(client, path).asJavaLock();
            boolean locked = lock.tryLock(1, TimeUnit.NANOSECONDS);
            if (locked) {
                lock.unlock();
            }
            return locked;
        }),
        READ_LOCK((client, path) ->
                acquires(DistributedReadWriteLock.on(client, path).readLock())),
        WRITE_LOCK((client, path) ->
                acquires(DistributedReadWriteLock.on(client, path).writeLock())),
        MULTI_LOCK((client, path) -> MultiLock.of(List.of(Mutex.on(client, path + "/a"), Mutex.on(client, path + "/b")))
                .tryAcquire(TINY)
                .isPresent()),
        COHORT((client, path) -> acquires(CohortLock.of(Mutex.on(client, path), 3))),
        SEMAPHORE((client, path) ->
                DistributedSemaphore.on(client, path, 2).tryAcquire(2, TINY).isPresent()),
        SHARED_LIMIT((client, path) -> {
            try (DistributedSemaphore semaphore = DistributedSemaphore.on(client, path, path + "-limit", 1)) {
                return semaphore.tryAcquire(TINY).isPresent();
            }
        }),
        BARRIER((client, path) -> DistributedBarrier.on(client, path).await(TINY)),
        LATCH((client, path) -> DistributedCountDownLatch.on(client, path, 0).await(TINY)),
        DOUBLE_BARRIER((client, path) ->
                DistributedDoubleBarrier.on(client, path, 1).enter(TINY).leave(TINY)),
        SIMPLE_QUEUE((client, path) -> {
            try (SimpleQueue<String> queue = SimpleQueue.on(client, path, DataCodec.utf8())) {
                queue.put("item");
                return queue.poll(TINY).isPresent();
            }
        }),
        WORK_QUEUE((client, path) -> {
            try (WorkQueue<String> queue = WorkQueue.on(client, path, DataCodec.utf8())) {
                queue.put("item");
                return queue.poll(TINY).isPresent();
            }
        });

        @SuppressWarnings("ImmutableEnumChecker") // the lambdas are stateless
        private final Call call;

        Unblocked(Call call) {
            this.call = call;
        }
    }

    private static boolean acquires(FencedLock lock) throws InterruptedException {
        Optional<LockHandle> handle = lock.tryAcquire(TINY);
        handle.ifPresent(LockHandle::release);
        return handle.isPresent();
    }

    private BatonClient connected(BackEnd kind) throws Exception {
        BatonClient client = client(kind);
        get(client.createAsync(path, null, CreateOptions.DEFAULT.withParents().withOverwrite()));
        return client;
    }

    private interface Attempt<T> {
        T at(String path) throws Exception;
    }

    /** Retries a failed attempt only if it took longer than the reply timeout, which can happen on a busy machine. */
    private static <T> T unlessStalled(BatonClient client, String path, Predicate<T> succeeded, Attempt<T> attempt)
            throws Exception {
        for (int i = 1; ; i++) {
            long start = System.nanoTime();
            T result = attempt.at(path + "-" + i);
            boolean stalled =
                    System.nanoTime() - start >= Waits.replyTimeout(client).toNanos();
            if (succeeded.test(result) || !stalled || i == 5) {
                return result;
            }
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aTinyTimeoutSucceedsIfNobodyIsInTheWay(BackEnd kind) throws Exception {
        BatonClient client = connected(kind);
        List<String> failed = new ArrayList<>();
        for (Unblocked recipe : Unblocked.values()) {
            failed.addAll(unlessStalled(client, path + "/" + recipe, List::isEmpty, at -> {
                try {
                    return recipe.call.succeeds(client, at) ? List.<String>of() : List.of(recipe.name());
                } catch (BatonException e) {
                    return List.of(recipe + ": " + e);
                }
            }));
        }
        assertThat(failed).isEmpty();
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aTinyTimeoutDoesNotWaitForOthers(BackEnd kind) throws Exception {
        BatonClient client = connected(kind);
        Mutex mutex = Mutex.on(client, path + "/mutex");
        DistributedSemaphore semaphore = DistributedSemaphore.on(client, path + "/semaphore", 1);
        DistributedBarrier barrier = DistributedBarrier.on(client, path + "/barrier");
        closing(mutex.acquire(LIMIT));
        closing(semaphore.acquire(LIMIT));
        barrier.setBarrier();
        long start = System.nanoTime();

        assertThat(mutex.tryAcquire(TINY)).isEmpty();
        assertThat(CohortLock.of(mutex, 3).tryAcquire(TINY)).isEmpty();
        assertThat(semaphore.tryAcquire(TINY)).isEmpty();
        assertThat(barrier.await(TINY)).isFalse();
        assertThat(closing(WorkQueue.on(client, path + "/queue", DataCodec.utf8()))
                        .poll(TINY))
                .isEmpty();

        if (kind.isSimulated()) { // an upper bound is reliable only in virtual time
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(2));
        }
        awaitChildren(kind, path + "/mutex", 1);
        awaitChildren(kind, path + "/semaphore/leases", 1);
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void simultaneousCallersGetAllFreePermitsAndNoMore(BackEnd kind) throws Exception {
        BatonClient client = connected(kind);
        for (Duration timeout : List.of(Duration.ZERO, TINY)) {
            int granted = unlessStalled(client, path + "/" + timeout.toNanos(), count -> count >= 8, at -> {
                DistributedSemaphore semaphore = DistributedSemaphore.on(client, at, 9);
                closing(semaphore.acquire(LIMIT));

                var calls = Stream.generate(() -> semaphore.tryAcquireAsync(timeout))
                        .limit(12)
                        .toList();

                int count = 0;
                for (var call : calls) {
                    count += get(call).isPresent() ? 1 : 0;
                }
                return count;
            });
            assertThat(granted).as("permits with a timeout of %s", timeout).isEqualTo(8);
        }
    }

    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aCallerThatDoesNotWaitStaysBehindABlockedOne(BackEnd kind) throws Exception {
        DistributedSemaphore semaphore = DistributedSemaphore.on(connected(kind), path, 3);
        LockHandle one = semaphore.acquire(LIMIT);
        CompletableFuture<LockHandle> all = semaphore.acquireAsync(3, LIMIT);
        awaitChildren(kind, path + "/leases", 4);

        assertThat(semaphore.tryAcquire()).isEmpty();
        assertThat(semaphore.tryAcquire(TINY)).isEmpty();

        one.release();
        get(all).release();
    }

    /**
     * A thread's own release must not block its next attempt, even if the event loop is still completing the
     * acquisition. To force that order, the test releases the lock on the event loop.
     */
    @ParameterizedTest
    @OnBackEnds(calm = true)
    void aTryIsNotBlockedByTheCallersOwnRelease(BackEnd kind) throws Exception {
        BatonClient client = RecipeContext.of(client(kind)).client();
        List<FencedLock> locks = List.of(
                Mutex.on(client, path + "/mutex"),
                DistributedReadWriteLock.on(client, path + "/shared").writeLock());
        for (FencedLock lock : locks) {
            CompletableFuture<Optional<LockHandle>> second = lock.acquireAsync(LIMIT)
                    .thenCompose(first -> {
                        first.release();
                        return lock.tryAcquireAsync();
                    });

            assertThat(get(second)).as("%s", lock).isPresent();
        }
    }
}
