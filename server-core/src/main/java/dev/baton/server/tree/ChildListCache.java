package dev.baton.server.tree;

import dev.baton.server.verify.Verify;
import java.util.Iterator;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Caches the encoded child lists of recently listed znodes. The tree invalidates a list as soon as a child is added or
 * removed. The cache is part of the tree's content, and is discarded when that is replaced.
 */
public final class ChildListCache {
    /** The memory overhead of a cache entry. */
    private static final int ENTRY_BYTES = 160;

    private static final class Entry {
        final EncodedChildren list;
        final long pzxid;
        final int childCount;
        boolean used = true;

        Entry(EncodedChildren list, Znode parent) {
            this.list = list;
            this.pzxid = parent.pzxid;
            this.childCount = parent.childCount();
        }
    }

    /** The cached lists, least recently used first. */
    private final LinkedHashMap<Znode, Entry> entries = new LinkedHashMap<>(16, 0.75f, true);

    private long bytes;
    private long bytesMax;

    ChildListCache() {}

    /** Returns a znode's cached child list, or null if there is none. */
    public @Nullable EncodedChildren find(Znode parent) {
        Entry entry = entries.get(parent);
        if (entry == null) {
            return null;
        }
        entry.used = true;
        return entry.list;
    }

    /** Encodes a znode's child list, and caches it unless it alone exceeds the cache limit. */
    public EncodedChildren encode(Znode parent) {
        EncodedChildren list = EncodedChildren.of(parent);
        invalidate(parent);
        if (sizeOf(list) <= bytesMax) {
            entries.put(parent, new Entry(list, parent));
            bytes += sizeOf(list);
            evict();
        }
        return list;
    }

    /** Evicts the cached list of a znode whose children have changed. */
    void invalidate(Znode parent) {
        Entry removed = entries.isEmpty() ? null : entries.remove(parent);
        if (removed != null) {
            bytes -= sizeOf(removed.list);
        }
    }

    /** Sets the cache's memory limit, which is initially 0, and evicts the lists that no longer fit. */
    public void limitTo(long max) {
        bytesMax = Math.max(0, max);
        evict();
    }

    private void evict() {
        while (bytes > bytesMax) {
            invalidate(entries.keySet().iterator().next());
        }
    }

    /** Evicts the lists that have not been requested since the previous call. */
    public void removeUnused() {
        for (Iterator<Entry> all = entries.values().iterator(); all.hasNext(); ) {
            Entry entry = all.next();
            if (!entry.used) {
                all.remove();
                bytes -= sizeOf(entry.list);
            }
            entry.used = false;
        }
    }

    /** Returns the memory used by all cached lists. */
    public long sizeBytes() {
        return bytes;
    }

    /** Throws if a cached list is out of date. For tests and simulations. */
    public void verify() {
        entries.forEach((parent, entry) -> Verify.that(
                entry.pzxid == parent.pzxid && entry.childCount == parent.childCount(),
                "a cached child list must not be stale",
                entry.pzxid,
                parent.pzxid));
    }

    private static long sizeOf(EncodedChildren list) {
        return ENTRY_BYTES + list.length();
    }
}
