package dev.baton.server.stats;

import java.util.List;

/** The sessions that expire at the same time if their clients stay silent. Sorted by session ID. */
public record ExpiryBucket(long expiresAtMillis, List<Long> sessionIds) {}
