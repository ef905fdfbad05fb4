package dev.baton.server.zab.wire;

import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Finds packet boundaries. The quorum stream has no length prefixes, so this class adds up the lengths of a packet's
 * fields.
 */
public final class QuorumFrames {
    /** The result of {@link #packetBytes} if the packet is incomplete. */
    public static final int INCOMPLETE = -1;

    private static final int FIXED_BYTES = Integer.BYTES + Long.BYTES;
    private static final int IDENTITIES_MAX = 10_000;

    /** The length-prefixed string that follows the body of a snapshot. */
    private static final byte[] SIGNATURE = "\0\0\0\nBenWasHere".getBytes(StandardCharsets.US_ASCII);

    private QuorumFrames() {}

    /**
     * Returns the length of the packet that begins at {@code offset}.
     *
     * @param limit the end of the bytes received so far
     * @param packetBytesMax the maximum packet size
     * @return the length, or {@link #INCOMPLETE} if the packet needs more bytes
     * @throws MalformedRecordException as soon as the available bytes cannot begin a packet within the limit
     */
    public static int packetBytes(byte[] bytes, int offset, int limit, int packetBytesMax) {
        Walk walk = new Walk(bytes, offset, limit, packetBytesMax);
        if (!walk.skip(FIXED_BYTES) || !walk.skipBuffer() || !walk.has(Integer.BYTES)) {
            return INCOMPLETE;
        }
        int identities = walk.readInt();
        if (identities < -1 || identities > IDENTITIES_MAX) {
            throw new MalformedRecordException("invalid packet with " + identities + " identities");
        }
        for (int i = 0; i < identities * 2; i++) {
            if (!walk.skipBuffer()) {
                return INCOMPLETE;
            }
        }
        return walk.length();
    }

    /**
     * Returns the signature that terminates the data after a SNAP. That data has no length prefix, and the next packet
     * follows directly.
     *
     * @protocol quorum-wire.md#6-phase-2-synchronization
     */
    public static byte[] signature() {
        return SIGNATURE.clone();
    }

    /**
     * Returns the length of the signature that begins at {@code offset}, or {@link #INCOMPLETE}.
     *
     * @throws MalformedRecordException as soon as the available bytes cannot begin the signature
     */
    public static int signatureBytes(byte[] bytes, int offset, int limit) {
        int length = Math.min(SIGNATURE.length, limit - offset);
        if (!Arrays.equals(bytes, offset, offset + length, SIGNATURE, 0, length)) {
            throw new MalformedRecordException("a snapshot stream ends without its signature");
        }
        return length == SIGNATURE.length ? length : INCOMPLETE;
    }

    /**
     * A read cursor over a possibly incomplete packet. Running out of bytes is not an error; it means that more must
     * arrive.
     */
    private static final class Walk {
        private final byte[] bytes;
        private final int start;
        private final int limit;
        private final int lengthMax;
        private int position;

        Walk(byte[] bytes, int offset, int limit, int lengthMax) {
            this.bytes = bytes;
            this.start = offset;
            this.limit = limit;
            this.lengthMax = lengthMax;
            this.position = offset;
        }

        int length() {
            return position - start;
        }

        boolean has(int count) {
            return limit - position >= count;
        }

        int readInt() {
            int value = new WireReader(bytes, position, Integer.BYTES).readInt();
            position += Integer.BYTES;
            return value;
        }

        boolean skip(int count) {
            if (count > lengthMax - length()) {
                throw new MalformedRecordException("packet exceeds the limit of " + lengthMax + " bytes: "
                        + (long) count + " more after " + length());
            }
            if (!has(count)) {
                return false;
            }
            position += count;
            return true;
        }

        boolean skipBuffer() {
            if (!has(Integer.BYTES)) {
                return false;
            }
            int length = readInt();
            if (length < -1) {
                throw new MalformedRecordException("invalid buffer of length " + length + " in a packet");
            }
            return skip(Math.max(length, 0));
        }
    }
}
