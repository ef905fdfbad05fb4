package dev.baton.server.zab.wire;

import dev.baton.data.AclId;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.SessionTouch;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the messages between a leader and a learner. A packet has the fields {@code type:int zxid:long
 * data:buffer identities:vector}. Both directions use the same types. PING and REVALIDATE mean something different in
 * each direction, and are told apart by their data.
 *
 * @protocol quorum-wire.md#4-quorum-stream-quorumpacket
 */
public final class QuorumCodec {
    private static final byte[] NO_BYTES = new byte[0];
    private static final long NO_ZXID = -1;
    private static final int TOUCH_BYTES = Long.BYTES + Integer.BYTES;
    private static final int REVALIDATED_BYTES = Long.BYTES + 1;

    /**
     * Marks the beginning of Baton's extensions. Other bytes after a handshake record belong to other
     * implementations.
     */
    private static final int BATON_MARK = 0x42544E31;

    private QuorumCodec() {}

    /**
     * Encodes a message as a packet.
     *
     * @throws IllegalArgumentException for an {@link PeerMessage.Election}, which needs an election connection
     */
    public static void encode(PeerMessage message, WireWriter out) {
        switch (message.kind()) {
            case ELECTION -> throw new IllegalArgumentException("notifications need a separate connection");
            case LEARNER_INFO -> learnerInfo((PeerMessage.LearnerInfo) message, out);
            case LEADER_INFO -> leaderInfo((PeerMessage.LeaderInfo) message, out);
            case ACK_EPOCH -> ackEpoch((PeerMessage.AckEpoch) message, out);
            case DIFF -> withoutData(PacketType.DIFF, ((PeerMessage.Diff) message).zxid(), out);
            case TRUNC -> withoutData(PacketType.TRUNC, ((PeerMessage.Trunc) message).zxid(), out);
            case SNAP -> withoutData(PacketType.SNAP, ((PeerMessage.Snap) message).zxid(), out);
            case NEW_LEADER -> newLeader((PeerMessage.NewLeader) message, out);
            case UP_TO_DATE -> withoutData(PacketType.UP_TO_DATE, NO_ZXID, out);
            case PROPOSAL -> entry(PacketType.PROPOSAL, ((PeerMessage.Proposal) message).entry(), out);
            case ACK -> withoutData(PacketType.ACK, ((PeerMessage.Ack) message).zxid(), out);
            case COMMIT -> withoutData(PacketType.COMMIT, ((PeerMessage.Commit) message).zxid(), out);
            case COMMIT_AND_ACTIVATE -> commitAndActivate((PeerMessage.CommitAndActivate) message, out);
            case INFORM -> entry(PacketType.INFORM, ((PeerMessage.Inform) message).entry(), out);
            case INFORM_AND_ACTIVATE -> informAndActivate((PeerMessage.InformAndActivate) message, out);
            case PING -> withoutData(PacketType.PING, ((PeerMessage.Ping) message).zxid(), out);
            case PONG -> pong((PeerMessage.Pong) message, out);
            case REQUEST -> request((PeerMessage.Request) message, out);
            case SYNC -> withoutData(PacketType.SYNC, 0, out);
            case REVALIDATE -> revalidate((PeerMessage.Revalidate) message, out);
            case REVALIDATED -> revalidated((PeerMessage.Revalidated) message, out);
            case PROGRESS -> withoutData(PacketType.PROGRESS, NO_ZXID, out);
            case SIDE -> withData(PacketType.SIDE, NO_ZXID, ((PeerMessage.Side) message).payload(), out);
        }
    }

    /**
     * Reads one packet.
     *
     * @return the message, or null for an unknown packet type from a later version, which the caller ignores
     * @throws MalformedRecordException if the bytes are not a packet, or its content does not match its type
     */
    public static @Nullable PeerMessage decode(WireReader in) {
        int code = in.readInt();
        long zxid = in.readLong();
        byte[] data = in.readNullableBuffer();
        List<AclId> identities = DataRecords.readNullableIds(in);
        PacketType type = PacketType.of(code);
        return type == null ? null : message(type, zxid, data, identities);
    }

