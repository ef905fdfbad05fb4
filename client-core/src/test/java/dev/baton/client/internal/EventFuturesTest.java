package dev.baton.client.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EventFuturesTest {
    private CompletableFuture<String> event = new CompletableFuture<>();
    private final EventFutures<String> futures =
            new EventFutures<>(() -> CallbackFuture.of(Futures.copyOf(event), Runnable::run, unused -> {}));

    private void poll() {
        for (int i = 0; i < 2 * EventFutures.PENDING_MAX; i++) {
            assertThat(futures.get()).isNotDone();
        }
    }

    @Test
    void cancelledFuturesDoNotCountTowardTheLimit() {
        for (int i = 0; i < 2 * EventFutures.PENDING_MAX; i++) {
            assertThat(futures.get().cancel(false)).isTrue();
        }

        assertThat(event.getNumberOfDependents()).isZero();
    }

    @Test
    void noCallerCanCompleteTheFutureOfAnother() {
        poll();
        CompletableFuture<String> kept = futures.get();

        futures.get().cancel(false);
        futures.get().complete("forged");
        futures.get().completeExceptionally(new IllegalStateException());
        futures.get().completeOnTimeout("late", 1, TimeUnit.NANOSECONDS).join();
        futures.get()
                .orTimeout(1, TimeUnit.NANOSECONDS)
                .exceptionally(error -> "late")
                .join();
        assertThat(CallbackFuture.awaited(futures.get()).cancel(false)).isTrue();

        assertThat(event.getNumberOfDependents()).isEqualTo(EventFutures.PENDING_MAX + 1);
        event.complete("lost");
        assertThat(kept).isCompletedWithValue("lost");
    }

    @Test
    void anEventCanHappenAgain() {
        poll();
        event.complete("first");
        event = new CompletableFuture<>();
        poll();
        CompletableFuture<String> second = futures.get();

        event.completeExceptionally(new IllegalStateException());

        assertThat(second).isCompletedExceptionally();
    }
}
