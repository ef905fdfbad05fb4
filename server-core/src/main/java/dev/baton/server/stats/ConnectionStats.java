package dev.baton.server.stats;

import dev.baton.server.auth.RemoteClient;

/**
 * The statistics of one connection.
 *
 * @param lastOperation the abbreviated name of the last operation answered, or "NA"
 * @param sessionId the session ID, or 0 before the handshake
 */
public record ConnectionStats(
        RemoteClient client,
        boolean encrypted,
        int queuedCount,
        long receivedCount,
        long sentCount,
        long sessionId,
        String lastOperation,
        long establishedMillis,
        int timeoutMillis,
        int lastXid,
        long lastZxid,
        long lastResponseMillis,
        long lastLatencyMillis,
        Latency latency) {}
