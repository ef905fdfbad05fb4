package dev.baton.server.admin;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.time.Duration;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Changes logger levels for ten minutes, so that a forgotten level cannot fill the disk. Requires Logback, which the
 * runnable server includes. Confined to the event loop.
 */
public final class LogLevels {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final Set<String> LEVELS = Set.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "OFF");
    private static final String LOGBACK = "ch.qos.logback.";

    private final ScheduledExecutorService timer;
    private final Map<String, Change> changes = new HashMap<>();

    /**
     * A temporary change to a logger's level.
     *
     * @param former the level before the first change, or null if the logger inherited its parent's level
     */
    private record Change(@Nullable Level former, Future<?> end) {}

    /** @param timer the event loop, which runs the timers that restore the levels */
    public LogLevels(ScheduledExecutorService timer) {
        this.timer = timer;
    }

    /** Executes {@code log_level} with the parameters {@code logger} and {@code level}. */
    static JsonObject change(AdminContext context) {
        String name = context.parameter("logger");
        String level = String.valueOf(context.parameter("level")).toUpperCase(Locale.ROOT);
        if (name == null || name.isEmpty() || !LEVELS.contains(level)) {
            throw AdminException.badRequest(
                    "Parameters logger and level are required, for example logger=dev.baton&level=DEBUG."
                            + " Allowed levels: TRACE, DEBUG, INFO, WARN, ERROR, OFF.");
        }
        if (!LoggerFactory.getILoggerFactory().getClass().getName().startsWith(LOGBACK)) {
            throw AdminException.unavailable(
                    "Log levels are managed by the application's logging library and cannot be changed here.");
        }
        context.info().logLevels().set(name, level);
        return new JsonObject().with("logger", name).with("level", level).with("seconds", LIMIT.toSeconds());
    }

    private void set(String name, String level) {
        Logger logger = (Logger) LoggerFactory.getLogger(name);
        Change earlier = changes.remove(name);
        if (earlier != null) {
            earlier.end().cancel(false);
        }
        Level former = earlier == null ? logger.getLevel() : earlier.former();
        logger.setLevel(Level.toLevel(level));
        Future<?> end = timer.schedule(() -> restore(name), LIMIT.toSeconds(), TimeUnit.SECONDS);
        changes.put(name, new Change(former, end));
    }

    /** Restores a logger's previous level. */
    void restore(String name) {
        Change change = changes.remove(name);
        if (change != null) {
            ((Logger) LoggerFactory.getLogger(name)).setLevel(change.former());
        }
    }
}
