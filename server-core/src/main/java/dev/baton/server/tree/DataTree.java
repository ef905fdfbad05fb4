package dev.baton.server.tree;

import dev.baton.data.Acl;
import dev.baton.server.txn.CloseSessionTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The data tree. A new tree contains the reserved znodes {@code /}, {@code /zookeeper}, {@code /zookeeper/quota} and
 * {@code /zookeeper/config}. It has a single owner, and only the owner may call its methods.
 */
public final class DataTree {
    /** A fixed hash seed, for trees whose clients can be trusted not to choose names with colliding hashes. */
    public static final long DEFAULT_HASH_SEED = 0x2545F4914F6CDD1DL;

    /** The znode that contains the configuration of the ensemble. */
    public static final String CONFIG_PATH = ReservedZnodes.CONFIG;

    /**
     * The maximum total path length in a result of {@link #reapable}. Many small znodes can share a very long parent
     * path.
     */
    public static final int REAPABLE_CHARS_MAX = 4 << 20;

    private static final int CLOSING_BYTES_PER_EPHEMERAL = 512;

    private static final int CONFIG_DATA_VERSION = -1;

    /**
     * The result of a search for containers and TTL nodes that are due for deletion.
     *
     * @param complete false if the search stopped at a limit, so that another one may find more
     */
    public record Reapable(List<String> paths, boolean complete) {}

    private TreeStore store;
    private TxnApplier applier;

    /** Creates an empty tree. */
    public DataTree() {
        this(DEFAULT_HASH_SEED);
    }

    /**
     * Creates an empty tree.
     *
     * @param hashSeed a number that clients cannot predict, so that they cannot choose colliding names. Its only
     *     visible effect is the order in which children are listed.
     */
    public DataTree(long hashSeed) {
        this(ReservedZnodes.freshStore(new NameHash(hashSeed)));
    }

    DataTree(TreeStore store) {
        this.store = store;
        this.applier = new TxnApplier(store);
    }

    /**
     * Takes over the content of another tree, which must not be used afterwards. Existing references to this tree see
     * the new content. Callers must first cancel all running snapshots, and must drop any references into this tree's
     * old content, such as znodes and tables.
     */
    public void become(DataTree other) {
        store = other.store;
        applier = other.applier;
    }

    /**
     * Returns the znode at a path, where "" also denotes the root. Returns null if there is no such znode, including
     * for invalid paths.
     */
    public @Nullable Znode find(String path) {
        byte[] bytes = PathBytes.of(path);
        Znode node = store.walk(bytes, 0, bytes.length);
        return node == null || PathBytes.isLossless(path, bytes) ? node : null;
    }

    /** Returns this tree's seeded hash function, for use by other tables with client-chosen keys. */
    public NameHash hashing() {
        return store.hashing;
    }

    public Znode root() {
        return store.root;
    }

    /** Returns the highest zxid that was applied. */
    public long lastZxid() {
        return store.lastZxid;
    }

    /**
     * Returns the digest of all znodes, computed with digest version {@link dev.baton.server.txn.TxnDigest#VERSION}.
     */
    public long digest() {
        return store.digest();
    }

    /**
     * Returns the number of znodes, including the root and the reserved ones. Apache ZooKeeper reports one more, since
     * it counts the root twice.
     */
    public int nodeCount() {
        return store.znodes.size();
    }

    /** Returns the total size of all paths and data, in bytes. */
    public long dataSizeBytes() {
        return store.dataSizeBytes();
    }

    /** Estimates the heap that the znodes and their ACLs take. Equal trees have equal estimates. */
    public long heapBytes() {
        return store.heapBytes();
    }

    /** Estimates the heap that the znodes of one kind take, without their ACLs. */
    public long heapBytesOf(ZnodeKind kind) {
        return store.heapBytesOf(kind);
    }

    /** Returns the heap that a tree counts for a znode, without its ACL. */
    public static long heapBytesOf(String path, ZnodeLifetime lifetime, long dataLength) {
        int nameLength = path.substring(path.lastIndexOf('/') + 1).getBytes(StandardCharsets.UTF_8).length;
        return TreeStore.heapBytesOf(
                ZnodeContent.lengthOf(nameLength, dataLength), lifetime != ZnodeLifetime.PERSISTENT);
    }

    /** Estimates the heap needed to close a session with this many ephemeral znodes and bytes in their paths. */
    public static long closingBytesOf(long ephemeralCount, long pathBytes) {
        return ephemeralCount * CLOSING_BYTES_PER_EPHEMERAL + pathBytes;
    }

    public AclTable acls() {
        return store.acls;
    }

    /** Returns the ACL of a znode; {@link Acl#OPEN} if it has none. */
    public List<Acl> aclOf(Znode node) {
        return store.acls.get(node.aclRef);
    }

    public SessionTable sessions() {
        return store.sessions;
    }

    /**
     * Returns the cache of encoded child lists. The caller must not keep the result, because {@link #become} replaces
     * it.
     */
    public ChildListCache childLists() {
        return store.childLists;
    }

    public Quotas quotas() {
        return store.quotas;
    }

    /**
     * Applies a transaction. This method never fails and is idempotent. When a log is replayed over a fuzzy snapshot,
     * the tree may already be in a later state. The returned result may then contain an error, and the rest of the
     * replay brings the tree up to date.
     */
    public ApplyResult apply(TxnHeader header, Txn txn, TreeListener listener) {
        ApplyResult result = applier.apply(header, header.type(), txn, listener);
        store.lastZxid = Math.max(store.lastZxid, header.zxid());
        return result;
    }

