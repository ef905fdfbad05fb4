package dev.baton.server.prepare;

import dev.baton.data.Acl;
import dev.baton.server.prepare.PendingZnode.Content;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.StoredStat;
import dev.baton.server.tree.Znode;
import dev.baton.server.tree.ZnodeDigest;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The tree as it will be once all proposals are applied: an overlay of the znodes that proposals change, plus the
 * digest of the whole tree. A rollback undoes all changes of the transaction being prepared.
 */
final class PendingChanges {
    private final DataTree tree;
    private final ZnodeDigest digests = new ZnodeDigest();
    /**
     * The znodes changed by proposals, by path. PendingQuotas iterates over this map, so its order must be
     * deterministic.
     */
    private final Map<String, PendingZnode> overlay = new LinkedHashMap<>();

    private final Map<Long, Set<String>> ephemerals = new HashMap<>();
    private final PendingQuotas quotas;
    private final List<Change> open = new ArrayList<>();
    private long digest;

    /** One znode change made by the transaction that is being prepared, recorded so that it can be rolled back. */
    private static final class Change {
        private final PendingZnode before;
        private final PendingZnode after;
        private PendingQuotas.@Nullable Use use;

        Change(PendingZnode before, PendingZnode after) {
            this.before = before;
            this.after = after;
        }
    }

    /** The changes of a prepared transaction, which are discarded once it is applied. */
    static final class Sealed {
        private final long zxid;
        private final List<Change> changes;

        private Sealed(long zxid, List<Change> changes) {
            this.zxid = zxid;
            this.changes = changes;
        }
    }

    /** @param enforcesQuota whether quotas are enforced, so that {@link #quotas} must be kept up to date */
    PendingChanges(DataTree tree, boolean enforcesQuota) {
        this.tree = tree;
        this.quotas = new PendingQuotas(tree, overlay, enforcesQuota);
        this.digest = tree.digest();
    }

    /** Discards all pending changes and starts over from the current tree. */
    void restart() {
        overlay.clear();
        ephemerals.clear();
        quotas.restart();
        open.clear();
        digest = tree.digest();
    }

    /** Returns the digest of the tree after all prepared changes. */
    long digest() {
        return digest;
    }

    PendingQuotas quotas() {
        return quotas;
    }

    /**
     * Returns the znode at {@code path} as it will be once all proposals are applied, or null. An empty path denotes
     * the root.
     */
    @Nullable
    PendingZnode find(String path) {
        String key = path.isEmpty() ? ZnodePath.ROOT : path;
        PendingZnode pending = overlay.get(key);
        PendingZnode node = pending != null ? pending : fromTree(key);
        return node.exists() ? node : null;
    }

    /** Records the creation of a znode. */
    void create(long zxid, String path, StoredStat stat, byte @Nullable [] data, List<Acl> acl) {
        change(zxid, path, stat, Content.of(data), acl, 0);
    }

    /** Records a znode's new stat and child count. */
    void update(long zxid, PendingZnode node, StoredStat stat, int childCount) {
        changeStat(zxid, node, stat, node.acl(), childCount);
    }

    void setData(long zxid, PendingZnode node, StoredStat stat, byte @Nullable [] data) {
        change(zxid, node.path(), stat, Content.of(data), node.acl(), node.childCount());
    }

    void setAcl(long zxid, PendingZnode node, StoredStat stat, List<Acl> acl) {
        changeStat(zxid, node, stat, acl, node.childCount());
    }

    /** Records the deletion of a znode. */
    void remove(long zxid, String path) {
        change(PendingZnode.absent(zxid, path));
    }

    /** Undoes all changes since the last {@link #seal}. */
    void rollback() {
        for (int i = open.size() - 1; i >= 0; i--) {
            Change change = open.get(i);
            digest += change.before.digest() - change.after.digest();
            if (change.before.zxid() != 0) {
                overlay.put(change.after.path(), change.before);
            } else {
                overlay.remove(change.after.path());
            }
            forgetEphemeral(change.after, change.before);
            quotas.forget(change.after, change.use);
        }
        open.clear();
    }

    /**
     * Completes the transaction being prepared. The caller passes the result to {@link #applied} once the tree contains
     * the changes.
     */
    Sealed seal(long zxid) {
        Sealed sealed = new Sealed(zxid, List.copyOf(open));
        open.clear();
        return sealed;
    }

