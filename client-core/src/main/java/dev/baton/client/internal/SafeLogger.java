package dev.baton.client.internal;

import java.io.Serial;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.spi.LocationAwareLogger;

/** A logger that drops a message if the log backend throws. Otherwise a log line could stop the client. */
@SuppressWarnings("serial") // never serialized
public final class SafeLogger extends LegacyAbstractLogger {
    @Serial
    private static final long serialVersionUID = 1L;

    private final transient Logger backend;

    private SafeLogger(Logger backend) {
        this.backend = backend;
        this.name = backend.getName();
    }

    /** Returns a logger named after a class. */
    public static Logger of(Class<?> owner) {
        return new SafeLogger(LoggerFactory.getLogger(owner));
    }

    private boolean isEnabled(Level level) {
        try {
            return backend.isEnabledForLevel(level);
        } catch (Throwable e) {
            return false;
        }
    }

    @Override
    public boolean isTraceEnabled() {
        return isEnabled(Level.TRACE);
    }

    @Override
    public boolean isDebugEnabled() {
        return isEnabled(Level.DEBUG);
    }

    @Override
    public boolean isInfoEnabled() {
        return isEnabled(Level.INFO);
    }

    @Override
    public boolean isWarnEnabled() {
        return isEnabled(Level.WARN);
    }

    @Override
    public boolean isErrorEnabled() {
        return isEnabled(Level.ERROR);
    }

    /** Returns the class name that the backend skips when it looks for the code that logged a message. */
    @Override
    protected String getFullyQualifiedCallerName() {
        return AbstractLogger.class.getName();
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            String message,
            Object @Nullable [] arguments,
            @Nullable Throwable error) {
        try {
            if (backend instanceof LocationAwareLogger located) {
                located.log(marker, getFullyQualifiedCallerName(), level.toInt(), message, arguments, error);
            } else {
                backend.atLevel(level).setCause(error).log(message, arguments);
            }
        } catch (Throwable e) {
            // logging itself failed, so there is nowhere to report this
        }
    }
}