    private static PeerMessage message(
            PacketType type, long zxid, byte @Nullable [] data, @Nullable List<AclId> identities) {
        return switch (type) {
            case REQUEST -> readRequest(reader(type, data), identities);
            case PROPOSAL -> new PeerMessage.Proposal(new LogEntry(zxid, need(type, data)));
            case ACK -> new PeerMessage.Ack(zxid);
            case COMMIT -> new PeerMessage.Commit(zxid);
            case PING -> data == null ? new PeerMessage.Ping(zxid) : readPong(zxid, reader(type, data));
            case REVALIDATE -> readRevalidation(reader(type, data));
            case SYNC -> new PeerMessage.Sync();
            case INFORM -> new PeerMessage.Inform(new LogEntry(zxid, need(type, data)));
            case COMMIT_AND_ACTIVATE ->
                new PeerMessage.CommitAndActivate(zxid, reader(type, data).readLong());
            case NEW_LEADER -> new PeerMessage.NewLeader(zxid, text(data));
            case FOLLOWER_INFO -> readLearnerInfo(false, zxid, reader(type, data));
            case UP_TO_DATE -> new PeerMessage.UpToDate();
            case DIFF -> new PeerMessage.Diff(zxid);
            case TRUNC -> new PeerMessage.Trunc(zxid);
            case SNAP -> new PeerMessage.Snap(zxid);
            case OBSERVER_INFO -> readLearnerInfo(true, zxid, reader(type, data));
            case LEADER_INFO -> readLeaderInfo(zxid, reader(type, data));
            case ACK_EPOCH -> new PeerMessage.AckEpoch(reader(type, data).readInt(), zxid);
            case INFORM_AND_ACTIVATE -> readInformAndActivate(zxid, reader(type, data));
            case PROGRESS -> new PeerMessage.Progress();
            case SIDE -> new PeerMessage.Side(need(type, data));
        };
    }

    private static byte[] need(PacketType type, byte @Nullable [] data) {
        if (data == null) {
            throw new MalformedRecordException(type + " without data");
        }
        return data;
    }

    private static WireReader reader(PacketType type, byte @Nullable [] data) {
        return new WireReader(need(type, data));
    }

    private static String text(byte @Nullable [] data) {
        return data == null ? "" : new String(data, StandardCharsets.UTF_8);
    }

    private static void begin(PacketType type, long zxid, WireWriter out) {
        out.writeInt(type.code());
        out.writeLong(zxid);
    }

    private static void noIdentities(WireWriter out) {
        out.writeInt(-1);
    }

    private static void withData(PacketType type, long zxid, byte @Nullable [] data, WireWriter out) {
        begin(type, zxid, out);
        out.writeBuffer(data);
        noIdentities(out);
    }

    private static void withoutData(PacketType type, long zxid, WireWriter out) {
        withData(type, zxid, null, out);
    }

    private static void entry(PacketType type, LogEntry entry, WireWriter out) {
        withData(type, entry.zxid(), entry.bytes(), out);
    }

    private static void learnerInfo(PeerMessage.LearnerInfo info, WireWriter out) {
        begin(info.observer() ? PacketType.OBSERVER_INFO : PacketType.FOLLOWER_INFO, info.zxid(), out);
        int mark = out.beginFrame();
        out.writeLong(info.sid());
        out.writeInt(info.protocolVersion());
        out.writeLong(info.configVersion());
        if (info.peerVersion() != PeerVersion.APACHE || info.flags() != 0) {
            extensions(info.peerVersion(), info.ensemble(), out);
            out.writeInt(info.flags());
        }
        out.endFrame(mark);
        noIdentities(out);
    }

    /**
     * Reads a LEARNERINFO, including the short forms sent by older learners: only the server ID, or the ID and the
     * version.
     */
    private static PeerMessage readLearnerInfo(boolean observer, long zxid, WireReader in) {
        long sid = in.readLong();
        int version = in.remaining() >= Integer.BYTES ? in.readInt() : 0;
        long configVersion = in.remaining() >= Long.BYTES ? in.readLong() : 0;
        return readMark(in)
                ? new PeerMessage.LearnerInfo(
                        observer, zxid, sid, version, configVersion, in.readInt(), readEnsemble(in), in.readInt())
                : new PeerMessage.LearnerInfo(observer, zxid, sid, version, configVersion, PeerVersion.APACHE);
    }

    private static void leaderInfo(PeerMessage.LeaderInfo info, WireWriter out) {
        begin(PacketType.LEADER_INFO, info.zxid(), out);
        int mark = out.beginFrame();
        out.writeInt(info.protocolVersion());
        if (info.peerVersion() != PeerVersion.APACHE) {
            extensions(info.peerVersion(), info.ensemble(), out);
            out.writeString(info.activeConfig());
        }
        out.endFrame(mark);
        noIdentities(out);
    }

    private static PeerMessage readLeaderInfo(long zxid, WireReader in) {
        int version = in.readInt();
        return readMark(in)
                ? new PeerMessage.LeaderInfo(zxid, version, in.readInt(), readEnsemble(in), in.readString())
                : new PeerMessage.LeaderInfo(zxid, version, PeerVersion.APACHE);
    }

