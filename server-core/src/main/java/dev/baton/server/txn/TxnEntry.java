package dev.baton.server.txn;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * The entry of a log record: header, body and expected digest. A proposal contains the same bytes. The leader encodes
 * them once, and all members use them unchanged.
 *
 * @param digest the expected digest, or null if the leader did not add one, as is always the case for an error outside
 *     a multi
 */
public record TxnEntry(TxnHeader header, Txn txn, @Nullable TxnDigest digest) {
    public TxnEntry {
        if (header.type().kind() != txn.kind()) {
            throw new IllegalArgumentException(
                    "a header of type " + header.type() + " cannot carry a body of kind " + txn.kind());
        }
    }

    /** Returns the transaction's zxid, which is its position in the total order. */
    public long zxid() {
        return header.zxid();
    }

    /** Writes the encoded entry to {@code out}. */
    public void encode(WireWriter out) {
        header.writeTo(out);
        txn.writeTo(out);
        if (digest != null) {
            digest.writeTo(out);
        }
    }

    /**
     * Decodes an entry that fills the rest of {@code in}.
     *
     * @throws dev.baton.wire.io.MalformedRecordException if the bytes are not a valid entry
     * @throws UnknownTxnTypeException if the header, or an operation of a multi, has a type from a later version
     */
    public static TxnEntry decode(WireReader in) {
        TxnHeader header = TxnHeader.read(in);
        Txn txn = header.type().read(in);
        TxnDigest digest = in.remaining() == 0 ? null : TxnDigest.read(in);
        in.expectEnd();
        return new TxnEntry(header, txn, digest);
    }
}
