package dev.baton.server.stats;

import java.util.List;

/** The sessions that watch a path, sorted. */
public record PathWatchers(String path, List<Long> sessionIds) {}
