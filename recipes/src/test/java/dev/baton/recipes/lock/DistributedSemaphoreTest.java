package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.baton.recipes.internal.node.SilentServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DistributedSemaphoreTest {
    /** A timeout that elapses before the acquisition begins is reported through the future, like any other failure. */
    @Test
    void anInvalidTimeoutIsRejectedByTheCall() throws IOException {
        try (SilentServer silent = new SilentServer()) {
            DistributedSemaphore semaphore = DistributedSemaphore.on(silent.client(), "/permits", 1);
            assertThatIllegalArgumentException().isThrownBy(() -> semaphore.acquireAsync(Duration.ZERO));
        }
    }

    /**
     * The trace id must be captured when the method is called, since the acquisition can join the queue later and on
     * any thread.
     */
    @Test
    void anAcquisitionReadsItsTraceOnce() throws IOException {
        AtomicInteger asked = new AtomicInteger();
        LockOptions options = LockOptions.DEFAULT.withTrace(() -> "order " + asked.incrementAndGet());
        try (SilentServer silent = new SilentServer()) {
            assertThat(DistributedSemaphore.on(silent.client(), "/permits", 1, options)
                            .acquireAsync(Duration.ofHours(1)))
                    .isNotDone();
            assertThat(asked).hasValue(1);
        }
    }
}
