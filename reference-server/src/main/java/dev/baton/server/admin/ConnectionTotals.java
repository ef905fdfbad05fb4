package dev.baton.server.admin;

/**
 * Connection and byte counts for the client ports since startup.
 *
 * @param receivedBytes the bytes received from clients, excluding TLS overhead
 * @param rejectedCount the connections that the server rejected because of limits or malformed data
 * @param droppedCount the connections that were closed by the client or lost by the network
 * @param silentCount the connections that sent no session request in time
 * @param handshakeCount the TLS handshakes currently in progress
 * @param handshakeRefusedCount the connections that the server rejected because of too many handshakes
 * @param handshakeFailedCount the TLS handshakes that failed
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
