package dev.baton.client.error;

import java.io.Serial;
import org.jspecify.annotations.Nullable;

/**
 * A request to the ensemble failed. Blocking methods throw this exception, and futures fail with it directly.
 *
 * <p>The client creates it on an internal thread, without a stack trace. A blocking method adds the stack trace of the
 * caller.
 */
public abstract sealed class BatonException extends RuntimeException
        permits ServerErrorException,
                OutcomeUnknownException,
                SessionExpiredException,
                AuthFailedException,
                ClientClosedException,
                OverloadedException,
                RequestTooLargeException,
                ResponseTooLargeException,
                DeadlineExceededException,
                ProtocolViolationException,
                RecipeException {
    @Serial
    private static final long serialVersionUID = 1L;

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
     * Returns whether the same request can succeed later without another change. If {@link #applied()} is
     * {@code UNKNOWN} as well, the request may take effect twice.
     */
    public abstract boolean retryable();

    /** Returns the path of the request as the caller gave it, or null if the request has none. */
    public final @Nullable String path() {
        return context.path();
    }

    /** Returns the operation, for example {@code setData}. */
    public final String operation() {
        return context.operation();
    }

    /**
     * Returns the last zxid that the client had seen. For a write that the server refused, this is the zxid of the
     * refusal.
     */
    public final long zxid() {
        return context.zxid();
    }

    /** Returns the circumstances of the failure, or null if the request never reached a session. */
    public final @Nullable RequestDiagnostics diagnostics() {
        return context.diagnostics();
    }

    /** Returns the number of the error, its likely cause and a remedy. */
    public final ErrorAdvice advice() {
        return ErrorAdvice.of(this);
    }

    /** Returns what happened, followed by the number of the error and the circumstances. */
    @Override
    public final String getMessage() {
        RequestDiagnostics diagnostics = context.diagnostics();
        return super.getMessage() + " [" + advice().id() + (diagnostics == null ? "" : " " + diagnostics) + "]";
    }

    /**
     * Does nothing in the constructor, since the exception has no stack trace at first. Later calls add the stack
     * trace.
     */
    @Override
    @SuppressWarnings(
            "UnsynchronizedOverridesSynchronized") // the method of the superclass synchronizes where this is necessary
    public final Throwable fillInStackTrace() {
        return constructed ? super.fillInStackTrace() : this;
    }
}
