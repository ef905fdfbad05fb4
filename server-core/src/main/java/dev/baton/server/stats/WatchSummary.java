package dev.baton.server.stats;

/** The number of data watches, including persistent ones, as {@code wchs} counts them. */
public record WatchSummary(int connectionCount, int pathCount, int watchCount) {}
