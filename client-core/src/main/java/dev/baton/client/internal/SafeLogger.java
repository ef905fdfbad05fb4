package dev.baton.client.internal;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * A logger that drops a message if the log backend throws. Otherwise a log line could stop the client. Messages have
 * SLF4J's format, with an optional exception as the last argument. Each message is one line, whatever its arguments
 * contain; only that exception's stack trace follows it.
 *
 * <p>It uses only what SLF4J 1.7 has, because many applications pin that version.
 */
public final class SafeLogger {
    private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}\\u2028\\u2029]+");

    private final Logger backend;

    SafeLogger(Logger backend) {
        this.backend = backend;
    }

    /** Returns a logger named after a class. */
    public static SafeLogger of(Class<?> owner) {
        return new SafeLogger(LoggerFactory.getLogger(owner));
    }

    /** Returns the logger of a public class that the caller must not depend on. */
    public static SafeLogger of(String className) {
        return new SafeLogger(LoggerFactory.getLogger(className));
    }

    /** Replaces line breaks and other control characters, with which a name or an error could forge a log line. */
    public static String oneLine(String text) {
        return CONTROLS.matcher(text).replaceAll(" ");
    }

    public void trace(String format, @Nullable Object... arguments) {
        log(Level.TRACE, format, arguments);
    }

    public void debug(String format, @Nullable Object... arguments) {
        log(Level.DEBUG, format, arguments);
    }

    public void info(String format, @Nullable Object... arguments) {
        log(Level.INFO, format, arguments);
    }

    public void warn(String format, @Nullable Object... arguments) {
        log(Level.WARN, format, arguments);
    }

    public void error(String format, @Nullable Object... arguments) {
        log(Level.ERROR, format, arguments);
    }

    /** Logs an error if the condition is true, and otherwise a warning. */
    public void errorOrWarn(boolean isError, String format, @Nullable Object... arguments) {
        log(isError ? Level.ERROR : Level.WARN, format, arguments);
    }

    private void log(Level level, String format, @Nullable Object[] arguments) {
        try {
            if (!isEnabled(level)) {
                return;
            }
            FormattingTuple formatted = MessageFormatter.arrayFormat(format, arguments);
            String line = oneLine(formatted.getMessage());
            Throwable error = formatted.getThrowable();
            if (backend instanceof LocationAwareLogger located) {
                // The backend skips this class when it looks for the caller.
                located.log(null, SafeLogger.class.getName(), level.toInt(), line, null, error);
                return;
            }
            switch (level) {
                case ERROR -> backend.error(line, error);
                case WARN -> backend.warn(line, error);
                case INFO -> backend.info(line, error);
                case DEBUG -> backend.debug(line, error);
                case TRACE -> backend.trace(line, error);
            }
        } catch (Throwable e) {
            // logging itself failed, so there is nowhere to report this
        }
    }

    private boolean isEnabled(Level level) {
        return switch (level) {
            case ERROR -> backend.isErrorEnabled();
            case WARN -> backend.isWarnEnabled();
            case INFO -> backend.isInfoEnabled();
            case DEBUG -> backend.isDebugEnabled();
            case TRACE -> backend.isTraceEnabled();
        };
    }
}
