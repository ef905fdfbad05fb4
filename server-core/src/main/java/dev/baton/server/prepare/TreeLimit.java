package dev.baton.server.prepare;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.health.Limit;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Quotas;
import dev.baton.server.tree.ZnodeKind;
import dev.baton.server.tree.ZnodeLifetime;
import java.util.List;

/**
 * Rejects writes that would grow the tree once it has reached its share of the heap. Every member holds the same tree,
 * so running out of memory would stop all of them, and again on every restart.
 *
 * <p>A reserve of three equal parts keeps a full server usable. Slightly longer data and the structure that recipes
 * need may exceed the ceiling by one part, and what locks or an operator's cleanup need, by two. A tree from Apache
 * ZooKeeper can be larger still, so transient znodes are also accepted as long as they take less than one part, and tiny
 * and small ones share another. These rules add no more than the reserve to the ceiling, and only two parts to a tree
 * that arrived above both.
 */
final class TreeLimit {
    /**
     * The error for a write that the server has no memory for. {@code QUOTA_EXCEEDED} would be closer, but clients from
     * before ZooKeeper 3.7 do not know it, and kazoo 2.8 loses its connection thread over an unknown code.
     */
    static final ErrorCode REFUSAL = ErrorCode.SYSTEM_ERROR;

    private static final int RESERVE_PARTS = 3;
    private static final int SLIGHT_GROWTH_BYTES = 1 << 10;

    private final DataTree tree;
    private final long ceiling;
    private final long part;
    private final LimitListener onLimit;

    /** The growth that has been accepted but not applied, so that a burst of writes cannot use up the reserve. */
    private long pendingBytes;

    /** The part of {@link #pendingBytes} that belongs to the transaction being prepared. */
    private long unsealedBytes;

    TreeLimit(DataTree tree, PrepareOptions options, LimitListener onLimit) {
        this.tree = tree;
        this.ceiling = options.treeBytesMax();
        this.part = options.reserveBytes() / RESERVE_PARTS;
        this.onLimit = onLimit;
    }

    /** Returns whether a new znode must be rejected, and reports the rejection if so. */
    boolean refusesCreate(
            String path, ZnodeLifetime lifetime, int dataLength, List<Acl> acl, int siblings, TxnContext context) {
        long bytes = DataTree.heapBytesOf(path, lifetime, dataLength);
        long aclBytes = tree.acls().growthFor(acl);
        ZnodeKind kind = ZnodeKind.of(lifetime, bytes);
        // A runaway queue has a great many siblings, unlike the parents and the state that are needed to drain it.
        boolean isStructure = kind != ZnodeKind.LARGE && siblings * bytes < part / 8;
        long keptForStructure = kind == ZnodeKind.TINY && !isStructure ? part / 4 : 0;
        // A new ACL can be far larger than its znode, so all ACLs then count as part of the znode's kind.
        long allAclBytes = aclBytes == 0 ? 0 : tree.acls().heapBytes();
        boolean accepted = isBelow(isEssential(kind, path) ? 2 : isStructure ? 1 : 0)
                || hasOwnRoom(kind, keptForStructure + allAclBytes);
        return refusesUnless(accepted, bytes + aclBytes, context);
    }

    /** Returns whether longer data for a znode must be rejected, and reports the rejection if so. */
    boolean refusesGrowth(String path, ZnodeLifetime lifetime, int oldLength, int newLength, TxnContext context) {
        long bytes = DataTree.heapBytesOf(path, lifetime, newLength);
        long growth = bytes - DataTree.heapBytesOf(path, lifetime, oldLength);
        ZnodeKind kind = ZnodeKind.of(lifetime, bytes);
        int parts = isEssential(kind, path) ? 2 : newLength - oldLength <= SLIGHT_GROWTH_BYTES ? 1 : 0;
        return refusesUnless(growth == 0 || isBelow(parts) || hasOwnRoom(kind, 0), growth, context);
    }

    /** Returns whether a different ACL for a znode must be rejected, and reports the rejection if so. */
    boolean refusesAcl(List<Acl> acl, TxnContext context) {
        long bytes = tree.acls().growthFor(acl);
        return refusesUnless(bytes == 0 || isBelow(2), bytes, context);
    }

    private static boolean isEssential(ZnodeKind kind, String path) {
        return kind == ZnodeKind.TRANSIENT || path.startsWith(Quotas.ROOT);
    }

    private boolean isBelow(int reserveParts) {
        return tree.heapBytes() + pendingBytes < ceiling + reserveParts * part;
    }

    private boolean hasOwnRoom(ZnodeKind kind, long otherBytes) {
        long own = tree.heapBytesOf(kind) + otherBytes + pendingBytes;
        return switch (kind) {
            case TRANSIENT -> own < part;
            // However much small data there is, tiny znodes keep half of the part.
            case TINY -> own + Math.min(tree.heapBytesOf(ZnodeKind.SMALL), part / 2) < part;
            // Count tiny znodes too, or a client could renew this room by shortening its data.
            case SMALL -> own + tree.heapBytesOf(ZnodeKind.TINY) < part / 2;
            case LARGE -> false;
        };
    }

    private boolean refusesUnless(boolean accepted, long bytes, TxnContext context) {
        if (accepted) {
            pendingBytes += bytes;
            unsealedBytes += bytes;
        } else {
            onLimit.refused(
                    Limit.ZNODE_MEMORY,
                    context,
                    "refusing a write: the znodes have reached their limit of " + ceiling
                            + " bytes of heap. Delete znodes ('baton du /' shows the largest subtrees),"
                            + " or increase the heap of all members");
        }
        return !accepted;
    }

    /** Ends a transaction, and returns the growth that was accepted for it. */
    long seal() {
        long bytes = unsealedBytes;
        unsealedBytes = 0;
        return bytes;
    }

    /** Stops counting the growth of a transaction, which the tree now includes. */
    void applied(long sealedBytes) {
        pendingBytes -= sealedBytes;
    }

    /** Forgets all transactions that were not applied. */
    void restart() {
        pendingBytes = 0;
    }
}
