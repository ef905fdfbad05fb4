package dev.baton.server.stats;

import java.util.List;

/** The ephemeral znodes of a session, sorted. */
public record SessionEphemerals(long sessionId, List<String> paths) {}
