package dev.baton.server.tree;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The znodes and everything that is derived from them. Each change goes through this class, which updates the digest,
 * the size, the indices, the quotas, the cached child lists and the running snapshots. {@link TxnApplier} decides what
 * a transaction changes.
 */
final class TreeStore {
    /** The heap used by a znode object and by its entries in its parent and in the znode table. */
    private static final int ZNODE_HEAP_BYTES = 160;

    /** The heap used by the index entry of an ephemeral znode, container or TTL node. */
    private static final int INDEX_HEAP_BYTES = 64;

    /**
     * The smallest region size of the G1 collector, which allocates whole regions for an array of half a region or
     * more.
     */
    private static final int REGION_BYTES = 1 << 20;

    final NameHash hashing;
    final Znode root;
    final ZnodeTable znodes = new ZnodeTable();
    final AclTable acls;
    final SessionTable sessions;
    final EphemeralIndex ephemerals = new EphemeralIndex();
    final ReapIndex reaping = new ReapIndex();
    final ChildListCache childLists = new ChildListCache();
    final Quotas quotas = new Quotas(this);
    long lastZxid;
    private final ZnodeDigest digests = new ZnodeDigest();

    /** The running snapshots, oldest first. */
    private final List<TreeSnapshotter> snapshotters = new ArrayList<>(1);

    private long oldStateBytes;
    private long digest;
    private long dataSizeBytes;
    private long znodeHeapBytes;

    /** The heap that the znodes of each {@link ZnodeKind} take, by ordinal. */
    private final long[] heapBytesByKind = new long[ZnodeKind.values().length];

    /** Creates a store that contains only the root, whose ACL reference must already be counted. */
    TreeStore(NameHash hashing, SessionTable sessions, AclTable acls, Znode root) {
        this.hashing = hashing;
        this.sessions = sessions;
        this.acls = acls;
        this.root = root;
        znodes.add(root);
        root.digest = digests.of(new byte[0], 0, root);
        digest = root.digest();
        dataSizeBytes = root.dataLength();
        countHeap(root, 1);
    }

    long digest() {
        return digest;
    }

    long dataSizeBytes() {
        return dataSizeBytes;
    }

    long heapBytes() {
        return znodeHeapBytes + acls.heapBytes();
    }

    long heapBytesOf(ZnodeKind kind) {
        return heapBytesByKind[kind.ordinal()];
    }

    private void countHeap(Znode node, int sign) {
        long bytes = heapBytesOf(node);
        znodeHeapBytes += sign * bytes;
        heapBytesByKind[ZnodeKind.of(node.lifetime(), bytes).ordinal()] += sign * bytes;
    }

    static long heapBytesOf(Znode node) {
        return heapBytesOf(node.content.length, node.owner != 0);
    }

    static long heapBytesOf(long contentBytes, boolean indexed) {
        long bytes = ZNODE_HEAP_BYTES + (indexed ? INDEX_HEAP_BYTES : 0) + contentBytes;
        if (bytes < REGION_BYTES / 16) {
            // Round up by at most a sixteenth. Most small changes then leave the estimate as it is, so that even a tree
            // far beyond its limit can accept them.
            long step = Math.max(16, Long.highestOneBit(bytes) / 16);
            return (bytes + step - 1) / step * step;
        }
        // Include the unusable remainder of a G1 region: for example, only two arrays of 350 KB fit into one.
        return bytes < REGION_BYTES
                ? REGION_BYTES / (REGION_BYTES / bytes)
                : (bytes + REGION_BYTES - 1) / REGION_BYTES * REGION_BYTES;
    }

    /** Returns the znode at the path in these bytes. The path begins with a slash, or is empty for the root. */
    @Nullable
    Znode walk(byte[] path, int from, int to) {
        if (from == to) {
            return root;
        }
        if (path[from] != '/') {
            return null;
        }
        Znode node = root;
        int start = from + 1;
        while (true) {
            int end = start;
            while (end < to && path[end] != '/') {
                end++;
            }
            if (end == start) {
                return null;
            }
            node = child(node, path, start, end - start);
            if (node == null || end == to) {
                return node;
            }
            start = end + 1;
        }
    }

    @Nullable
    Znode child(Znode parent, byte[] name, int offset, int length) {
        Children children = parent.children;
        return children == null ? null : children.find(name, offset, length, hashing);
    }

    /** Adds a fully initialized znode under its parent. Its ACL reference must already be acquired. */
    void attach(Znode node, byte[] path, int length) {
        link(node, path, length);
        quotas.added(node, path, length);
    }

    /** Like {@link #attach}, but does not update quotas. */
    void link(Znode node, byte[] path, int length) {
        link(node, length, digests.of(path, length, node));
    }

    /** Like {@link #attach}, but takes a precomputed digest and does not update quotas. */
    void link(Znode node, int length, int nodeDigest) {
        Znode parent = parentOf(node);
        if (parent.children == null) {
            reaping.remove(parent);
            parent.children = new ChildBucket();
        }
        parent.children = parent.children.add(node, hashing);
        childLists.invalidate(parent);
        znodes.add(node);
        if (!snapshotters.isEmpty()) {
            snapshotters.forEach(running -> running.created(node));
        }
        node.digest = nodeDigest;
        digest += node.digest();
        dataSizeBytes += length + node.dataLength();
        countHeap(node, 1);
        if (node.owner != 0) {
            if (node.lifetime() == ZnodeLifetime.EPHEMERAL) {
                ephemerals.add(node, length);
            }
            reaping.created(node);
        }
    }

