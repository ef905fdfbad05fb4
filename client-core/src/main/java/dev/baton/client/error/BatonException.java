package dev.baton.client.error;

import java.io.Serial;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The base class of exceptions for failed requests. Blocking methods throw it, and futures fail with it directly,
 * without a wrapper.
 *
 * <p>The client creates the exception on an internal thread, without a stack trace. Blocking methods fill in the
 * caller's stack trace.
 */
public abstract sealed class BatonException extends RuntimeException
        permits ServerErrorException,
                OutcomeUnknownException,
                SessionExpiredException,
                AuthFailedException,
                ClientClosedException,
                RequestInterruptedException,
                OverloadedException,
                RequestTooLargeException,
                ResponseTooLargeException,
                DeadlineExceededException,
                ProtocolViolationException,
                RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** The errors that the client raises itself, in the order of their ids. Add new ones at the end. */
    private static final List<Class<?>> CLIENT_ERRORS = List.of(
            OutcomeUnknownException.class,
            SessionExpiredException.class,
            AuthFailedException.class,
            ClientClosedException.class,
            OverloadedException.class,
            RequestTooLargeException.class,
            ResponseTooLargeException.class,
            DeadlineExceededException.class,
            ProtocolViolationException.class,
            RequestInterruptedException.class);

    private final ErrorContext context;
    private final Applied applied;
    private final boolean constructed;

    BatonException(String message, ErrorContext context, Applied applied, @Nullable Throwable cause) {
        super(message, cause);
        this.context = context;
        this.applied = applied;
        this.constructed = true;
    }

    /** Returns whether the request may have changed data. */
    public final Applied applied() {
        return applied;
    }

    /**
     * Returns whether the request may succeed if it is simply retried. If {@link #applied()} is {@code UNKNOWN}, a
     * retry may apply the request twice.
     */
    public abstract boolean retryable();

    /** Returns the request's path as the caller specified it, or null if the request has none. */
    public final @Nullable String path() {
        return context.path();
    }

    /** Returns the operation, for example {@code setData}. */
    public final String operation() {
        return context.operation();
    }

    /**
     * Returns the last zxid that the client had seen. For a write that the server rejected, this is the zxid of the
     * rejection.
     */
    public final long zxid() {
        return context.zxid();
    }

    /** Returns details about the connection and session, or null if the request never reached a session. */
    public final @Nullable RequestDiagnostics diagnostics() {
        return context.diagnostics();
    }

    /** Returns the stable id under which {@code docs/errors.md} explains the error: {@code BTN-} and four digits. */
    public final String errorId() {
        return this instanceof ServerErrorException refused
                ? "BTN-" + (2000 + Math.abs(refused.code().code()))
                : idOf(getClass());
    }

    static String idOf(Class<?> type) {
        int index = CLIENT_ERRORS.indexOf(type);
        return "BTN-" + (index < 0 ? 3000 : 1001 + index);
    }

    /** Returns what happened, followed by the error id and the diagnostics. */
    @Override
    public final String getMessage() {
        if (!constructed) {
            return getClass().getSimpleName(); // Mockito's thenThrow(Class) runs no constructor
        }
        RequestDiagnostics diagnostics = context.diagnostics();
        return super.getMessage() + " [" + errorId() + (diagnostics == null ? "" : " " + diagnostics) + "]";
    }

    /**
     * Fills in the stack trace, except when called from the constructor, so that creating the exception stays cheap.
     */
    @Override
    @SuppressWarnings("UnsynchronizedOverridesSynchronized") // the superclass method is already synchronized
    public final Throwable fillInStackTrace() {
        return constructed ? super.fillInStackTrace() : this;
    }
}
