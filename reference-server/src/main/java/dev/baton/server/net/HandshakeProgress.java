package dev.baton.server.net;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * How far an accepted connection has come with its handshake. At a limit, this decides which connection is evicted to
 * make room for a new one. Refusing the new one instead would let anyone lock a port with idle sockets.
 */
public enum HandshakeProgress {
    /** The peer has not sent a complete first message, such as a TLS ClientHello. */
    SILENT,
    /** The server has answered, and has waited two seconds for the peer. */
    STALLED,
    /** The handshake is advancing, or is waiting for the server. */
    ACTIVE;

    private static final long STALLED_MILLIS = 2_000;

    /** Returns the progress of a handshake that the server has answered, given how long it has waited for the peer. */
    public static HandshakeProgress afterWaiting(long millis) {
        return millis < STALLED_MILLIS ? ACTIVE : STALLED;
    }

    /**
     * Returns the connection to evict: the oldest silent one, or else the oldest stalled one. Returns null if all are
     * active, because clients that reconnect together would otherwise keep evicting each other, and none would finish.
     *
     * @param connections the connections, oldest first
     */
    public static <T> @Nullable T leastAdvanced(Iterable<T> connections, Function<T, HandshakeProgress> progressOf) {
        T stalled = null;
        for (T connection : connections) {
            HandshakeProgress progress = progressOf.apply(connection);
            if (progress == SILENT) {
                return connection;
            }
            if (progress == STALLED && stalled == null) {
                stalled = connection;
            }
        }
        return stalled;
    }
}
