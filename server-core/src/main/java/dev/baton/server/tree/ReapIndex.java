package dev.baton.server.tree;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Set;

/**
 * Finds the containers and TTL nodes that are due. The cost depends on the number that are due, not on the number that
 * exist.
 *
 * <p>The index contains the containers without children. A queue contains the znodes that become due by age, ordered by
 * the earliest time at which they can be due. The index does not follow changes of their data. If an entry is not due
 * when its time comes, the index adds it to the queue again.
 */
final class ReapIndex {
    /** The maximum number of znodes that one search adds to the queue, and that it takes from it. */
    static final int VISITS_MAX = 4_096;

    private static final int SPARE_ENTRIES = 64;

    private record Aging(long dueMillis, long sequence, Znode node) {}

    private static final class Found {
        final List<String> paths = new ArrayList<>();
        private final int max;
        private long chars;

        Found(int max) {
            this.max = max;
        }

        boolean isFull() {
            return paths.size() >= max || chars >= DataTree.REAPABLE_CHARS_MAX;
        }

        void add(Znode node) {
            String path = node.path();
            paths.add(path);
            chars += path.length();
        }
    }

    private final Set<Znode> usedContainers = new LinkedHashSet<>();

    /** The containers that never had a child, until a search for such containers moves them to the queue. */
    private final Set<Znode> unusedContainers = new LinkedHashSet<>();

    private final PriorityQueue<Aging> aging =
            new PriorityQueue<>(Comparator.comparingLong(Aging::dueMillis).thenComparingLong(Aging::sequence));

    /** The TTL nodes that had children when their TTL elapsed. They are requeued when the last child is deleted. */
    private final Set<Znode> ttlParents = new LinkedHashSet<>();

    /** The number of containers and TTL nodes. */
    private int nodeCount;

    private long sequence;

    /** Adds a new znode. */
    void added(Znode node) {
        if (node.owner >= 0) {
            return;
        }
        ZnodeLifetime lifetime = node.lifetime();
        if (lifetime == ZnodeLifetime.CONTAINER) {
            nodeCount++;
            childless(node);
        } else if (lifetime == ZnodeLifetime.TTL) {
            nodeCount++;
            queue(node, dueMillis(node, 0));
        }
    }

    /** Removes a deleted znode. Its children were removed before. */
    void removed(Znode node) {
        if (node.owner >= 0 || node.lifetime() == ZnodeLifetime.EPHEMERAL) {
            return;
        }
        usedContainers.remove(node);
        unusedContainers.remove(node);
        nodeCount--;
        // Entries for deleted znodes are removed lazily when they come due, unless they outnumber the live znodes.
        if (aging.size() > 2 * nodeCount + SPARE_ENTRIES) {
            aging.removeIf(entry -> entry.node.slot == Znode.NO_SLOT);
        }
    }

    /** Records that a znode has its first child, or is about to get it. */
    void hasChildren(Znode node) {
        if (isContainer(node)) {
            usedContainers.remove(node);
            unusedContainers.remove(node);
        }
    }

    /** Records that a znode has no children any more. */
    void childless(Znode node) {
        if (isContainer(node)) {
            (node.cversion > 0 ? usedContainers : unusedContainers).add(node);
        } else if (node.owner < 0 && ttlParents.remove(node)) {
            queue(node, dueMillis(node, 0));
        }
    }

    /** Implements {@link DataTree#reapable(long, long, int)}. */
    DataTree.Reapable due(long wallMillis, long neverUsedMillis, int max) {
        Found found = new Found(max);
        for (Znode node : usedContainers) {
            if (found.isFull()) {
                return new DataTree.Reapable(found.paths, false);
            }
            found.add(node);
        }
        boolean allQueued = neverUsedMillis == 0 || queueUnusedContainers(neverUsedMillis);
        boolean allSeen = findAged(wallMillis, neverUsedMillis, found);
        return new DataTree.Reapable(found.paths, allQueued && allSeen);
    }

    /** Moves a batch of never-used containers to the queue. Returns whether none are left. */
    private boolean queueUnusedContainers(long neverUsedMillis) {
        Iterator<Znode> unused = unusedContainers.iterator();
        for (int visits = 0; visits < VISITS_MAX && unused.hasNext(); visits++) {
            Znode node = unused.next();
            unused.remove();
            queue(node, dueMillis(node, neverUsedMillis));
        }
        return unusedContainers.isEmpty();
    }

    /**
     * Collects the queued znodes that are due, and requeues the others at their new due times. Returns whether all
     * entries that have come due were examined.
     */
    private boolean findAged(long wallMillis, long neverUsedMillis, Found found) {
        List<Znode> again = new ArrayList<>();
        for (int visits = 0; visits < VISITS_MAX && !found.isFull() && hasAged(wallMillis); visits++) {
            Znode node = aging.remove().node;
            if (node.slot == Znode.NO_SLOT || isContainer(node) && (node.cversion > 0 || node.childCount() > 0)) {
                continue;
            }
            if (node.childCount() > 0) {
                ttlParents.add(node);
                continue;
            }
            again.add(node);
            if (dueMillis(node, neverUsedMillis) < wallMillis) {
                found.add(node);
            }
        }
        boolean allSeen = !hasAged(wallMillis);
        // Requeue due znodes too: the server may not delete them, or the leader may fail before the commit.
        again.forEach(node -> queue(node, dueMillis(node, neverUsedMillis)));
        return allSeen;
    }

    private boolean hasAged(long wallMillis) {
        Aging first = aging.peek();
        return first != null && first.dueMillis < wallMillis;
    }

    /** Returns the number of entries in the queue, including those of deleted znodes. */
    int queued() {
        return aging.size();
    }

    private void queue(Znode node, long dueMillis) {
        aging.add(new Aging(dueMillis, sequence++, node));
    }

    private static boolean isContainer(Znode node) {
        return node.owner == ZnodeLifetime.CONTAINER_OWNER;
    }

    /** Returns the last millisecond at which the znode is not due yet, or the largest long if it never will be. */
    private static long dueMillis(Znode node, long neverUsedMillis) {
        if (isContainer(node) && neverUsedMillis == 0) {
            return Long.MAX_VALUE;
        }
        long due = node.mtime + (isContainer(node) ? neverUsedMillis : ZnodeLifetime.ttlMillis(node.owner));
        return due < node.mtime ? Long.MAX_VALUE : due;
    }
}
