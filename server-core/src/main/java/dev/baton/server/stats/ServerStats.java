package dev.baton.server.stats;

/**
 * Server-wide statistics.
 *
 * @param sessionCount the number of sessions that this server tracks; on a learner, only those of its own clients
 * @param localSessionCount how many of these are local sessions
 * @param outstandingCount the number of unanswered requests
 * @param approximateDataBytes the total size of all paths and data
 * @param proposalBytes the proposal sizes
 * @param replyBytes the reply sizes since the last reset
 */
public record ServerStats(
        long lastZxid,
        long uptimeMillis,
        int nodeCount,
        int ephemeralCount,
        long approximateDataBytes,
        int watchCount,
        int connectionCount,
        int sessionCount,
        int localSessionCount,
        int outstandingCount,
        long receivedCount,
        long sentCount,
        Latency latency,
        Counters counters,
        Sizes proposalBytes,
        Sizes replyBytes) {}
