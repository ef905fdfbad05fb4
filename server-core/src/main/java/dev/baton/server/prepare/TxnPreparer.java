package dev.baton.server.prepare;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.health.Limit;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Quotas;
import dev.baton.server.tree.StoredStat;
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.server.txn.CheckVersionTxn;
import dev.baton.server.txn.CloseSessionTxn;
import dev.baton.server.txn.CreateSessionTxn;
import dev.baton.server.txn.DeleteTxn;
import dev.baton.server.txn.ErrorTxn;
import dev.baton.server.txn.MultiTxn;
import dev.baton.server.txn.SetAclTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.SubTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnDigest;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.verify.Verify;
import dev.baton.wire.op.Check;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Reconfig;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns writes into transactions, one after another in the order of their zxids. If a write fails, it becomes an error
 * transaction, which also uses a zxid.
 *
 * @protocol client-wire.md#7-operation-semantics
 */
public final class TxnPreparer {
    private static final int ANY_VERSION = -1;
    private static final Set<String> RESERVED = Set.of("/", "/zookeeper", "/zookeeper/quota", "/zookeeper/config");

    /** The maximum number of writes to quota statistics in one multi. Each can make the server recount a subtree. */
    private static final int STATISTICS_WRITES_MAX = 4;

    /**
     * The maximum data size of a znode below {@link Quotas#ROOT}. That data is parsed on every write that the quota
     * covers.
     */
    private static final int QUOTA_DATA_BYTES_MAX = 256;

    /**
     * The maximum depth of a znode below {@link Quotas#ROOT}. It bounds the cost of nested quotas, each of which counts
     * the same znodes again.
     */
    private static final int QUOTA_DEPTH_MAX = 32;

    // The cost of checking an ACL entry and of counting a znode, in the units of PreparedTxn.work().
    private static final int ACL_ENTRY_WORK = 16;
    private static final int ZNODE_WORK = 16;

    private final DataTree tree;
    private final PrepareOptions options;
    private final TxnSize size;
    private final LimitListener onLimit;
    private final PendingChanges pending;
    private final AccessControl access;
    private final QuotaChecker quotas;
    private final TreeLimit treeLimit;
    private final CreatePreparer creates;
    private final ReconfigPreparer reconfigurations;
    private final BiConsumer<TxnContext, RuntimeException> onInternalError;

    /**
     * @param ensemble the state for validating a reconfiguration, or null for a standalone server
     * @param onInternalError receives the exception if {@link #prepare} fails with an internal error
     * @param onLimit receives the reason if a write is rejected because it exceeds a server limit
     */
    public TxnPreparer(
            DataTree tree,
            AccessControl access,
            PrepareOptions options,
            QuotaListener quotaListener,
            @Nullable EnsembleView ensemble,
            BiConsumer<TxnContext, RuntimeException> onInternalError,
            LimitListener onLimit) {
        this.size = new TxnSize(options.txnBytesMax());
        this.tree = tree;
        this.onLimit = onLimit;
        this.options = options;
        this.pending = new PendingChanges(tree, options.enforceQuota());
        this.access = access;
        this.quotas = new QuotaChecker(pending.quotas(), options.enforceQuota(), quotaListener);
        this.treeLimit = new TreeLimit(tree, options, onLimit);
        this.creates = new CreatePreparer(pending, access, quotas, treeLimit, options, onLimit);
        this.reconfigurations = new ReconfigPreparer(pending, access, options, ensemble);
        this.onInternalError = onInternalError;
    }

    /**
     * Prepares a client's write. On an internal error, rolls back all changes and rejects only this write. If the error
     * stopped the server instead, the client could retry the write on one member after another and crash them all.
     *
     * @param request a request for which {@link OpCode#isWrite()} is true, other than closeSession
     */
    public PreparedTxn prepare(OpRequest request, TxnContext context) {
        long comparedBefore = access.comparedCount();
        Txn txn;
        try {
            if (request.op() == OpCode.MULTI) {
                txn = multi((Multi.Request) request, context);
            } else {
                txn = single(request, context);
                size.add(txn);
            }
            if (!size.fits()) {
                pending.rollback();
                onLimit.refused(
                        Limit.REQUEST_SIZE,
                        context,
                        "refusing a write: its transaction would exceed " + options.txnBytesMax()
                                + " bytes. Split it, use shorter ACLs, or increase jute.maxbuffer on all members");
                txn = error(ErrorCode.BAD_ARGUMENTS);
            }
        } catch (RuntimeException e) {
            pending.rollback();
            onInternalError.accept(context, e);
            txn = error(ErrorCode.MARSHALLING_ERROR);
        }
        TxnType type = txn.kind() == Txn.Kind.ERROR
                ? TxnType.ERROR
                : TxnType.of(request.op().code());
        return seal(
                type, txn, context, ACL_ENTRY_WORK * (access.comparedCount() - comparedBefore) + recountWork(request));
    }

