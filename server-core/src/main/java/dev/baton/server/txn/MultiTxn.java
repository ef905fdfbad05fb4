package dev.baton.server.txn;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.util.List;

/**
 * Several operations that succeed or fail together. If one of them is an {@link ErrorTxn}, the multi has failed and the
 * server applies no operation. In that case the operations before the failed one are still stored in full, and those
 * after it are stored as errors.
 */
public record MultiTxn(List<SubTxn> txns) implements Txn {
    public MultiTxn {
        txns = List.copyOf(txns);
    }

    static MultiTxn read(WireReader in) {
        return new MultiTxn(in.readList(SubTxn.MIN_BYTES, SubTxn::read));
    }

    /** Returns whether an operation failed, so that none takes effect. */
    public boolean failed() {
        for (SubTxn sub : txns) {
            if (sub.type() == TxnType.ERROR) {
                return true;
            }
        }
        return false;
    }

    @Override
    public Kind kind() {
        return Kind.MULTI;
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeList(txns, (to, txn) -> txn.writeTo(to));
    }
}
