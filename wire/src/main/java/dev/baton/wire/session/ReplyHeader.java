package dev.baton.wire.session;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;

/**
 * The header of every server frame after the handshake.
 *
 * @param zxid the last zxid that the server has applied or, for a write, the zxid of that write; values of 0 or less
 *     carry no information
 * @param err an {@link dev.baton.data.ErrorCode} code; a body follows only if it is 0
 */
public record ReplyHeader(int xid, long zxid, int err) implements WireRecord {
    /** The encoded size in bytes. */
    public static final int BYTES = 16;

    public static ReplyHeader read(WireReader in) {
        return new ReplyHeader(in.readInt(), in.readLong(), in.readInt());
    }

    @Override
    public void writeTo(WireWriter out) {
        write(out, xid, zxid, err);
    }

    /** Writes a header without allocating an object, because the server does this for every reply. */
    public static void write(WireWriter out, int xid, long zxid, int err) {
        out.writeInt(xid);
        out.writeLong(zxid);
        out.writeInt(err);
    }
}
