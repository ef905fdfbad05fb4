package dev.baton.server.prepare;

import static dev.baton.server.prepare.TxnPreparer.error;

import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.auth.AccessControl;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.quorum.QuorumVerifier;
import dev.baton.server.tree.DataTree;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.verify.Verify;
import dev.baton.wire.op.Reconfig;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Prepares changes of the ensemble's configuration. The order of the checks decides which error a client sees.
 *
 * @protocol client-wire.md#13-reconfig-op-16
 */
final class ReconfigPreparer {
    private static final long ANY_VERSION = -1;

    /** The data version of the configuration znode, which never changes. */
    private static final int DATA_VERSION = -1;

    private final PendingChanges pending;
    private final AccessControl access;
    private final PrepareOptions options;
    private final @Nullable EnsembleView ensemble;

    ReconfigPreparer(
            PendingChanges pending, AccessControl access, PrepareOptions options, @Nullable EnsembleView ensemble) {
        this.pending = pending;
        this.access = access;
        this.options = options;
        this.ensemble = ensemble;
    }

    Txn prepare(Reconfig.Request request, TxnContext context) {
        if (!options.reconfigEnabled()) {
            return error(ErrorCode.RECONFIG_DISABLED);
        }
        if (ensemble == null) {
            return error(ErrorCode.UNIMPLEMENTED);
        }
        if (ensemble.isReconfiguring()) {
            return error(ErrorCode.RECONFIG_IN_PROGRESS);
        }
        EnsembleConfig present = ensemble.ensembleConfig();
        if (request.currentConfigId() != ANY_VERSION && request.currentConfigId() != present.version()) {
            return error(ErrorCode.BAD_VERSION);
        }
        EnsembleConfig next;
        try {
            next = next(present, request, context.zxid());
        } catch (NumberFormatException e) {
            return error(ErrorCode.MARSHALLING_ERROR);
        } catch (IllegalArgumentException e) {
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        if (next.voters().size() < options.votersMin() || (next.hasSeveralAddresses() && !options.multiAddress())) {
            return error(ErrorCode.BAD_ARGUMENTS);
        }
        if (!ensemble.isQuorumSynced(QuorumVerifier.of(next))) {
            return error(ErrorCode.NEW_CONFIG_NO_QUORUM);
        }
        PendingZnode node = pending.find(DataTree.CONFIG_PATH);
        if (node == null) {
            return error(ErrorCode.NO_NODE);
        }
        if (!access.allows(node.acl(), Perms.WRITE, context.who())) {
            return error(ErrorCode.NO_AUTH);
        }
        return write(next, node, context);
    }

    /**
     * Prepares a transaction that records the active configuration in the log. This is needed if the configuration was
     * activated without a transaction.
     */
    Txn activeConfiguration(TxnContext context) {
        EnsembleConfig active = Verify.notNull(ensemble, "a member").ensembleConfig();
        PendingZnode node = Verify.notNull(pending.find(DataTree.CONFIG_PATH), "the configuration znode must exist");
        return write(active.withVersion(context.zxid()), node, context);
    }

    private Txn write(EnsembleConfig next, PendingZnode node, TxnContext context) {
        byte[] text = next.text().getBytes(StandardCharsets.UTF_8);
        pending.setData(
                context.zxid(),
                node,
                StatChanges.withData(node.live(), DATA_VERSION, context.zxid(), context.wallMillis()),
                text);
        return new SetDataTxn(DataTree.CONFIG_PATH, text, DATA_VERSION);
    }

    private static EnsembleConfig next(EnsembleConfig present, Reconfig.Request request, long zxid) {
        String all = request.newMembers();
        return all != null
                ? ReconfigParser.absolute(present, all, zxid)
                : ReconfigParser.incremental(present, request.joiningServers(), request.leavingServers(), zxid);
    }
}
