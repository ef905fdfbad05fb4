package dev.baton.server.zab.wire;

import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;

/**
 * A packet between Baton's members which says that its sender continues with the frames of a resumable stream.
 *
 * @param streamId the number that the accepting member has chosen for the stream
 * @param sid the number of the sender
 * @protocol quorum-wire.md#resumable-streams
 */
public record StreamPacket(long streamId, long sid) {
    /** The letters BTN2. */
    private static final int TYPE = 0x42544E32;

    /** Returns whether the complete packet at {@code offset} is such a packet. */
    public static boolean begins(byte[] bytes, int offset) {
        // The first byte decides for all other types.
        return bytes[offset] != 0 && new WireReader(bytes, offset, Integer.BYTES).readInt() == TYPE;
    }

    /**
     * Reads a packet.
     *
     * @throws MalformedRecordException if its data are no number
     */
    public static StreamPacket read(WireReader in) {
        in.skip(Integer.BYTES);
        long streamId = in.readLong();
        if (in.readInt() != Long.BYTES) {
            throw new MalformedRecordException("STREAM without a sender");
        }
        return new StreamPacket(streamId, in.readLong());
    }

    /** Appends this packet. */
    public void writeTo(WireWriter out) {
        out.writeInt(TYPE);
        out.writeLong(streamId);
        out.writeInt(Long.BYTES);
        out.writeLong(sid);
        out.writeInt(-1);
    }
}
