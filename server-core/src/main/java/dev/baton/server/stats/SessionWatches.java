package dev.baton.server.stats;

import java.util.List;

/** The paths that a session watches, sorted. */
public record SessionWatches(long sessionId, List<String> paths) {}
