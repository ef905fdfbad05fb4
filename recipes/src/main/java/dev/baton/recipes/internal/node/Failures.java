package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.ConnectionDiagnostics;
import dev.baton.client.error.Applied;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.BadVersionException;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NodeExistsException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Durations;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Classifies the failures of requests, and builds the exceptions that all recipes share. */
public final class Failures {
    private Failures() {}

    /** Returns whether the error is terminal, meaning that none of the client's later requests can succeed. */
    public static boolean isFinal(Throwable error) {
        return error instanceof ClientClosedException || error instanceof AuthFailedException;
    }

    /** Classifies a request failure for the recipes' state machines. */
    public static NodeFailure failureOf(Throwable error) {
        if (error instanceof NoNodeException
                || error instanceof NodeExistsException
                || error instanceof BadVersionException) {
            return NodeFailure.CONFLICT;
        }
        if (error instanceof BatonException known) {
            if (known.applied() == Applied.UNKNOWN) {
                return NodeFailure.OUTCOME_UNKNOWN;
            }
            return known.retryable() ? NodeFailure.TRANSIENT : NodeFailure.REFUSED;
        }
        return NodeFailure.REFUSED;
    }

    /** Returns whether a request that failed with this error may have been applied. */
    public static boolean isOutcomeUnknown(@Nullable Throwable error) {
        return error instanceof BatonException known && known.applied() == Applied.UNKNOWN;
    }

    /**
     * Returns the error for a call that failed after one of its writes may have been applied. The last error alone
     * describes only the last request, such as a retry that was never sent, and would wrongly claim that nothing
     * changed.
     */
    public static Throwable afterUnknownWrite(Throwable last) {
        if (!(last instanceof BatonException known) || isOutcomeUnknown(last)) {
            return last;
        }
        ErrorContext context = new ErrorContext(known.operation(), known.path(), known.zxid(), known.diagnostics());
        return last instanceof ClientClosedException
                ? new ClientClosedException(context, Applied.UNKNOWN)
                : new OutcomeUnknownException(
                        context, "an earlier write got no reply, and a later request failed: " + last.getMessage());
    }

    /** Returns null if the error is of the given harmless type, and rethrows it otherwise. */
    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    public static Void ignoring(Class<? extends BatonException> harmless, Throwable error) {
        Throwable cause = CallbackFuture.unwrapped(error);
        if (harmless.isInstance(cause)) {
            return null;
        }
        throw cause instanceof RuntimeException known ? known : new CompletionException(cause);
    }

    /** Returns the error context for a failed recipe operation. */
    public static ErrorContext context(String verb, String path, BatonClient client) {
        return new ErrorContext(verb, path, client.lastZxid());
    }

    /**
     * Returns the error for a change that was not applied before the caller's timeout, even if no single request timed
     * out.
     */
    public static DeadlineExceededException deadlineExceeded(ErrorContext context, BatonClient client) {
        return new DeadlineExceededException(context, Applied.NO, false, describeState(client));
    }

    /** Returns the error for a wait for other clients that has timed out. */
    public static DeadlineExceededException waitedTooLong(
            String verb, String path, BatonClient client, String missing, Duration timeout) {
        return new DeadlineExceededException(
                context(verb, path, client),
                missing + " within " + Durations.format(timeout) + " (" + describeState(client) + ")");
    }

    /**
     * Describes the state of the client for an error message. If the client is not connected, this includes the last
     * event.
     */
    public static String describeState(BatonClient client) {
        ConnectionState state = client.state();
        List<ConnectionDiagnostics.Entry> timeline = state == ConnectionState.CONNECTED
                ? List.of()
                : client.diagnostics().timeline();
        return "client " + state
                + (timeline.isEmpty()
                        ? ""
                        : "; " + timeline.get(timeline.size() - 1).event());
    }

    /** Adds the caller's stack trace to an error, which otherwise has none; see {@link BatonException}. */
    public static <E extends BatonException> E withStackTrace(E error) {
        error.fillInStackTrace();
        return error;
    }
}
