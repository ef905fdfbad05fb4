package dev.baton.server.tree;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.wire.io.MalformedRecordException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a tree from what a {@link SnapshotParser} finds. The server may have taken the snapshot at one moment, or
 * during writes.
 *
 * <p>The loader repairs what a snapshot taken during writes may lack:
 *
 * <ul>
 *   <li>It numbers the ACL references without gaps and drops unused ones.
 *   <li>If a znode's reference is not in the table, only a super user may access the znode until the replay sets its
 *       ACL.
 *   <li>It adds missing reserved znodes.
 *   <li>It counts the statistics of quotas again, as Apache ZooKeeper does.
 * </ul>
 *
 * <p>The loader rejects what no server writes: a znode without a parent, and a path that occurs twice.
 */
public final class TreeLoader implements SnapshotParser.Visitor {
    /** The ACL of a znode whose reference is not in the table. */
    static final List<Acl> CLOSED = List.of(new Acl(0, AclId.ANYONE));

    private final NameHash hashing;
    private final SessionTable sessions = new SessionTable();
    private final AclTable acls = new AclTable();
    private final Map<Long, Integer> references = new HashMap<>();

    /** Null until the root has ended. */
    private @Nullable TreeStore store;

    private byte[] path = {};
    private int pathLength;
    /** Path and znode of the latest parent. Most siblings follow each other. */
    private byte[] parentPath = new byte[256];

    private int parentLength = -1;
    private @Nullable Znode parent;
    private @Nullable Znode previous;
    private int previousLength;

    /** @param hashSeed see {@link DataTree#DataTree(long)} */
    public TreeLoader(long hashSeed) {
        this.hashing = new NameHash(hashSeed);
    }

    /**
     * Returns the tree after the parser has ended.
     *
     * @param zxid the zxid in the name of the snapshot, which becomes the tree's last zxid
     * @throws MalformedRecordException if the snapshot has no znodes
     */
    public DataTree finish(long zxid) {
        TreeStore loaded = store;
        if (loaded == null) {
            throw withoutRoot();
        }
        ReservedZnodes.addMissing(loaded);
        acls.dropUnused();
        loaded.quotas.rebuild();
        loaded.lastZxid = zxid;
        return new DataTree(loaded);
    }

    private static MalformedRecordException withoutRoot() {
        return new MalformedRecordException("a snapshot does not begin with the root");
    }

    @Override
    public void session(long id, int timeoutMillis) {
        sessions.put(id, timeoutMillis);
    }

    @Override
    public void acl(long reference, @Nullable List<Acl> acl) {
        references.put(reference, acl == null ? AclTable.OPEN_REFERENCE : acls.define(acl));
    }

    @Override
    public byte[] beginZnode(byte[] path, int pathLength, int dataLength) {
        this.path = path;
        this.pathLength = pathLength;
        int name = 0;
        if (store != null) {
            name = findParent(store);
        } else if (pathLength != 0) {
            throw withoutRoot();
        }
        return ZnodeContent.allocate(path, name, pathLength - name, Math.max(0, dataLength), dataLength < 0);
    }

    /** Sets {@link #parent}, and returns where the name begins in the path. */
    private int findParent(TreeStore store) {
        int slash = pathLength - 1;
        while (slash >= 0 && path[slash] != '/') {
            slash--;
        }
        if (slash < 0 || slash == pathLength - 1) {
            throw new MalformedRecordException("a znode in a snapshot has the path '" + pathText() + "'");
        }
        if (store.child(parentOf(store, slash), path, slash + 1, pathLength - slash - 1) != null) {
            throw new MalformedRecordException("a snapshot has the znode '" + pathText() + "' twice");
        }
        return slash + 1;
    }

    private Znode parentOf(TreeStore store, int length) {
        Znode known = parent;
        if (known != null && length == parentLength && samePath(length)) {
            return known;
        }
        // In preorder, a new parent is most often the znode that was just read.
        Znode last = previous;
        boolean isLast = last != null && previousLength == length && last.pathEquals(path, length);
        Znode found = isLast ? last : store.walk(path, 0, length);
        if (found == null) {
            throw new MalformedRecordException("the parent of '" + pathText() + "' is missing in a snapshot");
        }
        if (length > parentPath.length) {
            parentPath = new byte[Math.max(length, 2 * parentPath.length)];
        }
        System.arraycopy(path, 0, parentPath, 0, length);
        parentLength = length;
        parent = found;
        return found;
    }

    private boolean samePath(int length) {
        return Arrays.equals(path, 0, length, parentPath, 0, length);
    }

    @Override
    public boolean endZnode(byte[] content, long aclReference, ByteBuffer stat, int offset) {
        Znode node = new Znode(
                parent,
                content,
                stat.getLong(offset),
                stat.getLong(offset + StoredStat.CTIME_OFFSET),
                stat.getLong(offset + StoredStat.OWNER_OFFSET));
        node.mzxid = stat.getLong(offset + StoredStat.MZXID_OFFSET);
        node.mtime = stat.getLong(offset + StoredStat.MTIME_OFFSET);
        node.version = stat.getInt(offset + StoredStat.VERSION_OFFSET);
        node.cversion = stat.getInt(offset + StoredStat.CVERSION_OFFSET);
        node.aversion = stat.getInt(offset + StoredStat.AVERSION_OFFSET);
        node.pzxid = stat.getLong(offset + StoredStat.PZXID_OFFSET);
        node.aclRef = reference(aclReference);
        acls.retain(node.aclRef);
        if (store == null) {
            store = new TreeStore(hashing, sessions, acls, node);
        } else {
            store.linkStored(node, path, pathLength, stat.array(), offset);
            previous = node;
            previousLength = pathLength;
        }
        return true;
    }

    private int reference(long stored) {
        if (stored == AclTable.OPEN_REFERENCE) {
            return AclTable.OPEN_REFERENCE;
        }
        Integer known = references.get(stored);
        return known == null ? acls.define(CLOSED) : known;
    }

    private String pathText() {
        return new String(path, 0, pathLength, StandardCharsets.UTF_8);
    }
}
