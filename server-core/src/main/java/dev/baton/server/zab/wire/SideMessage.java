package dev.baton.server.zab.wire;

import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.RoleChange;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A message that servers exchange outside the consensus protocol, as the payload of a {@link PeerMessage.Side}. Each
 * type travels in both directions between a leader or observer master and its learners.
 *
 * @protocol quorum-wire.md#packets-that-only-baton-has
 */
public sealed interface SideMessage {
    /** The maximum number of members in one message, which bounds the memory that a peer can make this member keep. */
    int MEMBERS_MAX = 1024;

    /** Writes the type and the fields. */
    void writeTo(WireWriter out);

    /** Returns this message in the form that the ZAB core carries. */
    default PeerMessage.Side encode() {
        WireWriter out = new WireWriter();
        writeTo(out);
        return new PeerMessage.Side(out.toByteArray());
    }

    /**
     * Decodes a payload.
     *
     * @return the message, or null for an unknown type or member state from a later version
     * @throws MalformedRecordException if the content does not match the type
     */
    static @Nullable SideMessage decode(PeerMessage.Side side) {
        WireReader in = new WireReader(side.payload());
        return switch (in.readInt()) {
            case Sample.TYPE ->
                new Sample(
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readLong(),
                        in.readInt(),
                        new Resources(in.readLong(), in.readLong(), in.readLong()),
                        readByMember(in));
            case StateChange.TYPE -> readStateChange(in);
            case Digests.TYPE -> new Digests(in.readLong(), readByMember(in));
            case Health.TYPE -> new Health(readByMember(in));
            case AdminCall.TYPE ->
                new AdminCall(
                        in.readLong(), in.readLong(), new String(in.readBytes(in.remaining()), StandardCharsets.UTF_8));
            case AdminReply.TYPE -> new AdminReply(in.readLong(), in.readInt(), in.readBytes(in.remaining()));
            default -> null;
        };
    }

    private static @Nullable StateChange readStateChange(WireReader in) {
        long member = in.readLong();
        long wallMillis = in.readLong();
        int state = in.readInt();
        long leader = in.readLong();
        if (state < 0) {
            throw new MalformedRecordException("negative member state " + state);
        }
        StateChange.State[] states = StateChange.State.values();
        return state < states.length ? new StateChange(member, wallMillis, states[state], leader) : null;
    }

    private static SortedMap<Long, Long> readByMember(WireReader in) {
        if (in.remaining() > MEMBERS_MAX * 2 * Long.BYTES) {
            throw new MalformedRecordException("more than " + MEMBERS_MAX + " members");
        }
        SortedMap<Long, Long> values = new TreeMap<>();
        while (in.remaining() > 0) {
            values.put(in.readLong(), in.readLong());
        }
        return values;
    }

    private static void writeByMember(SortedMap<Long, Long> values, WireWriter out) {
        values.forEach((member, value) -> {
            out.writeLong(member);
            out.writeLong(value);
        });
    }

    /**
     * The memory and disk space of a member's process. A value is negative if it is unknown.
     *
     * @param heapBytes the heap in use, including garbage
     * @param diskFreeBytes the free space on the data disk or the log disk, whichever has less
     */
    record Resources(long heapBytes, long heapBytesMax, long diskFreeBytes) {
        public static final Resources UNKNOWN = new Resources(-1, -1, -1);
    }

    /**
     * A member's metrics for one interval, for the trends that operators see.
     *
     * @param wallMillis the end of the interval, by that member's clock
     * @param requestCount the number of requests that it answered
     * @param readMicros the 99th percentile of its read latency, or {@link #NONE}; likewise for writes and fsyncs
     * @param lags the number of transactions by which each of its learners lags
     */
    record Sample(
            long member,
            long wallMillis,
            long requestCount,
            long readMicros,
            long writeMicros,
            long syncMicros,
            int connectionCount,
            Resources resources,
            SortedMap<Long, Long> lags)
            implements SideMessage {
        /** The percentile value for an interval with no such operations. */
        public static final long NONE = -1;

        private static final int TYPE = 7;

        @Override
        public void writeTo(WireWriter out) {
            out.writeInt(TYPE);
            out.writeLong(member);
            out.writeLong(wallMillis);
            out.writeLong(requestCount);
            out.writeLong(readMicros);
            out.writeLong(writeMicros);
            out.writeLong(syncMicros);
            out.writeInt(connectionCount);
            out.writeLong(resources.heapBytes());
            out.writeLong(resources.heapBytesMax());
            out.writeLong(resources.diskFreeBytes());
            writeByMember(lags, out);
        }
    }

    /**
     * A member has changed state, for the trends that operators see.
     *
     * @param leader the leader of that member, or {@link RoleChange#NO_LEADER}
     */
    record StateChange(long member, long wallMillis, State state, long leader) implements SideMessage {
        private static final int TYPE = 2;

        /**
         * The member states. Their order is part of the protocol. All but the last two are reported by a member about
         * itself.
         */
        public enum State {
            ELECTION,
            SYNCHRONIZATION,
            FOLLOWING,
            LEADING,
            LOST,
            RETURNED
        }

        @Override
        public void writeTo(WireWriter out) {
            out.writeInt(TYPE);
            out.writeLong(member);
            out.writeLong(wallMillis);
            out.writeInt(state.ordinal());
            out.writeLong(leader);
        }
    }

    /**
     * The digest of each member's tree at one zxid. The leader sends those that it knows, and a learner replies with
     * its own once it has applied that zxid.
     */
    record Digests(long zxid, SortedMap<Long, Long> digests) implements SideMessage {
        private static final int TYPE = 3;

        @Override
        public void writeTo(WireWriter out) {
            out.writeInt(TYPE);
            out.writeLong(zxid);
            writeByMember(digests, out);
        }
    }

    /**
     * The encoded presence and conditions of members. A learner reports on itself and its observers, and its leader or
     * observer master reports on all members. Each message replaces the last one.
     */
    record Health(SortedMap<Long, Long> states) implements SideMessage {
        private static final int TYPE = 4;

        @Override
        public void writeTo(WireWriter out) {
            out.writeInt(TYPE);
            writeByMember(states, out);
        }
    }

    /**
     * An operator's command. The member that received it from the operator has already checked the permissions.
     *
     * @param id the call's ID, unique for its sender
     * @param member the member that is to execute the command
     * @param command the name and the URL-encoded parameters, for example {@code move_leader?to=3}
     */
    record AdminCall(long id, long member, String command) implements SideMessage {
        private static final int TYPE = 5;

        @Override
        public void writeTo(WireWriter out) {
            byte[] text = command.getBytes(StandardCharsets.UTF_8);
            out.writeInt(TYPE);
            out.writeLong(id);
            out.writeLong(member);
            out.writeBytes(text, 0, text.length);
        }
    }

    /**
     * The response to an {@link AdminCall}.
     *
     * @param status an HTTP status code
     * @param body a gzipped JSON object if the status is 200, otherwise an error message in UTF-8
     */
    record AdminReply(long id, int status, byte[] body) implements SideMessage {
        private static final int TYPE = 6;

        @Override
        public void writeTo(WireWriter out) {
            out.writeInt(TYPE);
            out.writeLong(id);
            out.writeInt(status);
            out.writeBytes(body, 0, body.length);
        }
    }
}
