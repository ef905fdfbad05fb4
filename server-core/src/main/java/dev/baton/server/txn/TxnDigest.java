package dev.baton.server.txn;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;

/**
 * The digest that the tree must have after the transaction.
 *
 * @param version the version of the digest algorithm; only digests of {@link #VERSION} can be compared
 */
public record TxnDigest(int version, long treeDigest) implements WireRecord {
    /** The digest version of Apache ZooKeeper 3.9. */
    public static final int VERSION = 2;

    /** The encoded size in bytes. */
    public static final int BYTES = 12;

    public static TxnDigest read(WireReader in) {
        return new TxnDigest(in.readInt(), in.readLong());
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeInt(version);
        out.writeLong(treeDigest);
    }
}
