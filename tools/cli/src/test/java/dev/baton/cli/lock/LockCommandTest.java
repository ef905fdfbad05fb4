package dev.baton.cli.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class LockCommandTest {
    /**
     * On a signal, the command must wait for the lock's release. Otherwise the JVM could exit before that request has
     * been sent.
     */
    @Test
    void aSignalEndsTheCommandAndWaitsForTheRelease() throws IOException {
        Process process = new ProcessBuilder("sleep", "60").start();
        CountDownLatch released = new CountDownLatch(1);
        CompletableFuture<Void> end = CompletableFuture.runAsync(
                () -> LockCommand.end(process, () -> fail("the lock must stay"), released),
                task -> new Thread(task).start());

        assertThat(process.onExit().orTimeout(20, TimeUnit.SECONDS).join().isAlive())
                .isFalse();
        assertThatThrownBy(() -> end.get(300, TimeUnit.MILLISECONDS)).isInstanceOf(TimeoutException.class);
        released.countDown();
        end.orTimeout(20, TimeUnit.SECONDS).join();
    }

    /**
     * A signal while waiting for the lock must close the session. Otherwise the next client would have to wait until it
     * expires.
     */
    @Test
    void aSignalDuringTheWaitEndsTheSession() {
        CountDownLatch released = new CountDownLatch(1);
        LockCommand.end(null, released::countDown, released);
        assertThat(released.getCount()).isZero();
    }
}
