package dev.baton.recipes.internal.starter;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Classifies the errors of calls to service instances, for the load balancers. */
public final class ConnectFailures {
    /** The JDK's plain socket, and the socket of a {@code SocketChannel}. */
    private static final Set<String> SOCKETS = Set.of("java.net.Socket", "sun.nio.ch.SocketAdaptor");

    private ConnectFailures() {}

    /** Returns whether the error means that the instance accepts no connections, because it or its machine is down. */
    public static boolean isUnreachable(@Nullable Throwable error) {
        for (Throwable cause = error; cause != null; cause = cause.getCause()) {
            boolean timedOut = cause instanceof SocketTimeoutException && isFromConnect(cause);
            if (timedOut || cause instanceof ConnectException || cause instanceof NoRouteToHostException) {
                return true;
            }
        }
        return false;
    }

    /** A socket throws the same type when a connect and a read time out, so only the origin distinguishes them. */
    private static boolean isFromConnect(Throwable timeout) {
        return Stream.of(timeout.getStackTrace())
                .anyMatch(frame -> SOCKETS.contains(frame.getClassName())
                        && frame.getMethodName().equals("connect"));
    }
}
