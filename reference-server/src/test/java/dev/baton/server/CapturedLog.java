package dev.baton.server;

import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects the messages that one class logs until the test closes this object. */
public final class CapturedLog implements AutoCloseable {
    private final Logger logger;
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    private CapturedLog(String name) {
        // While another thread initializes SLF4J, it returns loggers of a different type.
        logger = (Logger)
                await().pollDelay(Duration.ZERO).until(() -> LoggerFactory.getLogger(name), Logger.class::isInstance);
        events.start();
        logger.addAppender(events);
    }

    public static CapturedLog of(Class<?> type) {
        return of(type.getName());
    }

    /** Collects the messages of the logger with this name and of the loggers below it. */
    public static CapturedLog of(String logger) {
        return new CapturedLog(logger);
    }

    public List<String> messages() {
        return List.copyOf(events.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Override
    public void close() {
        logger.detachAppender(events);
    }
}
