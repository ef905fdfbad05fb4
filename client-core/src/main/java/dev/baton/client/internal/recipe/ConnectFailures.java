package dev.baton.client.internal.recipe;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import org.jspecify.annotations.Nullable;

/** Classifies the errors of calls to service instances, for the load balancers. */
public final class ConnectFailures {
    private ConnectFailures() {}

    /** Returns whether the error means that the instance accepts no connections, because it or its machine is down. */
    public static boolean isUnreachable(@Nullable Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            // Only the message distinguishes a socket's connect timeout from its read timeout.
            boolean timedOut = cause instanceof SocketTimeoutException
                    && String.valueOf(cause.getMessage()).contains("Connect timed out");
            if (timedOut || cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
                return true;
            }
        }
        return false;
    }
}
