package dev.baton.testing;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggerContextListener;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.AppenderBase;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Keeps the most recent log lines of all embedded servers, along with their thread names. Thread-safe. */
final class LogbackLines extends AppenderBase<ILoggingEvent> implements LoggerContextListener {
    private static final String SERVERS = "dev.baton.server";
    private static final int LINES_MAX = 20_000;

    private static @Nullable LogbackLines kept;

    private final Deque<Line> lines = new ArrayDeque<>();

    private record Line(String thread, String text) {}

    static synchronized void keep() {
        if (kept == null && LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
            LogbackLines made = new LogbackLines();
            made.setContext(context);
            made.start();
            made.onStart(context);
            context.addListener(made);
            kept = made;
        }
    }

    /** Returns the log output of the given threads, or empty if the tests do not use Logback. */
    static synchronized Optional<String> of(List<String> threads) {
        return Optional.ofNullable(kept).map(log -> log.text(threads));
    }

    private String text(List<String> threads) {
        synchronized (lines) {
            return lines.stream()
                    .filter(line -> threads.contains(line.thread()))
                    .map(Line::text)
                    .collect(Collectors.joining());
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        // Logback 1.2, which goes with SLF4J 1.7, lacks getInstant().
        String text = Instant.ofEpochMilli(event.getTimeStamp()) + " " + event.getLevel() + " "
                + event.getFormattedMessage() + "\n" + ThrowableProxyUtil.asString(event.getThrowableProxy());
        synchronized (lines) {
            if (lines.size() == LINES_MAX) {
                lines.removeFirst();
            }
            lines.addLast(new Line(event.getThreadName(), text));
        }
    }

    /** Keeps this listener registered when Spring Boot reconfigures logging, which removes all appenders. */
    @Override
    public boolean isResetResistant() {
        return true;
    }

    @Override
    public void onStart(LoggerContext context) {
        Logger logger = context.getLogger(SERVERS);
        if (!logger.isAttached(this)) {
            logger.addAppender(this);
        }
    }

    @Override
    public void onReset(LoggerContext context) {
        start();
        onStart(context);
    }

    @Override
    public void onStop(LoggerContext context) {}

    @Override
    public void onLevelChange(Logger logger, Level level) {}
}
