package dev.baton.server.zab.wire;

import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * A packet of the SASL exchange by which a member proves its identity to another one.
 *
 * @param token the next token of the mechanism, or null for none
 * @protocol quorum-wire.md#10-optional-security-layers
 */
public record LoginPacket(Status status, byte @Nullable [] token) {
    /** The magic number that starts each login packet. No other message between members begins with these bytes. */
    private static final long MAGIC = 0x5F24_3501_3501_EDCCL;

    private static final int FIXED_BYTES = Long.BYTES + Integer.BYTES + Integer.BYTES;
    private static final int TOKEN_BYTES_MAX = 1 << 16;

    /** The status of the SASL exchange. */
    public enum Status {
        IN_PROGRESS(0),
        SUCCESS(1),
        ERROR(-1);

        private final int code;

        Status(int code) {
            this.code = code;
        }
    }

    /** Returns whether a login packet begins at {@code offset}. At least eight bytes must be available. */
    public static boolean begins(byte[] bytes, int offset) {
        return new WireReader(bytes, offset, Long.BYTES).readLong() == MAGIC;
    }

    /**
     * Returns the length of the packet that begins at {@code offset}, or {@link QuorumFrames#INCOMPLETE} if more bytes
     * are needed.
     *
     * @throws MalformedRecordException if the bytes cannot begin such a packet
     */
    public static int packetBytes(byte[] bytes, int offset, int limit) {
        int available = limit - offset;
        if (available >= Long.BYTES && !begins(bytes, offset)) {
            throw new MalformedRecordException("not a login packet");
        }
        if (available < FIXED_BYTES) {
            return QuorumFrames.INCOMPLETE;
        }
        WireReader in = new WireReader(bytes, offset, available);
        in.skip(Long.BYTES + Integer.BYTES);
        int tokenBytes = in.readInt();
        if (tokenBytes < -1 || tokenBytes > TOKEN_BYTES_MAX) {
            throw new MalformedRecordException("invalid login token of " + tokenBytes + " bytes");
        }
        int length = FIXED_BYTES + Math.max(tokenBytes, 0);
        return length <= available ? length : QuorumFrames.INCOMPLETE;
    }

    /** Reads a packet that {@link #packetBytes} has found to be complete. */
    public static LoginPacket read(WireReader in) {
        in.skip(Long.BYTES);
        return new LoginPacket(status(in.readInt()), in.readNullableBuffer());
    }

    /** Writes this packet to {@code out}. */
    public void writeTo(WireWriter out) {
        out.writeLong(MAGIC);
        out.writeInt(status.code);
        out.writeBuffer(token);
    }

    private static Status status(int code) {
        for (Status status : Status.values()) {
            if (status.code == code) {
                return status;
            }
        }
        throw new MalformedRecordException("unknown login status " + code);
    }
}
