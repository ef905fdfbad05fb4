package dev.baton.server.tree;

import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.server.txn.TxnType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a transaction, or of an operation in a multi, for the reply to the client.
 *
 * @param type the transaction type; {@link TxnType#ERROR} for every operation of a failed multi
 * @param err 0, or the code of an {@link dev.baton.server.txn.ErrorTxn}. For a multi, the first error among its
 *     operations. Replaying over a later state can also yield {@code NODE_EXISTS} or {@code NO_NODE}, which are not
 *     failures in that case.
 * @param path the path of the znode, or null for errors and sessions
 * @param stat the znode's stat right after the operation, or null if it was deleted or {@code err} is not 0
 * @param results one result per operation of a multi, otherwise empty
 */
public record ApplyResult(
        TxnType type,
        int err,
        @Nullable String path,
        @Nullable Stat stat,
        List<ApplyResult> results) {
    static ApplyResult ok(TxnType type, @Nullable String path, @Nullable Stat stat) {
        return new ApplyResult(type, 0, path, stat, List.of());
    }

    static ApplyResult error(TxnType type, @Nullable String path, ErrorCode code) {
        return new ApplyResult(type, code.code(), path, null, List.of());
    }

    /** Returns whether {@link #err()} is 0. */
    public boolean isOk() {
        return err == 0;
    }
}
