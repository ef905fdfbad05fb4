package dev.baton.server.zab.wire;

import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * The first message on an election connection, sent by the member that opened it.
 *
 * @param form the message format; {@link Form#SID_ONLY} contains no address
 * @param sid the sender's server ID, or {@link #ANONYMOUS} for an observer without one
 * @param addresses the sender's election addresses, each as {@code host:port}, with IPv6 hosts in brackets
 * @protocol quorum-wire.md#2-election-connections
 */
public record ElectionHello(Form form, long sid, List<String> addresses) {
    /** The server ID sent by a member that has none. */
    public static final long ANONYMOUS = Long.MAX_VALUE;

    private static final int ADDRESS_BYTES_MAX = 2048;
    private static final int FIXED_BYTES = Long.BYTES + Long.BYTES + Integer.BYTES;

    /** The message formats used by different ZooKeeper versions. */
    public enum Form {
        /** The format used before ZooKeeper 3.5, which has only the server ID. */
        SID_ONLY(0),
        /** The format with one address, which every member since ZooKeeper 3.5 understands. */
        ONE_ADDRESS(-65536L),
        /** The format with several addresses, separated by vertical bars, understood since ZooKeeper 3.6. */
        ADDRESS_LIST(-65535L);

        private final long version;

        Form(long version) {
            this.version = version;
        }
    }

    /**
     * Returns the length of the message that begins at {@code offset}, or {@link QuorumFrames#INCOMPLETE} if more bytes
     * are needed.
     *
     * @throws MalformedRecordException if the bytes cannot begin such a message
     */
    public static int messageBytes(byte[] bytes, int offset, int limit) {
        int available = limit - offset;
        if (available < Long.BYTES) {
            return QuorumFrames.INCOMPLETE;
        }
        WireReader in = new WireReader(bytes, offset, available);
        if (in.readLong() >= 0) {
            return Long.BYTES;
        }
        if (available < FIXED_BYTES) {
            return QuorumFrames.INCOMPLETE;
        }
        in.skip(Long.BYTES);
        int length = FIXED_BYTES + addressBytes(in);
        return length <= available ? length : QuorumFrames.INCOMPLETE;
    }

    /** Reads a hello message. */
    public static ElectionHello read(WireReader in) {
        long version = in.readLong();
        if (version >= 0) {
            return new ElectionHello(Form.SID_ONLY, version, List.of());
        }
        Form form = form(version);
        long sid = in.readLong();
        String text = new String(in.readBytes(addressBytes(in)), StandardCharsets.UTF_8);
        return new ElectionHello(form, sid, form == Form.ADDRESS_LIST ? List.of(text.split("\\|", -1)) : List.of(text));
    }

    /** Writes this message to {@code out}. */
    public void writeTo(WireWriter out) {
        if (form == Form.SID_ONLY) {
            out.writeLong(sid);
            return;
        }
        out.writeLong(form.version);
        out.writeLong(sid);
        out.writeString(String.join("|", addresses));
    }

    private static int addressBytes(WireReader in) {
        int length = in.readInt();
        if (length < 1 || length > ADDRESS_BYTES_MAX) {
            throw new MalformedRecordException("invalid election address of " + length + " bytes");
        }
        return length;
    }

    private static Form form(long version) {
        for (Form form : Form.values()) {
            if (form != Form.SID_ONLY && form.version == version) {
                return form;
            }
        }
        throw new MalformedRecordException("unsupported election protocol version " + version);
    }
}
