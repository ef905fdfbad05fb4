package dev.baton.server.stats;

/** The latest, minimum and maximum of a series of sizes in bytes. All are -1 until the first size is recorded. */
public record Sizes(long last, long min, long max) {}
