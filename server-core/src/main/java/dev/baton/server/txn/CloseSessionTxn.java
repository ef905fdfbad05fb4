package dev.baton.server.txn;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Closes the session in the header and deletes its ephemeral znodes.
 *
 * @param paths the ephemeral znodes to delete, as many as fit into a transaction, or null if the record is absent, as
 *     in logs written before ZooKeeper 3.6. The server also deletes any others that the session owns in the tree.
 */
public record CloseSessionTxn(@Nullable List<String> paths) implements Txn {
    public CloseSessionTxn {
        paths = paths == null ? null : List.copyOf(paths);
    }

    static CloseSessionTxn read(WireReader in) {
        return isAbsent(in) ? new CloseSessionTxn(null) : new CloseSessionTxn(in.readStrings());
    }

    /**
     * Returns whether the transaction has no list of ephemeral znodes, that is, nothing or only a digest is left to
     * read. A list could be mistaken for a digest only if it held two empty paths, which no session can own.
     */
    private static boolean isAbsent(WireReader in) {
        return in.remaining() == 0 || in.remaining() == TxnDigest.BYTES && in.peekInt() == TxnDigest.VERSION;
    }

    @Override
    public Kind kind() {
        return Kind.CLOSE_SESSION;
    }

    @Override
    public void writeTo(WireWriter out) {
        if (paths != null) {
            out.writeStrings(paths);
        }
    }
}