    /** Discards a transaction's pending changes once they have been applied to the tree. */
    void applied(Sealed sealed) {
        for (Change change : sealed.changes) {
            PendingZnode current = overlay.get(change.after.path());
            // Keep the record if a later proposal has changed the znode again.
            if (current != null && current.zxid() == sealed.zxid) {
                overlay.remove(current.path());
            }
            if (current == null || current.zxid() == sealed.zxid) {
                forgetEphemeral(change.before, null);
                forgetEphemeral(change.after, null);
            }
            quotas.forget(change.after, change.use);
        }
    }

    /**
     * Estimates the heap needed to close a session. The paths of its pending znodes are ignored, since the proposal
     * limit bounds them.
     */
    long closingBytesOf(long sessionId) {
        long count = tree.ephemeralCountOf(sessionId)
                + (long) ephemerals.getOrDefault(sessionId, Set.of()).size();
        return DataTree.closingBytesOf(count, tree.ephemeralPathBytesOf(sessionId));
    }

    /**
     * Returns the paths of the ephemeral znodes that a session will own: first those in the tree, then pending ones,
     * each group in its original order.
     */
    List<String> ephemeralsOf(long sessionId) {
        Set<String> paths = new LinkedHashSet<>();
        for (String path : tree.ephemeralsOf(sessionId)) {
            PendingZnode pending = overlay.get(path);
            if (pending == null || pending.isEphemeralOf(sessionId)) {
                paths.add(path);
            }
        }
        for (String path : ephemerals.getOrDefault(sessionId, Set.of())) {
            PendingZnode pending = overlay.get(path);
            if (pending != null && pending.isEphemeralOf(sessionId)) {
                paths.add(path);
            }
        }
        return List.copyOf(paths);
    }

    private void change(long zxid, String path, StoredStat stat, Content content, List<Acl> acl, int childCount) {
        long nodeDigest = digests.of(path.equals(ZnodePath.ROOT) ? "" : path, content.bytes(), stat);
        change(new PendingZnode(zxid, path, stat, content, acl, childCount, nodeDigest));
    }

    private void changeStat(long zxid, PendingZnode node, StoredStat stat, List<Acl> acl, int childCount) {
        long nodeDigest = digests.withStat(node.path(), node.digest(), node.live(), stat);
        change(new PendingZnode(zxid, node.path(), stat, node.content(), acl, childCount, nodeDigest));
    }

    private void change(PendingZnode after) {
        PendingZnode pending = overlay.get(after.path());
        PendingZnode before = pending != null ? pending : fromTree(after.path());
        // Record the change first, so that a rollback undoes it even if one of the updates below throws.
        Change change = new Change(before, after);
        open.add(change);
        overlay.put(after.path(), after);
        digest += after.digest() - before.digest();
        if (after.isEphemeral()) {
            ephemerals
                    .computeIfAbsent(after.live().ephemeralOwner(), key -> new LinkedHashSet<>())
                    .add(after.path());
        }
        change.use = quotas.note(before, after);
    }

    private PendingZnode fromTree(String path) {
        Znode node = tree.find(path);
        if (node == null) {
            return PendingZnode.absent(0, path);
        }
        return new PendingZnode(
                0,
                path,
                node.storedStat(),
                new Content(true, null, node.dataLength()),
                tree.acls().get(node.aclRef()),
                node.childCount(),
                node.digest());
    }

    /**
     * Removes the znode {@code gone} from the index of pending ephemeral znodes. Does nothing if its replacement,
     * {@code kept}, is a pending ephemeral znode of the same session.
     */
    private void forgetEphemeral(PendingZnode gone, @Nullable PendingZnode kept) {
        StoredStat stat = gone.stat();
        if (stat == null || kept != null && kept.zxid() != 0 && kept.isEphemeralOf(stat.ephemeralOwner())) {
            return;
        }
        Set<String> paths = ephemerals.get(stat.ephemeralOwner());
        if (paths != null) {
            paths.remove(gone.path());
            if (paths.isEmpty()) {
                ephemerals.remove(stat.ephemeralOwner());
            }
        }
    }
}