    /**
     * Prepares an error transaction for a write that is rejected for a reason unrelated to the tree. Like any
     * transaction, it consumes a zxid.
     */
    public PreparedTxn refuse(ErrorCode code, TxnContext context) {
        return seal(TxnType.ERROR, error(code), context);
    }

    /** Prepares the creation of a session, whose ID is in the context. */
    public PreparedTxn createSession(int timeoutMillis, TxnContext context) {
        return seal(TxnType.CREATE_SESSION, new CreateSessionTxn(timeoutMillis), context);
    }

    /**
     * Prepares closing a session and deleting all its ephemeral znodes, including those that are only proposed. The
     * caller must not prepare anything for this session afterwards.
     */
    public PreparedTxn closeSession(TxnContext context) {
        List<String> paths = pending.ephemeralsOf(context.sessionId());
        int listed = 0;
        for (String path : paths) {
            remove(path, context);
            size.addEphemeral(path);
            listed += size.fits() ? 1 : 0;
        }
        // The list of ephemeral znodes may be truncated to fit the maximum transaction size. That is safe, because
        // members also delete the session's znodes that are not listed.
        return seal(TxnType.CLOSE_SESSION, new CloseSessionTxn(paths.subList(0, listed)), context);
    }

    /**
     * Prepares the deletion of a container or TTL node if it is still eligible after all proposals.
     *
     * @param nowMillis the current time
     * @param neverUsedMillis the age at which a container that never had a child is deleted, or 0 for never
     * @return the transaction, or null if the znode is not eligible, in which case no zxid is consumed
     */
    public @Nullable PreparedTxn reap(String path, long nowMillis, long neverUsedMillis, TxnContext context) {
        if (!isReapable(path, nowMillis, neverUsedMillis)) {
            return null;
        }
        remove(path, context);
        return seal(TxnType.DELETE_CONTAINER, new DeleteTxn(path), context);
    }

    /** Prepares a transaction that records the ensemble's active configuration in the log. */
    public PreparedTxn logConfiguration(TxnContext context) {
        return seal(TxnType.RECONFIG, reconfigurations.activeConfiguration(context), context);
    }

    /**
     * Prepares a transaction that removes the ADMIN permission that the root znode grants to everyone.
     *
     * @return the transaction, or null if the root does not grant that permission, in which case no zxid is consumed
     */
    public @Nullable PreparedTxn protectRoot(TxnContext context) {
        PendingZnode root = Verify.notNull(pending.find("/"), "the root znode must exist");
        // An empty ACL grants everything.
        List<Acl> current = root.acl().isEmpty() ? Acl.OPEN : root.acl();
        List<Acl> acl = current.stream()
                .map(entry ->
                        entry.id().equals(AclId.ANYONE) ? new Acl(entry.perms() & ~Perms.ADMIN, entry.id()) : entry)
                .toList();
        if (acl.equals(current)) {
            return null;
        }
        int aversion = SetData.nextVersion(root.live().aversion());
        pending.setAcl(context.zxid(), root, StatChanges.withAcl(root.live(), aversion), acl);
        return seal(TxnType.SET_ACL, new SetAclTxn("/", acl, aversion), context);
    }

    /** Discards everything that was prepared but not applied, and starts over from the current tree. */
    public void restart() {
        pending.restart();
        treeLimit.restart();
    }

    /**
     * Discards the pending changes of a transaction that has been applied. Must be called for every transaction, in
     * order.
     */
    public void applied(PreparedTxn txn) {
        pending.applied(txn.changes());
        treeLimit.applied(txn.treeGrowthBytes());
    }

    private PreparedTxn seal(TxnType type, Txn txn, TxnContext context) {
        return seal(type, txn, context, 0);
    }

    private PreparedTxn seal(TxnType type, Txn txn, TxnContext context, long work) {
        TxnHeader header =
                new TxnHeader(context.sessionId(), context.cxid(), context.zxid(), context.wallMillis(), type);
        TxnDigest digest = type == TxnType.ERROR ? null : new TxnDigest(TxnDigest.VERSION, pending.digest());
        long extraHeapBytes = size.extraHeapBytes();
        size.reset();
        return new PreparedTxn(
                new TxnEntry(header, txn, digest),
                pending.seal(context.zxid()),
                extraHeapBytes,
                work,
                treeLimit.seal());
    }

