package dev.baton.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.recipes.internal.node.SilentServer;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class DistributedSemaphoreTest {
    /** The future reports a timeout that ends before the acquisition begins, like any other failure. */
    @Test
    void anExceptionOfTheQueueFailsTheAcquisition() throws IOException {
        try (SilentServer silent = new SilentServer()) {
            assertThat(DistributedSemaphore.on(silent.client(), "/permits", 1).acquireAsync(Duration.ZERO))
                    .failsWithin(Duration.ZERO)
                    .withThrowableThat()
                    .withCauseInstanceOf(IllegalArgumentException.class);
        }
    }

    /** The acquisition can enter the queue later, and on any thread. */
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
