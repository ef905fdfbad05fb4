package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import dev.baton.client.error.ErrorContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class LockFailuresTest {
    private final CompletableFuture<LockHandle> acquisition = new CompletableFuture<>();
    private final CompletableFuture<Optional<LockHandle>> result =
            LockFailures.emptyAfterTimeout(acquisition, LockHandle::release);
    private final LockHandle handle = mock(LockHandle.class);

    @Test
    void anAcquiredLockIsTheResult() {
        acquisition.complete(handle);
        assertThat(result).isCompletedWithValue(Optional.of(handle));
    }

    @Test
    void aTimeoutIsAnEmptyResult() {
        acquisition.completeExceptionally(
                new LockTimeoutException(new ErrorContext("lock", "/lock", 0), Duration.ofSeconds(1), "test", true));
        assertThat(result).isCompletedWithValue(Optional.empty());
    }

    @Test
    void anotherFailureIsAFailure() {
        acquisition.completeExceptionally(new IllegalStateException("test"));
        assertThat(result)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(IllegalStateException.class);
    }

    @Test
    void cancellingTheResultCancelsTheAcquisition() {
        result.cancel(false);
        assertThat(acquisition).isCancelled();
    }

    @Test
    void completingTheResultCancelsTheAcquisition() {
        result.complete(Optional.empty());
        assertThat(acquisition).isCancelled();
    }

    @Test
    void aLockThatArrivesAfterTheResultIsReleased() {
        CompletableFuture<LockHandle> tooLateToCancel = new CompletableFuture<>() {
            @Override
            public boolean cancel(boolean interrupt) {
                return false;
            }
        };
        LockFailures.emptyAfterTimeout(tooLateToCancel, LockHandle::release).complete(Optional.empty());
        tooLateToCancel.complete(handle);
        verify(handle).release();
    }
}
