package dev.baton.client.stream;

import dev.baton.data.InternalApi;
import java.time.Instant;

/**
 * Describes how up to date a cached subtree is.
 *
 * @param level whether the cache is currently receiving changes
 * @param since when the cache entered this level
 * @param zxid the last transaction that the cache reflects
 */
public record Freshness(Level level, Instant since, long zxid) {
    @InternalApi
    public Freshness {}

    /** Indicates whether a cache is currently receiving changes. */
    public enum Level {
        /** The cache applies each change as the server reports it. */
        LIVE,
        /** The client is connected, and the cache is catching up on changes made during the disconnection. */
        RESYNCING,
        /** The client is disconnected. The cache shows the state as of its zxid. */
        STALE,
        /** The cache or its client has been closed. */
        ENDED
    }
}
