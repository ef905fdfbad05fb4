package dev.baton.wire.session;

import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireRecord;
import dev.baton.wire.io.WireWriter;

/**
 * The header of every request frame after the handshake.
 *
 * @param xid a request ID that the client chooses and the server echoes in the reply; see {@link ReservedXids}
 * @param type the opcode
 */
public record RequestHeader(int xid, int type) implements WireRecord {
    /** The encoded size in bytes. */
    public static final int BYTES = 8;

    public static RequestHeader read(WireReader in) {
        return new RequestHeader(in.readInt(), in.readInt());
    }

    @Override
    public void writeTo(WireWriter out) {
        out.writeInt(xid);
        out.writeInt(type);
    }
}
