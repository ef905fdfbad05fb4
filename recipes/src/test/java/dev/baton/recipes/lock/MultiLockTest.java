package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class MultiLockTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    @Test
    void foreignLocksAreRejected() {
        for (FencedLock foreign : List.of(mock(FencedLock.class), mock(Mutex.class), mock(CohortLock.class))) {
            assertThatThrownBy(() -> MultiLock.of(List.of(foreign)))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected a Mutex");
            assertThatThrownBy(() -> CohortLock.of(foreign, 1))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContaining("expected a Mutex");
        }
    }

    @Test
    void aLockThatThrowsFailsTheAcquisition() throws IOException {
        LockOptions broken = LockOptions.DEFAULT.withTrace(() -> {
            throw new NoClassDefFoundError("on purpose");
        });
        try (SilentServer silent = new SilentServer()) {
            MultiLock lock = MultiLock.of(List.of(CohortLock.of(Mutex.on(silent.client(), "/a", broken), 1)));

            assertThat(lock.tryAcquireAsync())
                    .failsWithin(LIMIT)
                    .withThrowableThat()
                    .withMessageContaining("on purpose");
        }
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
        NodeHandle part = mock(NodeHandle.class);
        List<Consumer<LockState>> listeners = new ArrayList<>();
        when(part.lost()).thenReturn(lost);
        when(part.state()).thenReturn(afterRelease);
        when(part.revocationRequested()).thenReturn(new CompletableFuture<>());
        when(part.follow(any(), any())).then(call -> {
            listeners.add(call.getArgument(1));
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
            FencedLock first = Mutex.on(silent.client(), "/a");
            FencedLock second = Mutex.on(silent.client(), "/b", options);
            FencedLock third =
                    DistributedReadWriteLock.on(silent.client(), "/c", options).readLock();
            CompletableFuture<MultiLockHandle> all =
                    MultiLock.of(List.of(first, second, third)).acquireAsync(LIMIT);
            assertThat(tracedOn).containsExactly(Thread.currentThread(), Thread.currentThread());
            all.cancel(false);
        }
    }
}
