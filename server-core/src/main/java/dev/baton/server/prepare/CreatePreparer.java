package dev.baton.server.prepare;

import static dev.baton.server.prepare.TxnPreparer.error;

import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.health.Limit;
import dev.baton.server.tree.SequenceCounter;
import dev.baton.server.tree.StoredStat;
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.server.txn.CreateContainerTxn;
import dev.baton.server.txn.CreateTtlTxn;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.Txn;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Prepares the four create operations. The order of the checks decides which error a client sees. */
final class CreatePreparer {
    private final PendingChanges pending;
    private final AccessControl access;
    private final QuotaChecker quotas;
    private final TreeLimit treeLimit;
    private final PrepareOptions options;
    private final LimitListener onLimit;

    CreatePreparer(
            PendingChanges pending,
            AccessControl access,
            QuotaChecker quotas,
            TreeLimit treeLimit,
            PrepareOptions options,
            LimitListener onLimit) {
        this.pending = pending;
        this.access = access;
        this.quotas = quotas;
        this.treeLimit = treeLimit;
        this.options = options;
        this.onLimit = onLimit;
    }

    Txn prepare(CreateRequest request, TxnContext context) {
        CreateMode mode = CreateMode.ofFlag(request.flags());
        if (mode == null) {
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        ErrorCode refused = refusalOf(mode, request, context);
        if (refused != null) {
            return error(refused);
        }
        String wanted = request.path();
        if (wanted.indexOf('/') < 0 || wanted.indexOf('\0') >= 0) {
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        List<Acl> acl = access.normalize(request.acl(), context.who());
        if (acl == null) {
            return error(ErrorCode.INVALID_ACL);
        }
        PendingZnode parent = pending.find(ZnodePath.parentKey(wanted));
        if (parent == null) {
            return error(ErrorCode.NO_NODE);
        }
        if (!access.allows(parent.acl(), Perms.CREATE, context.who())) {
            return error(ErrorCode.NO_AUTH);
        }
        int created = parent.live().cversion();
        String path = mode.isSequential() ? SequenceNames.append(wanted, created) : wanted;
        refused = refusalOf(path, parent, request.data());
        if (refused == null
                && mode.isEphemeral()
                && pending.closingBytesOf(context.sessionId()) + path.length() > options.ephemeralBytesMax()) {
            // Closing a session must always succeed, so don't let a session own more ephemeral znodes than can be
            // deleted at once.
            onLimit.refused(
                    Limit.EPHEMERALS_PER_SESSION,
                    context,
                    "refusing an ephemeral znode: deleting this session's ephemeral znodes would already take "
                            + options.ephemeralBytesMax()
                            + " bytes. Use more sessions or shorter paths, or increase the heap");
            refused = TreeLimit.REFUSAL;
        }
        long owner = ownerOf(request, mode, context);
        int dataLength = request.data() == null ? 0 : request.data().length;
        if (refused == null
                && treeLimit.refusesCreate(
                        path, ZnodeLifetime.of(owner), dataLength, acl, parent.childCount(), context)) {
            refused = TreeLimit.REFUSAL;
        }
        return refused != null ? error(refused) : create(path, request, owner, acl, parent, context);
    }

    /**
     * Returns the owner field of the new znode. The operation code, not the create mode, determines its lifetime: a
     * plain create request with the container flag creates an ordinary persistent znode.
     */
    private static long ownerOf(CreateRequest request, CreateMode mode, TxnContext context) {
        return switch (request.op()) {
            case CREATE_CONTAINER -> ZnodeLifetime.CONTAINER_OWNER;
            case CREATE_TTL -> ZnodeLifetime.ttlOwner(request.ttlMillis());
            default -> mode.isEphemeral() ? context.sessionId() : 0;
        };
    }

    /** Returns the error code if the create mode is invalid for the operation, or null if it is valid. */
    private @Nullable ErrorCode refusalOf(CreateMode mode, CreateRequest request, TxnContext context) {
        long ttl = request.ttlMillis();
        if (mode.isTtl()) {
            if (!options.extendedTypes()) {
                return ErrorCode.UNIMPLEMENTED;
            }
            return ttl < 1 || ttl > ZnodeLifetime.TTL_MILLIS_MAX ? ErrorCode.BAD_ARGUMENTS : null;
        }
        // Reject a TTL create whose mode is not a TTL mode. Apache ZooKeeper accepts such a request if the TTL is
        // negative, and then fails when applying it.
        if (ttl >= 0 || request.op() == OpCode.CREATE_TTL) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        return mode.isEphemeral() && context.local() ? ErrorCode.EPHEMERAL_ON_LOCAL_SESSION : null;
    }

    private @Nullable ErrorCode refusalOf(String path, PendingZnode parent, byte @Nullable [] data) {
        if (!ZnodePath.isValid(path)) {
            return ErrorCode.BAD_ARGUMENTS;
        }
        if (pending.find(path) != null) {
            return ErrorCode.NODE_EXISTS;
        }
        if (parent.isEphemeral()) {
            return ErrorCode.NO_CHILDREN_FOR_EPHEMERALS;
        }
        return quotas.refuses(path, 1, data == null ? 0 : data.length) ? ErrorCode.QUOTA_EXCEEDED : null;
    }

    private Txn create(
            String path, CreateRequest request, long owner, List<Acl> acl, PendingZnode parent, TxnContext context) {
        StoredStat before = parent.live();
        int parentCversion = before.cversion() + 1;
        int requested = SequenceCounter.requestedBy(path);
        if (requested > before.cversion() && access.allows(parent.acl(), Perms.ADMIN, context.who())) {
            // The znode has a special name that requests a new value for its parent's sequence counter (see
            // SequenceCounter). The transaction carries that value, so followers and log replay need no special
            // handling.
            parentCversion = requested;
        }
        Txn txn;
        if (request.op() == OpCode.CREATE_CONTAINER) {
            txn = new CreateContainerTxn(path, request.data(), acl, parentCversion);
        } else if (request.op() == OpCode.CREATE_TTL) {
            txn = new CreateTtlTxn(path, request.data(), acl, parentCversion, request.ttlMillis());
        } else {
            txn = new CreateTxn(path, request.data(), acl, owner != 0, parentCversion);
        }
        long zxid = context.zxid();
        long now = context.wallMillis();
        pending.create(zxid, path, new StoredStat(zxid, zxid, now, now, 0, 0, 0, owner, zxid), request.data(), acl);
        // Once the parent's cversion has overflowed, a create updates neither it nor the pzxid. This must match
        // TxnApplier.
        boolean counts = parentCversion > before.cversion();
        StoredStat after = counts ? StatChanges.withChildChange(before, parentCversion, zxid) : before;
        pending.update(zxid, parent, after, parent.childCount() + 1);
        return txn;
    }
}
