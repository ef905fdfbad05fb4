package dev.baton.server.backup;

import dev.baton.data.Acl;
import dev.baton.server.tree.ZnodeLifetime;
import dev.baton.server.txn.CloseSessionTxn;
import dev.baton.server.txn.CreateContainerTxn;
import dev.baton.server.txn.CreateTtlTxn;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.DeleteTxn;
import dev.baton.server.txn.MultiTxn;
import dev.baton.server.txn.SetAclTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.SubTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A change to one znode in the log.
 *
 * @param time the timestamp from the leader's clock
 * @param session the session that made the request, or 0 for the server
 * @param data the znode's new data, or null if the change has none
 * @param acl the znode's new ACL, or null if it is unchanged
 * @param owner the {@link ZnodeState#owner()} of a new znode; otherwise 0
 */
@SuppressWarnings("ArrayRecordComponent") // changes are never compared
public record Change(
        long zxid,
        Instant time,
        long session,
        Operation operation,
        String path,
        byte @Nullable [] data,
        @Nullable List<Acl> acl,
        long owner) {

    /** What has happened to the znode. */
    public enum Operation {
        CREATE("create"),
        DELETE("delete"),
        SET_DATA("setData"),
        SET_ACL("setAcl"),
        /** The znode was ephemeral, and was deleted along with its session. */
        CLOSE_SESSION("closeSession");

        private final String label;

        Operation(String label) {
            this.label = label;
        }

        /** Returns the name of the request, as in ZooKeeper's API. */
        public String label() {
            return label;
        }
    }

    /** Passes each znode change in a transaction to the consumer. */
    static void read(TxnEntry entry, Consumer<Change> consumer) {
        read(entry.header(), entry.txn(), consumer);
    }

    private static void read(TxnHeader header, Txn txn, Consumer<Change> consumer) {
        if (txn instanceof MultiTxn multi) {
            for (SubTxn part : multi.txns()) {
                read(header, part.body(), consumer);
            }
        } else if (txn instanceof CreateTxn create) {
            long owner = create.ephemeral() ? header.clientId() : 0;
            consumer.accept(created(header, create.path(), create.data(), create.acl(), owner));
        } else if (txn instanceof CreateContainerTxn create) {
            long owner = ZnodeLifetime.CONTAINER_OWNER;
            consumer.accept(created(header, create.path(), create.data(), create.acl(), owner));
        } else if (txn instanceof CreateTtlTxn create) {
            long owner = ZnodeLifetime.ttlOwner(create.ttlMillis());
            consumer.accept(created(header, create.path(), create.data(), create.acl(), owner));
        } else if (txn instanceof DeleteTxn delete) {
            consumer.accept(of(header, Operation.DELETE, delete.path(), null, null, 0));
        } else if (txn instanceof SetDataTxn set) {
            consumer.accept(of(header, Operation.SET_DATA, set.path(), set.data(), null, 0));
        } else if (txn instanceof SetAclTxn set) {
            consumer.accept(of(header, Operation.SET_ACL, set.path(), null, openIfNull(set.acl()), 0));
        } else if (txn instanceof CloseSessionTxn close) {
            List<String> paths = close.paths();
            if (paths != null) {
                paths.forEach(path -> consumer.accept(of(header, Operation.CLOSE_SESSION, path, null, null, 0)));
            }
        }
    }

    private static Change created(
            TxnHeader header, String path, byte @Nullable [] data, @Nullable List<Acl> acl, long owner) {
        return of(header, Operation.CREATE, path, data, openIfNull(acl), owner);
    }

    private static List<Acl> openIfNull(@Nullable List<Acl> acl) {
        return acl == null ? Acl.OPEN : acl;
    }

    private static Change of(
            TxnHeader header,
            Operation operation,
            String path,
            byte @Nullable [] data,
            @Nullable List<Acl> acl,
            long owner) {
        Instant time = Instant.ofEpochMilli(header.timeMillis());
        return new Change(header.zxid(), time, header.clientId(), operation, path, data, acl, owner);
    }
}
