package dev.baton.testing.harness;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;

/** Collects what one class logs until the test closes this object. Other tests can log at the same time. */
public final class CapturedLog implements AutoCloseable {
    private final Logger logger;
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    public CapturedLog(Class<?> type) {
        this(type.getName());
    }

    /** Collects what all classes below a package log. */
    public CapturedLog(String name) {
        // SLF4J holds this monitor while another test initializes it, and returns substitute loggers until then.
        synchronized (LoggerFactory.class) {
            logger = (Logger) LoggerFactory.getLogger(name);
        }
        events.start();
        logger.addAppender(events);
    }

    /** Returns the messages that contain the given text, such as the test's path. */
    public List<String> messagesWith(String text) {
        return List.copyOf(events.list).stream()
                .map(ILoggingEvent::getFormattedMessage)
                .filter(message -> message.contains(text))
                .toList();
    }

    /** Returns the warnings and errors that contain the given text. */
    public List<String> warningsWith(String text) {
        return atLeast(Level.WARN, text);
    }

    /** Returns the errors that contain the given text. */
    public List<String> errorsWith(String text) {
        return atLeast(Level.ERROR, text);
    }

    private List<String> atLeast(Level level, String text) {
        synchronized (events) { // the appender adds events under this lock
            return events.list.stream()
                    .filter(event -> event.getLevel().isGreaterOrEqual(level))
                    .map(ILoggingEvent::getFormattedMessage)
                    .filter(message -> message.contains(text))
                    .toList();
        }
    }

    @Override
    public void close() {
        logger.detachAppender(events);
    }
}
