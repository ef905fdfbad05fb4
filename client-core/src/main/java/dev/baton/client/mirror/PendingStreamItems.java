package dev.baton.client.mirror;

import dev.baton.client.stream.StreamItem;
import dev.baton.client.stream.StreamItem.Change;
import dev.baton.client.stream.StreamItem.ChangeType;
import dev.baton.data.Stat;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stream items waiting to be emitted, in event order. A change stays pending until the znode it refers to has been
 * read.
 */
final class PendingStreamItems {
    private final Deque<Entry> queue = new ArrayDeque<>();
    private final Map<String, List<Entry>> open = new TreeMap<>();

    private static final class Entry {
        @Nullable
        StreamItem item;

        final ChangeType type;
        final String path;
        final long zxid;
        boolean dropped;

        Entry(@Nullable StreamItem item, ChangeType type, String path, long zxid) {
            this.item = item;
            this.type = type;
            this.path = path;
            this.zxid = zxid;
        }
    }

    /** Adds an item that is ready to be emitted. */
    void add(StreamItem item) {
        queue.addLast(new Entry(item, ChangeType.PRESENT, "", 0));
    }

    /** Adds a change that is incomplete until the client has read the znode. */
    void open(ChangeType type, String path, long zxid) {
        Entry entry = new Entry(null, type, path, zxid);
        queue.addLast(entry);
        open.computeIfAbsent(path, any -> new ArrayList<>()).add(entry);
    }

    boolean isOpen(String path) {
        return open.containsKey(path);
    }

    /** Returns the number of pending data changes for a path. */
    int openChanges(String path) {
        int count = 0;
        for (Entry entry : open.getOrDefault(path, List.of())) {
            count += entry.type == ChangeType.DATA_CHANGED ? 1 : 0;
        }
        return count;
    }

    /** Returns whether the first pending change for a path is its creation. */
    boolean beginsWithCreation(String path) {
        List<Entry> entries = open.get(path);
        return entries != null && entries.get(0).type == ChangeType.CREATED;
    }

    /** Completes all pending changes for a path with the result of reading the znode. */
    void resolve(String path, @Nullable Stat stat, byte @Nullable [] data) {
        List<Entry> entries = open.remove(path);
        if (entries != null) {
            for (Entry entry : entries) {
                entry.item = new Change(entry.type, path, entry.zxid, stat, data);
            }
        }
    }

    /** Discards the pending changes for a path, when the mirror is going to report the znode's state instead. */
    void drop(String path) {
        List<Entry> entries = open.remove(path);
        if (entries != null) {
            entries.forEach(entry -> entry.dropped = true);
        }
    }

    /** Returns the zxid of the first pending change, or {@link Long#MAX_VALUE} if there is none. */
    long firstOpenZxid() {
        long first = Long.MAX_VALUE;
        for (List<Entry> entries : open.values()) {
            for (Entry entry : entries) {
                first = Math.min(first, entry.zxid);
            }
        }
        return first;
    }

    /**
     * Discards all changes that are waiting for a read, because the replies will never arrive. Returns the paths of the
     * discarded creations.
     */
    List<String> abandon() {
        List<String> created = new ArrayList<>();
        for (List<Entry> entries : open.values()) {
            for (Entry entry : entries) {
                entry.dropped = true;
                if (entry.type == ChangeType.CREATED) {
                    created.add(entry.path);
                }
            }
        }
        open.clear();
        return created;
    }

    /** Emits items in order, stopping at the first change whose znode has not been read yet. */
    void flush(List<TreeMirrorOutput> out) {
        while (!queue.isEmpty()) {
            Entry head = queue.getFirst();
            if (!head.dropped && head.item == null) {
                return;
            }
            queue.removeFirst();
            StreamItem item = head.item;
            if (!head.dropped && item != null) {
                out.add(new TreeMirrorOutput.Emit(item));
            }
        }
    }
}
