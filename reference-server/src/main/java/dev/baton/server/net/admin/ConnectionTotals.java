package dev.baton.server.net.admin;

/**
 * Counts the connections and bytes of the client ports since the start of the server.
 *
 * @param receivedBytes bytes from clients, excluding TLS overhead
 * @param rejectedCount connections that the server refused, because of limits or malformed data
 * @param droppedCount connections that the client closed, or that the network lost
 * @param silentCount connections that sent no session request in time
 * @param handshakeCount TLS handshakes that are in progress now
 * @param handshakeRefusedCount connections that the server refused because of too many handshakes
 * @param handshakeFailedCount TLS handshakes that failed
 */
public record ConnectionTotals(
        long receivedBytes,
        long rejectedCount,
        long droppedCount,
        long silentCount,
        int handshakeCount,
        long handshakeRefusedCount,
        long handshakeFailedCount) {
    /** The totals of a server that has not opened its ports yet. */
    public static final ConnectionTotals NONE = new ConnectionTotals(0, 0, 0, 0, 0, 0, 0);
}
