package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.SilentServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class MultiLockTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final List<String> asked = new CopyOnWriteArrayList<>();

    /** Returns a lock that only records its acquisitions. */
    private FencedLock noted(String path, CompletableFuture<LockHandle> acquisition) {
        FencedLock lock = mock(FencedLock.class);
        when(lock.path()).thenReturn(path);
        when(lock.acquireAsync(any())).then(call -> {
            asked.add(path);
            return acquisition;
        });
        when(lock.tryAcquireAsync()).thenThrow(new NoClassDefFoundError("on purpose"));
        return lock;
    }

    private FencedLock noted(String path) {
        return noted(path, new CompletableFuture<>());
    }

    @Test
    void locksAreAcquiredOneAfterTheOther() {
        CompletableFuture<LockHandle> acquisition = new CompletableFuture<>();
        FencedLock first = noted("/a", acquisition);
        CompletableFuture<MultiLockHandle> both =
                MultiLock.of(List.of(noted("/b"), first)).acquireAsync(LIMIT);
        await().atMost(LIMIT).until(() -> !asked.isEmpty());
        both.cancel(false);
        await().atMost(LIMIT).until(acquisition::isCancelled);
        assertThat(asked).containsExactly("/a");
    }

    @Test
    void aLockThatThrowsFailsTheAcquisition() {
        CompletableFuture<Optional<MultiLockHandle>> both =
                MultiLock.of(List.of(noted("/b"), noted("/a"))).tryAcquireAsync();

        assertThatThrownBy(both::get)
                .isInstanceOf(ExecutionException.class)
                .cause()
                .hasMessage("on purpose");
    }

    @Test
    void aPartThatIsLostDuringTheReleaseDoesNotMakeTheHandleLost() {
        CompletableFuture<LostReason> loss = new CompletableFuture<>();
        LockHandle releasedLast = part(loss, LockState.LOST);
        LockHandle releasedFirst = part(new CompletableFuture<>(), LockState.RELEASED);
        MultiHandle both = new MultiHandle(
                List.of("/a", "/b"), RecipeContext.withoutClient(), List.of(releasedLast, releasedFirst));

        both.release();
        loss.complete(LostReason.NODE_DELETED);

        assertThat(both.lost).isNotDone();
        assertThat(both.state()).isEqualTo(LockState.RELEASED);
    }

    /** Returns a handle that reports the given state when it is released. */
    private static LockHandle part(CompletableFuture<LostReason> lost, LockState afterRelease) {
        LockHandle part = mock(LockHandle.class);
        List<Consumer<LockState>> listeners = new ArrayList<>();
        when(part.lost()).thenReturn(lost);
        when(part.state()).thenReturn(afterRelease);
        when(part.revocationRequested()).thenReturn(new CompletableFuture<>());
        when(part.addListener(any())).then(call -> {
            listeners.add(call.getArgument(0));
            return null;
        });
        doAnswer(call -> {
                    listeners.forEach(listener -> listener.accept(afterRelease));
                    return null;
                })
                .when(part)
                .release();
        return part;
    }

    /**
     * All parts must carry the caller's trace id. It is often thread-local, but the second lock can be acquired on any
     * thread.
     */
    @Test
    void allLocksHaveTheTraceOfTheCall() throws IOException {
        List<Thread> tracedOn = new CopyOnWriteArrayList<>();
        LockOptions options = LockOptions.DEFAULT.withTrace(() -> {
            tracedOn.add(Thread.currentThread());
            return "order 7";
        });
        try (SilentServer silent = new SilentServer()) {
            CompletableFuture<LockHandle> acquisition = new CompletableFuture<>();
            FencedLock first = noted("/a", acquisition);
            FencedLock second = Mutex.on(silent.client(), "/b", options);
            FencedLock third =
                    DistributedReadWriteLock.on(silent.client(), "/c", options).readLock();
            CompletableFuture<MultiLockHandle> all =
                    MultiLock.of(List.of(first, second, third)).acquireAsync(LIMIT);
            LockHandle handle = mock(LockHandle.class);
            when(handle.lost()).thenReturn(new CompletableFuture<>());
            CompletableFuture.runAsync(() -> acquisition.complete(handle)).join();
            assertThat(tracedOn).containsExactly(Thread.currentThread(), Thread.currentThread());
            all.cancel(false);
        }
    }
}
