package dev.baton.server.op;

import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.EncodedChildren;
import dev.baton.server.tree.Znode;

/**
 * Writes the names of a znode's children into a reply. A long list is encoded once, and replies share its bytes until
 * it changes. The caller checks the permission and writes the stat, since neither is cached.
 */
final class ChildListWriter {
    /** The estimated CPU cost, per child, of measuring or encoding a child list: half the cost of visiting a znode. */
    private static final long PASS_WORK = ReplyBuilder.ZNODE_WORK / 2;

    private final DataTree tree;
    private final int cachedChildrenMin;

    /** @param cachedChildrenMin the minimum number of children for a list to be cached */
    ChildListWriter(DataTree tree, int cachedChildrenMin) {
        this.tree = tree;
        this.cachedChildrenMin = cachedChildrenMin;
    }

    /** Returns the number of bytes that {@link #write} adds. */
    long measure(Znode node, ReplyBuilder reply) {
        EncodedChildren cached = isLong(node) ? tree.childLists().find(node) : null;
        if (cached != null) {
            return cached.length();
        }
        reply.worked(PASS_WORK * node.childCount());
        return node.childNamesBytes();
    }

    /** Adds the child list to a reply. The memory for the reply must already be reserved. */
    void write(Znode node, ReplyBuilder reply) {
        if (!isLong(node)) {
            reply.worked(PASS_WORK * node.childCount());
            node.writeChildNames(reply.body(), reply::elementWritten);
            return;
        }
        // Look the list up again. Since its size was measured, it may have been evicted from the cache to make room for
        // this reply.
        EncodedChildren list = tree.childLists().find(node);
        boolean hit = list != null;
        if (list == null) {
            reply.worked(PASS_WORK * node.childCount());
            list = tree.childLists().encode(node);
        }
        reply.share(list, hit);
    }

    private boolean isLong(Znode node) {
        return node.childCount() >= cachedChildrenMin;
    }
}
