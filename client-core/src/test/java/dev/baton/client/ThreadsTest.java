package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/** Checks that no threads remain after the last client closes, which is when a container unloads the application. */
@Isolated("It waits for the end of all clients.")
@Timeout(120)
class ThreadsTest {
    /**
     * The time within which all threads must exit. Idle threads waiting for more work would stay for at least a second.
     */
    private static final long NANOS_MAX = 900_000_000;

    /** The maximum number of attempts. A heavily loaded host can delay a thread's exit, but not every time. */
    private static final int ATTEMPTS_MAX = 10;

    @Test
    void noneOutlivesTheLastClient() throws InterruptedException {
        long shortestNanos = Long.MAX_VALUE;
        for (int attempt = 0; attempt < ATTEMPTS_MAX && shortestNanos > NANOS_MAX; attempt++) {
            shortestNanos = Math.min(shortestNanos, nanosUntilThreadsEnd());
        }
        assertThat(shortestNanos).isLessThan(NANOS_MAX);
    }

    /**
     * Closing the client during a DNS lookup must not log a warning. Many programs close their client right after
     * startup, for example because of an invalid argument.
     */
    @Test
    void aClientThatClosesDuringTheLookUpOfANameLogsNoWarning() throws InterruptedException {
        awaitEnd("the threads of other tests");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        Logger logger = (Logger) LoggerFactory.getLogger("dev.baton.client");
        logger.addAppender(lines);
        try {
            CountDownLatch asked = new CountDownLatch(1);
            CountDownLatch answer = new CountDownLatch(1);
            BatonClient client =
                    BatonClient.connect(ClientOptions.of("somewhere:1").withNameResolver(host -> {
                        asked.countDown();
                        try {
                            answer.await();
                        } catch (InterruptedException e) {
                            throw new IllegalStateException(e);
                        }
                        throw new UnknownHostException(host);
                    }));
            asked.await();
            client.close();
            await("the event loop to end").atMost(Duration.ofSeconds(60)).until(() -> !isAlive("baton-client-loop"));
            answer.countDown();
            awaitEnd("the threads of the client");
            assertThat(lines.list)
                    .filteredOn(line -> line.getLevel().isGreaterOrEqual(Level.WARN))
                    .isEmpty();
        } finally {
            logger.detachAppender(lines);
        }
    }

    private static long nanosUntilThreadsEnd() throws InterruptedException {
        awaitEnd("the threads of other tests");
        try (FakeServer server = new FakeServer(FakeServer::wellBehaved)) {
            BatonClient client = BatonClient.connect(server.address());
            client.getDataAsync("/x").thenRun(() -> {}).join();
            client.close();
            long closed = System.nanoTime();
            awaitEnd("the threads of the client");
            return System.nanoTime() - closed;
        }
    }

    private static void awaitEnd(String threads) {
        await(threads)
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(60))
                .until(ThreadsTest::areGone);
    }

    private static boolean areGone() {
        return !isAlive("baton-c");
    }

    private static boolean isAlive(String prefix) {
        return Thread.getAllStackTraces().keySet().stream()
                .anyMatch(thread -> thread.getName().startsWith(prefix));
    }
}
