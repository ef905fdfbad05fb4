package dev.baton.server.stats;

/** The digest of the tree at a zxid. */
public record ZxidDigest(long zxid, long digest) {}
