package dev.baton.server.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.server.internal.FaultHooks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checks that the server receives every error that Netty would only log. */
class GuardedEventLoopTest {
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final ServerEventLoop eventLoop = ServerEventLoop.create(errors::add, FaultHooks.NONE);

    @AfterEach
    void close() {
        eventLoop.close();
    }

    @Test
    void whateverEscapesFromATaskIsReported() {
        Error error = new OutOfMemoryError("made by the test");
        RuntimeException exception = new IllegalStateException("made by the test");
        eventLoop.executor().execute(() -> {
            throw error;
        });
        awaitErrors(1);
        eventLoop
                .executor()
                .schedule(
                        () -> eventLoop.executor().execute(() -> {
                            throw exception;
                        }),
                        1,
                        TimeUnit.MILLISECONDS);
        awaitErrors(2);
        assertThat(errors).containsExactly(error, exception);
    }

    @Test
    void anErrorOnAWorkerThreadIsReported() {
        Error error = new OutOfMemoryError("made by the test");
        eventLoop
                .workerThreads("worker")
                .newThread(() -> {
                    throw error;
                })
                .start();
        awaitErrors(1);
        assertThat(errors).containsExactly(error);
    }

    @Test
    void aResultThatComesAfterTheEndOfTheEventLoopIsNoError() throws InterruptedException {
        Thread worker = eventLoop
                .workerThreads("worker")
                .newThread(() -> eventLoop
                        .executor()
                        .execute(() -> errors.add(new IllegalStateException("the event loop has ended"))));
        eventLoop.close();
        worker.start();
        worker.join();
        assertThat(errors).isEmpty();
    }

    private void awaitErrors(int count) {
        await().atMost(Duration.ofSeconds(60)).until(() -> errors.size() == count);
    }
}
