package dev.baton.server.stats;

/**
 * The latency of requests, from arrival to reply, since the last reset.
 *
 * @param minMillis the minimum, or 0 if there were no requests
 * @param avgMillis the mean
 * @param maxMillis the maximum
 */
public record Latency(long minMillis, double avgMillis, long maxMillis) {}
