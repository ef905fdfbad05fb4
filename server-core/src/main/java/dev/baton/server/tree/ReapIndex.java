package dev.baton.server.tree;

import dev.baton.server.verify.Verify;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * Finds the containers and TTL nodes that are due for deletion. The index contains the childless ones, sorted so that a
 * search visits only the ones that it returns. Sorted sets also never pause to resize, and keep no memory after a
 * burst.
 *
 * <p>The order depends on a znode's mtime, so the caller must remove a znode before it changes the data, and add it
 * again afterwards.
 */
final class ReapIndex {
    /**
     * An iterator over the remaining znodes of one sorted set, along with the predicate that tells whether a znode is
     * due for deletion.
     */
    private record Cursor(Iterator<Znode> nodes, Predicate<Znode> isDue) {}

    private final Set<Znode> usedContainers = sortedBy(Znode::czxid);
    private final Set<Znode> unusedContainers = sortedBy(Znode::mtime);
    private final Set<Znode> ttlNodes = sortedBy(ReapIndex::expiryMillis);
    private long heapBytes;
    private long createCount;

    /** Adds a newly created znode to the index if it is a container or a TTL node. */
    void created(Znode node) {
        createCount += isCandidate(node) ? 1 : 0;
        add(node);
    }

    /** Adds a znode to the index if it is a childless container or TTL node. */
    void add(Znode node) {
        if (!isCandidate(node)) {
            return;
        }
        if (node.lifetime() == ZnodeLifetime.TTL) {
            ttlNodes.add(node);
        } else {
            (node.cversion > 0 ? usedContainers : unusedContainers).add(node);
        }
        heapBytes += TreeStore.heapBytesOf(node);
    }

    /** Removes a znode from the index before it gets its first child, its data changes, or it is deleted. */
    void remove(Znode node) {
        if (!isCandidate(node)) {
            return;
        }
        // Try both the unused and the used containers. The cversion normally tells which set contains the znode, but it
        // may already count the child that is about to be added.
        boolean removed = node.lifetime() == ZnodeLifetime.TTL
                ? ttlNodes.remove(node)
                : unusedContainers.remove(node) || usedContainers.remove(node);
        heapBytes -= removed ? TreeStore.heapBytesOf(node) : 0;
    }

    private static boolean isCandidate(Znode node) {
        return node.owner < 0 && node.children == null && node.lifetime() != ZnodeLifetime.EPHEMERAL;
    }

    /** Estimates the heap that the znodes in the index take. */
    long heapBytes() {
        return heapBytes;
    }

    long createCount() {
        return createCount;
    }

    /** Implements {@link DataTree#reapable(long, long, int)}. */
    DataTree.Reapable due(long wallMillis, long neverUsedMillis, int max) {
        // Alternate between the sets, so that a backlog of containers cannot delay the deletion of expired TTL nodes,
        // or vice versa.
        ArrayDeque<Cursor> cursors = new ArrayDeque<>(List.of(
                new Cursor(usedContainers.iterator(), node -> true),
                new Cursor(
                        unusedContainers.iterator(),
                        node -> neverUsedMillis > 0 && wallMillis - node.mtime > neverUsedMillis),
                new Cursor(ttlNodes.iterator(), node -> expiryMillis(node) < wallMillis)));
        List<String> paths = new ArrayList<>();
        long chars = 0;
        while (!cursors.isEmpty()) {
            Cursor cursor = cursors.remove();
            Znode node = cursor.nodes.hasNext() ? cursor.nodes.next() : null;
            if (node == null || !cursor.isDue.test(node)) {
                continue;
            }
            if (paths.size() >= max || chars >= DataTree.REAPABLE_CHARS_MAX) {
                return new DataTree.Reapable(paths, false);
            }
            String path = node.path();
            paths.add(path);
            chars += path.length();
            cursors.add(cursor);
        }
        return new DataTree.Reapable(paths, true);
    }

    /** Returns the last millisecond before a TTL node expires. */
    private static long expiryMillis(Znode node) {
        long expiry = node.mtime + ZnodeLifetime.ttlMillis(node.owner);
        return expiry < node.mtime ? Long.MAX_VALUE : expiry;
    }

    private static Set<Znode> sortedBy(ToLongFunction<Znode> key) {
        return new TreeSet<>(Comparator.comparingLong(key).thenComparing(ReapIndex::compareIdentity));
    }

    /**
     * Orders znodes by creation. Znodes created by the same multi share a zxid, and are then ordered by name and
     * parent.
     */
    private static int compareIdentity(Znode first, Znode second) {
        Znode a = first;
        Znode b = second;
        while (a != b) {
            int order = a.czxid != b.czxid
                    ? Long.compare(a.czxid, b.czxid)
                    : ZnodeContent.compareNames(a.content, b.content);
            if (order != 0) {
                return order;
            }
            a = Verify.notNull(a.parent, "only the root znode may have an empty name");
            b = Verify.notNull(b.parent, "only the root znode may have an empty name");
        }
        return 0;
    }
}