    /**
     * Writes the ensemble configuration to its znode. Every member does this independently, so the znode is excluded
     * from the digest, and is not part of the committed history unless a transaction changes it. Its data version stays
     * -1.
     *
     * @param zxid the version of the configuration, which becomes the znode's mzxid
     */
    public void configure(byte[] text, long zxid, long wallMillis, TreeListener listener) {
        TxnHeader header = new TxnHeader(0, 0, zxid, wallMillis, TxnType.RECONFIG);
        SetDataTxn txn = new SetDataTxn(CONFIG_PATH, text, CONFIG_DATA_VERSION);
        applier.apply(header, TxnType.RECONFIG, txn, listener);
    }

    /**
     * Closes all sessions and deletes all ephemeral znodes, as part of a restore. Otherwise a client could resume its
     * session and believe that it holds a lock that is missing from the restored data, and locks released after the
     * backup would be held again.
     *
     * @param zxid the zxid of the restored state, which is higher than all zxids in this tree
     */
    public void closeAllSessions(long zxid) {
        // A fuzzy snapshot can contain ephemeral znodes without their session.
        List<Long> sessionIds = new ArrayList<>(ephemeralOwners());
        store.sessions.forEach((sessionId, timeoutMillis) -> sessionIds.add(sessionId));
        for (long sessionId : sessionIds) {
            TxnHeader header = new TxnHeader(sessionId, 0, zxid, 0, TxnType.CLOSE_SESSION);
            apply(header, new CloseSessionTxn(null), TreeListener.NONE);
        }
        store.lastZxid = zxid;
    }

    /** Returns the highest zxid in the stats of all znodes. Takes time proportional to their number. */
    public long highestZnodeZxid() {
        long highest = 0;
        for (int slot = 0; slot < store.znodes.size(); slot++) {
            Znode node = store.znodes.get(slot);
            highest = Math.max(highest, Math.max(node.mzxid, node.pzxid));
        }
        return highest;
    }

    /** Returns the paths of a session's ephemeral znodes, in the order of their creation. */
    public List<String> ephemeralsOf(long sessionId) {
        return store.ephemerals.of(sessionId).stream().map(Znode::path).collect(Collectors.toList());
    }

    /** Returns the number of a session's ephemeral znodes. */
    public int ephemeralCountOf(long sessionId) {
        return store.ephemerals.countOf(sessionId);
    }

    /** Returns the total length of the paths of a session's ephemeral znodes, in bytes. */
    public long ephemeralPathBytesOf(long sessionId) {
        return store.ephemerals.pathBytesOf(sessionId);
    }

    /** Visits the ephemeral znodes of all sessions. The caller must not change the tree meanwhile. */
    public void forEachEphemeral(Consumer<Znode> visitor) {
        store.ephemerals.forEach(visitor);
    }

    /** Returns the number of ephemeral znodes of all sessions. */
    public int ephemeralCount() {
        return store.ephemerals.count();
    }

    /** Returns the sessions that own ephemeral znodes, ordered by when each created its first one. */
    public List<Long> ephemeralOwners() {
        return store.ephemerals.sessions();
    }

    /**
     * Searches for containers and TTL nodes that are due. They stay due until they are deleted. The cost does not depend
     * on the number of znodes that are not due.
     *
     * <ul>
     *   <li>A container without children is due if it ever had a child. If requested, it is also due if it never had
     *       one and is old enough.
     *   <li>A TTL node without children is due if it has not changed for its time to live.
     * </ul>
     *
     * @param wallMillis the current time on the leader's clock
     * @param neverUsedMillis the age at which a container that never had a child is due, or 0 for never
     * @param max the maximum number of paths; the list is also limited to {@link #REAPABLE_CHARS_MAX} characters
     */
    public Reapable reapable(long wallMillis, long neverUsedMillis, int max) {
        return store.reaping.due(wallMillis, neverUsedMillis, max);
    }

    /** Estimates the heap used by childless containers and TTL nodes, whether or not they are due for deletion. */
    public long reapCandidateBytes() {
        return store.reaping.heapBytes();
    }

    /** Returns the number of containers and TTL nodes that were added to this tree, including those deleted since. */
    public long reapableCreateCount() {
        return store.reaping.createCount();
    }

    /**
     * Starts a snapshot that may use unlimited memory for copies of znodes that change while it runs. Use this only if
     * the tree will not change meanwhile, or if there is enough memory.
     */
    public TreeSnapshotter beginSnapshot() {
        return beginSnapshot(() -> Long.MAX_VALUE);
    }

    /**
     * Starts a snapshot of the current state. Several snapshots may run concurrently: one to disk, and one for each
     * learner that needs it.
     *
     * @param oldStateBytesMax the maximum memory that all running snapshots together may use for copies of znodes that
     *     have since changed. Beyond that, the newest snapshot is cancelled
     */
    public TreeSnapshotter beginSnapshot(LongSupplier oldStateBytesMax) {
        return store.beginSnapshot(oldStateBytesMax);
    }

    /** Returns the memory that all running snapshots use for copies of znodes that have since changed, in bytes. */
    public long oldStateBytes() {
        return store.oldStateBytes();
    }
}