    private Txn multi(Multi.Request request, TxnContext context) {
        List<OpRequest> ops = request.ops();
        if (ops.size() > options.multiOpsMax()) {
            onLimit.refused(
                    Limit.REQUEST_SIZE,
                    context,
                    "refusing a multi: it has more than " + options.multiOpsMax() + " operations. Split it");
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        if (recountsOf(request) > STATISTICS_WRITES_MAX) {
            onLimit.refused(
                    Limit.REQUEST_SIZE,
                    context,
                    "refusing a multi: it updates quota statistics more than " + STATISTICS_WRITES_MAX
                            + " times. Split it");
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        List<SubTxn> subs = new ArrayList<>(ops.size());
        boolean failed = false;
        for (OpRequest op : ops) {
            Txn txn = failed ? error(ErrorCode.RUNTIME_INCONSISTENCY) : single(op, context);
            boolean isError = txn.kind() == Txn.Kind.ERROR;
            if (isError && !failed) {
                failed = true;
                pending.rollback();
            }
            subs.add(new SubTxn(isError ? TxnType.ERROR : TxnType.of(op.op().code()), txn));
            size.add(txn);
            if (!size.fits()) {
                // The transaction is already too large, so skip the remaining operations. The caller rejects the multi.
                break;
            }
        }
        return new MultiTxn(subs);
    }

    /** Returns the {@linkplain PreparedTxn#work cost} of the quota recount that a write may trigger. */
    public long recountWork(OpRequest write) {
        return (long) ZNODE_WORK * tree.nodeCount() * Math.min(recountsOf(write), STATISTICS_WRITES_MAX);
    }

    private static int recountsOf(OpRequest write) {
        if (write instanceof Multi.Request multi) {
            return multi.ops().stream().mapToInt(TxnPreparer::recountsOf).sum();
        }
        String path = write instanceof CreateRequest create
                ? create.path()
                : write instanceof SetData.Request set ? set.path() : "";
        return path.startsWith(Quotas.ROOT) && Quotas.ofStatistics(path) != null ? 1 : 0;
    }

    private static boolean isOversizedQuota(String path, byte @Nullable [] data) {
        if (!path.startsWith(Quotas.ROOT + "/")) {
            return false;
        }
        long depth =
                path.chars().skip(Quotas.ROOT.length()).filter(c -> c == '/').count();
        return depth > QUOTA_DEPTH_MAX || data != null && data.length > QUOTA_DATA_BYTES_MAX;
    }

    private Txn single(OpRequest request, TxnContext context) {
        if (request instanceof CreateRequest create && isOversizedQuota(create.path(), create.data())
                || request instanceof SetData.Request set && isOversizedQuota(set.path(), set.data())) {
            onLimit.refused(
                    Limit.REQUEST_SIZE,
                    context,
                    "refusing a write: znodes below " + Quotas.ROOT + " are limited to " + QUOTA_DATA_BYTES_MAX
                            + " bytes and " + QUOTA_DEPTH_MAX + " levels. Use 'baton setquota' on a shorter path");
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        return switch (request.op()) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> creates.prepare((CreateRequest) request, context);
            case DELETE -> delete((Delete.Request) request, context);
            case SET_DATA -> setData((SetData.Request) request, context);
            case SET_ACL -> setAcl((SetAcl.Request) request, context);
            case CHECK -> check((Check.Request) request, context);
            case RECONFIG -> reconfigurations.prepare((Reconfig.Request) request, context);
            case EXISTS,
                    GET_DATA,
                    GET_ACL,
                    GET_CHILDREN,
                    GET_CHILDREN2,
                    SYNC,
                    PING,
                    MULTI,
                    CHECK_WATCHES,
                    REMOVE_WATCHES,
                    DELETE_CONTAINER,
                    MULTI_READ,
                    AUTH,
                    SET_WATCHES,
                    SET_WATCHES2,
                    SASL,
                    GET_EPHEMERALS,
                    GET_ALL_CHILDREN_NUMBER,
                    ADD_WATCH,
                    WHO_AM_I,
                    CREATE_SESSION,
                    CLOSE_SESSION ->
                throw new IllegalArgumentException(request.op() + " is not a write that this method can prepare");
        };
    }

    // ---- changes to existing znodes; the order of the checks decides which error a client sees ----

    private Txn delete(Delete.Request request, TxnContext context) {
        String path = request.path();
        if (path.indexOf('/') < 0 || path.indexOf('\0') >= 0 || RESERVED.contains(path)) {
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        PendingZnode parent = pending.find(ZnodePath.parentKey(path));
        if (parent == null) {
            return error(ErrorCode.NO_NODE);
        }
        if (!access.allows(parent.acl(), Perms.DELETE, context.who())) {
            return error(ErrorCode.NO_AUTH);
        }
        PendingZnode node = pending.find(path);
        if (node == null) {
            return error(ErrorCode.NO_NODE);
        }
        if (!matches(request.version(), node.live().version())) {
            return error(ErrorCode.BAD_VERSION);
        }
        if (node.childCount() > 0) {
            return error(ErrorCode.NOT_EMPTY);
        }
        remove(path, context);
        return new DeleteTxn(path);
    }

    private Txn setData(SetData.Request request, TxnContext context) {
        String path = request.path();
        if (!ZnodePath.isValid(path)) {
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        PendingZnode node = pending.find(path);
        if (node == null) {
            return error(ErrorCode.NO_NODE);
        }
        if (!access.allows(node.acl(), Perms.WRITE, context.who())) {
            return error(ErrorCode.NO_AUTH);
        }
        byte[] data = request.data();
        int oldLength = node.content().length();
        int newLength = data == null ? 0 : data.length;
        if (quotas.refuses(path, 0, newLength - oldLength)) {
            return error(ErrorCode.QUOTA_EXCEEDED);
        }
        StoredStat stat = node.live();
        if (!matches(request.version(), stat.version())) {
            return error(ErrorCode.BAD_VERSION);
        }
        if (newLength > oldLength
                && treeLimit.refusesGrowth(
                        path, ZnodeLifetime.of(stat.ephemeralOwner()), oldLength, newLength, context)) {
            return error(TreeLimit.REFUSAL);
        }
        int version = SetData.nextVersion(stat.version());
        StoredStat after = StatChanges.withData(stat, version, context.zxid(), context.wallMillis());
        pending.setData(context.zxid(), node, after, data);
        return new SetDataTxn(path, data, version);
    }

    private Txn setAcl(SetAcl.Request request, TxnContext context) {
        String path = request.path();
        if (!ZnodePath.isValid(path)) {
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        List<Acl> acl = access.normalize(request.acl(), context.who());
        if (acl == null) {
            return error(ErrorCode.INVALID_ACL);
        }
        PendingZnode node = pending.find(path);
        if (node == null) {
            return error(ErrorCode.NO_NODE);
        }
        if (!access.allows(node.acl(), Perms.ADMIN, context.who())) {
            return error(ErrorCode.NO_AUTH);
        }
        int aversion = node.live().aversion();
        if (!matches(request.version(), aversion)) {
            return error(ErrorCode.BAD_VERSION);
        }
        if (treeLimit.refusesAcl(acl, context)) {
            return error(TreeLimit.REFUSAL);
        }
        int next = SetData.nextVersion(aversion);
        pending.setAcl(context.zxid(), node, StatChanges.withAcl(node.live(), next), acl);
        return new SetAclTxn(path, acl, next);
    }

    private Txn check(Check.Request request, TxnContext context) {
        String path = request.path();
        if (!ZnodePath.isValid(path)) {
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        PendingZnode node = pending.find(path);
        if (node == null) {
            return error(ErrorCode.NO_NODE);
        }
        if (!access.allows(node.acl(), Perms.READ, context.who())) {
            return error(ErrorCode.NO_AUTH);
        }
        int version = node.live().version();
        if (!matches(request.version(), version)) {
            return error(ErrorCode.BAD_VERSION);
        }
        return new CheckVersionTxn(path, SetData.nextVersion(version));
    }

    /** Returns whether the server must delete a container or TTL node. */
    private boolean isReapable(String path, long nowMillis, long neverUsedMillis) {
        PendingZnode node = pending.find(path);
        if (node == null || node.childCount() > 0) {
            return false;
        }
        StoredStat stat = node.live();
        long idleMillis = nowMillis - stat.mtime();
        return switch (ZnodeLifetime.of(stat.ephemeralOwner())) {
            case CONTAINER -> stat.cversion() > 0 || neverUsedMillis > 0 && idleMillis > neverUsedMillis;
            case TTL -> idleMillis > ZnodeLifetime.ttlMillis(stat.ephemeralOwner());
            case PERSISTENT, EPHEMERAL -> false;
        };
    }

    /** Removes an existing znode without children and updates its parent. */
    private void remove(String path, TxnContext context) {
        pending.remove(context.zxid(), path);
        PendingZnode parent = pending.find(ZnodePath.parentKey(path));
        if (parent == null) {
            throw new IllegalStateException("no parent: " + path);
        }
        StoredStat stat = parent.live();
        long pzxid = Math.max(stat.pzxid(), context.zxid());
        StoredStat after = StatChanges.withChildChange(stat, stat.cversion(), pzxid);
        pending.update(context.zxid(), parent, after, parent.childCount() - 1);
    }

    private static boolean matches(int expected, int version) {
        return expected == ANY_VERSION || expected == version;
    }

    static ErrorTxn error(ErrorCode code) {
        return new ErrorTxn(code.code());
    }
}
