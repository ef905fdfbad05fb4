package dev.baton.client.cache;

import dev.baton.data.InternalApi;
import dev.baton.data.Stat;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A cached copy of a znode.
 *
 * @param path the path of the znode
 * @param stat the stat at the time the cache last read the data; its child counters may be out of date
 * @param data the data, which must not be modified; null if the znode has none or the cache does not store data
 */
public record CachedNode(String path, Stat stat, byte @Nullable [] data) {
    @InternalApi
    public CachedNode {
        Objects.requireNonNull(path, "path");
        Objects.requireNonNull(stat, "stat");
    }

    /** Returns a description that omits the data. */
    @Override
    public String toString() {
        return path + " mzxid=0x" + Long.toHexString(stat.mzxid());
    }
}
