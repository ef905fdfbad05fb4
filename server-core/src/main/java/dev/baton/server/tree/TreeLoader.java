package dev.baton.server.tree;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Builds a tree from the output of a {@link SnapshotParser}. The snapshot may be exact, or fuzzy: taken while the tree
 * was being modified.
 *
 * <p>The loader repairs what may be inconsistent in a fuzzy snapshot:
 *
 * <ul>
 *   <li>It renumbers the ACL references without gaps and drops unused ones.
 *   <li>If a znode's ACL reference is not in the table, only a super user may access the znode until the log replay
 *       sets its ACL.
 *   <li>It adds missing reserved znodes.
 *   <li>It recomputes the quota statistics, as Apache ZooKeeper does.
 * </ul>
 *
 * <p>It rejects what no server writes: a znode without a parent, or a duplicate path.
 *
 * <p>Loading has two steps, which can run on two threads. As a visitor, the loader collects znodes and their digests in
 * a batch. The task from {@link #takeBatch} then adds them to the tree.
 */
public final class TreeLoader implements SnapshotParser.Visitor {
    /** The ACL for a znode whose ACL reference is missing from the snapshot's table. It grants nothing. */
    static final List<Acl> CLOSED = List.of(new Acl(0, AclId.ANYONE));

    private final NameHash hashing;
    private final SessionTable sessions = new SessionTable();
    private final AclTable acls = new AclTable();
    private final Map<Long, Integer> references = new HashMap<>();

    // These fields are used only by the first step, which collects znodes from the parser.
    private final ZnodeDigest digests = new ZnodeDigest();
    private Batch filling = new Batch();
    private Batch taken = new Batch();
    private boolean hasRoot;
    private byte[] visitedPath = {};
    private int visitedLength;

    // The remaining fields are used only by the second step, which adds the znodes to the tree.

    /** The tree's store, or null until the root has been added. */
    private @Nullable TreeStore store;

    /**
     * The last ACL reference read from the snapshot, and its reference in the tree. Consecutive znodes mostly share an
     * ACL.
     */
    private long storedReference = AclTable.OPEN_REFERENCE;

    private int reference = AclTable.OPEN_REFERENCE;
    private byte[] path = new byte[256];
    private int pathLength;
    /** The path and znode of the last parent, cached because siblings are mostly consecutive. */
    private byte[] parentPath = new byte[256];

    private int parentLength = -1;
    private @Nullable Znode parent;
    private @Nullable Znode previous;
    private int previousLength;

    /** A batch of parsed znodes waiting to be added to the tree. The loader alternates between two batches. */
    private static final class Batch {
        final List<byte[]> contents = new ArrayList<>();

        /**
         * The encoded fields of each znode: the length-prefixed path, the ACL reference, the digest and the
         * {@link StoredStat}.
         */
        final WireWriter fields = new WireWriter();
    }

    /** @param hashSeed the seed for hashing znode names; see {@link DataTree#DataTree(long)} */
    public TreeLoader(long hashSeed) {
        this.hashing = new NameHash(hashSeed);
    }

    /**
     * Returns a task that adds the znodes visited so far to the tree. The task can run on another thread while the
     * parser continues, but must finish before the next call to this method or to {@link #finish}. The task throws
     * {@link MalformedRecordException} if a znode does not fit into the tree.
     */
    public Runnable takeBatch() {
        Batch full = filling;
        filling = taken;
        taken = full;
        return () -> addAll(full);
    }

    /**
     * Adds the remaining znodes and returns the tree. Call this once parsing has finished.
     *
     * @param zxid the zxid in the name of the snapshot, which becomes the tree's last zxid
     * @throws MalformedRecordException if the snapshot has no znodes, or one does not fit into the tree
     */
    public DataTree finish(long zxid) {
        addAll(filling);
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
        return new MalformedRecordException("the snapshot does not begin with the root znode");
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
        visitedPath = path;
        visitedLength = pathLength;
        int name = pathLength;
        while (name > 0 && path[name - 1] != '/') {
            name--;
        }
        if (!hasRoot && pathLength != 0) {
            throw withoutRoot();
        }
        if (hasRoot && (name == 0 || name == pathLength)) {
            throw new MalformedRecordException(
                    "a znode in a snapshot has the invalid path '" + text(path, pathLength) + "'");
        }
        hasRoot = true;
        return ZnodeContent.allocate(path, name, pathLength - name, Math.max(0, dataLength), dataLength < 0);
    }

    @Override
    public boolean endZnode(byte[] content, long aclReference, ByteBuffer stat, int offset) {
        filling.contents.add(content);
        WireWriter fields = filling.fields;
        fields.writeInt(visitedLength);
        fields.writeBytes(visitedPath, 0, visitedLength);
        fields.writeLong(aclReference);
        fields.writeInt(digests.ofStored(visitedPath, visitedLength, content, stat.array(), offset));
        fields.writeBytes(stat.array(), offset, StoredStat.BYTES);
        return true;
    }

    private void addAll(Batch batch) {
        byte[] bytes = batch.fields.array();
        WireReader fields = new WireReader(bytes, 0, batch.fields.size());
        for (byte[] content : batch.contents) {
            pathLength = fields.readInt();
            if (pathLength > path.length) {
                path = new byte[Math.max(pathLength, 2 * path.length)];
            }
            System.arraycopy(bytes, fields.position(), path, 0, pathLength);
            fields.skip(pathLength);
            add(content, fields);
        }
        batch.contents.clear();
        batch.fields.clear();
    }

    private void add(byte[] content, WireReader fields) {
        int aclRef = reference(fields.readLong());
        int digest = fields.readInt();
        TreeStore tree = store;
        Znode node = Znode.read(tree == null ? null : findParent(tree, content), content, fields);
        node.aclRef = aclRef;
        acls.retain(aclRef);
        if (tree == null) {
            store = new TreeStore(hashing, sessions, acls, node);
        } else {
            tree.link(node, pathLength, digest);
            previous = node;
            previousLength = pathLength;
        }
    }

    private Znode findParent(TreeStore store, byte[] content) {
        int nameLength = ZnodeContent.nameLength(content);
        int name = pathLength - nameLength;
        Znode found = parentOf(store, name - 1);
        if (store.child(found, path, name, nameLength) != null) {
            throw new MalformedRecordException(
                    "the snapshot contains the znode '" + text(path, pathLength) + "' twice");
        }
        return found;
    }

    private Znode parentOf(TreeStore store, int length) {
        Znode known = parent;
        if (known != null && length == parentLength && samePath(length)) {
            return known;
        }
        // Snapshots list znodes in preorder, so when the parent changes, it is usually the znode that was just read.
        Znode last = previous;
        boolean isLast = last != null && previousLength == length && last.pathEquals(path, length);
        Znode found = isLast ? last : store.walk(path, 0, length);
        if (found == null) {
            throw new MalformedRecordException(
                    "the parent of '" + text(path, pathLength) + "' is missing in a snapshot");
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

    private int reference(long stored) {
        if (stored == AclTable.OPEN_REFERENCE) {
            return AclTable.OPEN_REFERENCE;
        }
        if (stored != storedReference) {
            Integer known = references.get(stored);
            // A fuzzy snapshot can refer to an ACL that was added after its table was written. Deny by default.
            reference = known == null ? acls.define(CLOSED) : known;
            storedReference = stored;
        }
        return reference;
    }

    private static String text(byte[] path, int length) {
        return new String(path, 0, length, StandardCharsets.UTF_8);
    }
}
