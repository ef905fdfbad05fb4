package dev.baton.server.txn;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;
import java.nio.ByteBuffer;

/**
 * The origin of a transaction, and its position in the total order.
 *
 * @param clientId the session that made the request, or 0 for the server itself
 * @param cxid the number that the client's server uses to match the transaction to its request; 0 if the server
 *     initiated the transaction
 * @param zxid the position in the total order
 * @param timeMillis the leader's wall clock time when it prepared the transaction, in milliseconds since the Unix epoch
 */
public record TxnHeader(long clientId, int cxid, long zxid, long timeMillis, TxnType type) implements WireRecord {
    /** The encoded size in bytes. */
    public static final int BYTES = 32;

    private static final int TIME_OFFSET = Long.BYTES + Integer.BYTES + Long.BYTES;

    public static TxnHeader read(WireReader in) {
        return new TxnHeader(in.readLong(), in.readInt(), in.readLong(), in.readLong(), TxnType.of(in.readInt()));
    }

    /** Reads only the timestamp from the header of an encoded transaction. */
    public static long timeMillisOf(byte[] entry) {
        return ByteBuffer.wrap(entry).getLong(TIME_OFFSET);
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeLong(clientId);
        out.writeInt(cxid);
        out.writeLong(zxid);
        out.writeLong(timeMillis);
        out.writeInt(type.code());
    }
}
