package dev.baton.server.zab.wire;

import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;

/**
 * A Baton-only packet announcing that the sender switches to the frames of a resumable stream.
 *
 * @param streamId the stream ID chosen by the accepting member
 * @param sid the sender's server ID
 * @protocol quorum-wire.md#resumable-streams
 */
public record StreamPacket(long streamId, long sid) {
    /** The packet type, which spells "BTN2" in ASCII. */
    private static final int TYPE = 0x42544E32;

    /** Returns whether the complete packet at {@code offset} is a stream packet. */
    public static boolean begins(byte[] bytes, int offset) {
        // Fast path: all other packet types start with a zero byte.
        return bytes[offset] != 0 && new WireReader(bytes, offset, Integer.BYTES).readInt() == TYPE;
    }

    /**
     * Reads a packet.
     *
     * @throws MalformedRecordException if its data is not a server ID
     */
    public static StreamPacket read(WireReader in) {
        in.skip(Integer.BYTES);
        long streamId = in.readLong();
        if (in.readInt() != Long.BYTES) {
            throw new MalformedRecordException("STREAM without a sender");
        }
        return new StreamPacket(streamId, in.readLong());
    }

    /** Writes this packet to {@code out}. */
    public void writeTo(WireWriter out) {
        out.writeInt(TYPE);
        out.writeLong(streamId);
        out.writeInt(Long.BYTES);
        out.writeLong(sid);
        out.writeInt(-1);
    }
}