    /**
     * Removes a znode and everything below it. A deleted znode can have children only while the log is replayed over a
     * fuzzy snapshot. The children then belong to a later znode at the same path, and the replay creates them again.
     */
    void detach(Znode node, byte[] path, int length) {
        if (node.children != null) {
            List<Znode> below = new ArrayList<>();
            SubtreeWalker subtree = new SubtreeWalker(node);
            for (Znode next = subtree.next(); next != null; next = subtree.next()) {
                below.add(next);
            }
            for (int i = below.size() - 1; i > 0; i--) {
                byte[] pathBelow = below.get(i).pathBytes();
                unlink(below.get(i), pathBelow, pathBelow.length);
            }
        }
        unlink(node, path, length);
    }

    private void unlink(Znode node, byte[] path, int length) {
        touch(node);
        Znode parent = parentOf(node);
        parent.children = parent.children == null ? null : parent.children.remove(node, hashing);
        childLists.invalidate(parent);
        if (parent.children == null) {
            reaping.add(parent);
        }
        if (!snapshotters.isEmpty()) {
            snapshotters.forEach(running -> running.removing(node));
        }
        znodes.remove(node);
        digest -= node.digest();
        dataSizeBytes -= length + node.dataLength();
        countHeap(node, -1);
        acls.release(node.aclRef);
        if (node.owner != 0) {
            if (node.lifetime() == ZnodeLifetime.EPHEMERAL) {
                ephemerals.remove(node, length);
            }
            reaping.remove(node);
        }
        quotas.removed(node, path, length);
    }

    /** Lets running snapshots save a znode's old state. Must be called before the znode is changed. */
    void touch(Znode node) {
        // Saving the old state can cancel a snapshot, which removes it from the list. Only the last snapshot is ever
        // removed, so the loop does not skip any.
        for (int i = 0; i < snapshotters.size(); i++) {
            snapshotters.get(i).changing(node);
        }
    }

    /** Updates the digest. Must be called after any change to a field that the digest covers. */
    void refreshDigest(Znode node, byte[] path, int length) {
        digest -= node.digest();
        node.digest = digests.of(path, length, node);
        digest += node.digest();
    }

    /** Updates a parent's cversion and pzxid, and the digest. */
    void childrenChanged(Znode parent, int cversion, long pzxid, byte[] path, int length) {
        touch(parent);
        // One transaction can change thousands of children, so avoid rehashing a large parent's data each time.
        StoredStat before = parent.dataLength() > ZnodeDigest.SMALL_DATA_BYTES ? parent.storedStat() : null;
        parent.cversion = cversion;
        parent.pzxid = pzxid;
        if (before == null) {
            refreshDigest(parent, path, length);
        } else {
            digest -= parent.digest();
            parent.digest = (int) digests.withStat(path, length, parent.digest(), before, parent.storedStat());
            digest += parent.digest();
        }
    }

    /**
     * Replaces the data and the mtime of a znode after {@link #touch}. The caller must update the digest. Returns the
     * growth in bytes.
     */
    int replaceData(Znode node, byte @Nullable [] data, long mtime) {
        byte[] old = node.content;
        byte[] content = ZnodeContent.of(old, ZnodeContent.nameOffset(old), ZnodeContent.nameLength(old), data);
        reaping.remove(node);
        countHeap(node, -1);
        node.content = content;
        node.mtime = mtime;
        countHeap(node, 1);
        reaping.add(node);
        int growth = content.length - old.length;
        dataSizeBytes += growth;
        return growth;
    }

    /** Replaces the ACL of a znode after {@link #touch}. The new reference must already be acquired. */
    void replaceAcl(Znode node, int acquired) {
        int old = node.aclRef;
        node.aclRef = acquired;
        acls.release(old);
    }

    TreeSnapshotter beginSnapshot(LongSupplier oldStateBytesMax) {
        TreeSnapshotter started = new TreeSnapshotter(this, oldStateBytesMax);
        snapshotters.add(started);
        started.begin(snapshotters.size() == 1);
        return started;
    }

    void endSnapshot(TreeSnapshotter ended) {
        snapshotters.remove(ended);
    }

    /**
     * Accounts for the memory that a snapshot uses for copies of changed znodes, and cancels the newest snapshots while
     * the total is over the limit.
     */
    void keepOldState(long bytes, long max) {
        oldStateBytes += bytes;
        while (oldStateBytes > max) {
            snapshotters.get(snapshotters.size() - 1).cancel();
        }
    }

    void releaseOldState(long bytes) {
        oldStateBytes -= bytes;
    }

    long oldStateBytes() {
        return oldStateBytes;
    }

    private static Znode parentOf(Znode node) {
        Znode parent = node.parent;
        if (parent == null) {
            throw new IllegalArgumentException("the root znode cannot be created or deleted");
        }
        return parent;
    }
}