    private static void extensions(int peerVersion, EnsembleId ensemble, WireWriter out) {
        out.writeInt(BATON_MARK);
        out.writeInt(peerVersion);
        out.writeLong(ensemble.value());
        out.writeLong(ensemble.epoch());
    }

    private static boolean readMark(WireReader in) {
        return in.remaining() >= Integer.BYTES && in.readInt() == BATON_MARK;
    }

    private static EnsembleId readEnsemble(WireReader in) {
        return new EnsembleId(in.readLong(), in.readLong());
    }

    private static void ackEpoch(PeerMessage.AckEpoch ack, WireWriter out) {
        begin(PacketType.ACK_EPOCH, ack.lastZxid(), out);
        int mark = out.beginFrame();
        out.writeInt(ack.currentEpoch());
        out.endFrame(mark);
        noIdentities(out);
    }

    private static void newLeader(PeerMessage.NewLeader message, WireWriter out) {
        withData(PacketType.NEW_LEADER, message.zxid(), message.config().getBytes(StandardCharsets.UTF_8), out);
    }

    private static void commitAndActivate(PeerMessage.CommitAndActivate message, WireWriter out) {
        begin(PacketType.COMMIT_AND_ACTIVATE, message.zxid(), out);
        int mark = out.beginFrame();
        out.writeLong(message.designatedLeader());
        out.endFrame(mark);
        noIdentities(out);
    }

    private static void informAndActivate(PeerMessage.InformAndActivate message, WireWriter out) {
        byte[] entry = message.entry().bytes();
        begin(PacketType.INFORM_AND_ACTIVATE, message.entry().zxid(), out);
        int mark = out.beginFrame();
        out.writeLong(message.designatedLeader());
        out.writeBytes(entry, 0, entry.length);
        out.endFrame(mark);
        noIdentities(out);
    }

    private static PeerMessage readInformAndActivate(long zxid, WireReader in) {
        long designatedLeader = in.readLong();
        return new PeerMessage.InformAndActivate(designatedLeader, new LogEntry(zxid, in.readBytes(in.remaining())));
    }

    private static void pong(PeerMessage.Pong pong, WireWriter out) {
        begin(PacketType.PING, pong.zxid(), out);
        int mark = out.beginFrame();
        for (SessionTouch touch : pong.touched()) {
            out.writeLong(touch.sessionId());
            out.writeInt(touch.timeoutMillis());
        }
        out.endFrame(mark);
        noIdentities(out);
    }

    private static PeerMessage readPong(long zxid, WireReader in) {
        if (in.remaining() % TOUCH_BYTES != 0) {
            throw new MalformedRecordException("invalid PING reply of " + in.remaining() + " bytes");
        }
        List<SessionTouch> touched = new ArrayList<>(in.remaining() / TOUCH_BYTES);
        while (in.remaining() > 0) {
            touched.add(new SessionTouch(in.readLong(), in.readInt()));
        }
        return new PeerMessage.Pong(zxid, List.copyOf(touched));
    }

    private static void request(PeerMessage.Request request, WireWriter out) {
        begin(PacketType.REQUEST, NO_ZXID, out);
        int mark = out.beginFrame();
        out.writeLong(request.sessionId());
        out.writeInt(request.cxid());
        out.writeInt(request.opCode());
        out.writeBytes(request.body(), 0, request.body().length);
        out.endFrame(mark);
        DataRecords.writeIds(out, request.identities());
    }

    private static PeerMessage readRequest(WireReader in, @Nullable List<AclId> identities) {
        long sessionId = in.readLong();
        int cxid = in.readInt();
        int opCode = in.readInt();
        byte[] body = in.remaining() == 0 ? NO_BYTES : in.readBytes(in.remaining());
        return new PeerMessage.Request(sessionId, cxid, opCode, body, identities);
    }

    private static void revalidate(PeerMessage.Revalidate message, WireWriter out) {
        begin(PacketType.REVALIDATE, NO_ZXID, out);
        int mark = out.beginFrame();
        out.writeLong(message.sessionId());
        out.writeInt(message.timeoutMillis());
        out.endFrame(mark);
        noIdentities(out);
    }

    private static void revalidated(PeerMessage.Revalidated message, WireWriter out) {
        begin(PacketType.REVALIDATE, NO_ZXID, out);
        int mark = out.beginFrame();
        out.writeLong(message.sessionId());
        out.writeBoolean(message.valid());
        out.endFrame(mark);
        noIdentities(out);
    }

    private static PeerMessage readRevalidation(WireReader in) {
        return in.remaining() == REVALIDATED_BYTES
                ? new PeerMessage.Revalidated(in.readLong(), in.readBoolean())
                : new PeerMessage.Revalidate(in.readLong(), in.readInt());
    }
}
