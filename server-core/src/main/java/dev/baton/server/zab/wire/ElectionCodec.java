package dev.baton.server.zab.wire;

import dev.baton.server.zab.election.HistoryReport;
import dev.baton.server.zab.election.Notification;
import dev.baton.server.zab.election.PeerState;
import dev.baton.server.zab.election.Vote;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.nio.charset.StandardCharsets;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes notifications in the frames of an election connection. If a frame contains no valid notification,
 * the caller must skip the frame and keep the connection open, since the next frame may be valid.
 *
 * @protocol quorum-wire.md#2-election-connections
 */
public final class ElectionCodec {
    /** The maximum frame size, excluding the length prefix. */
    public static final int FRAME_BYTES_MAX = 512 * 1024;

    private static final int OLDEST_BYTES = 28;
    private static final int WITHOUT_VERSION_BYTES = 36;
    private static final int WITHOUT_CONFIG_BYTES = 40;
    private static final int VERSION_WITH_CONFIG = 2;
    private static final int ENSEMBLE_BYTES = Integer.BYTES + 2 * Long.BYTES + Integer.BYTES;

    /** Marks the ensemble identity that follows the configuration. Apache ZooKeeper ignores these bytes. */
    private static final int ENSEMBLE_MARK = 0x42544E32;

    private static final int REPORT_BYTES = 2 * Long.BYTES + Integer.BYTES;
    private static final int REPORTED_BYTES = 3 * Long.BYTES;

    private ElectionCodec() {}

    /** Appends a length-prefixed notification in the format of its version. */
    public static void encode(Notification notification, WireWriter out) {
        int mark = out.beginFrame();
        Vote vote = notification.vote();
        out.writeInt(notification.state().code());
        out.writeLong(vote.leader());
        out.writeLong(vote.zxid());
        out.writeLong(vote.round());
        out.writeLong(vote.peerEpoch());
        out.writeInt(notification.version());
        if (notification.version() >= VERSION_WITH_CONFIG) {
            byte[] config = notification.config().getBytes(StandardCharsets.UTF_8);
            out.writeBuffer(config);
            ensemble(notification, out);
        }
        out.endFrame(mark);
    }

    /**
     * Reads the notification that fills {@code in}, excluding the length prefix. Ignores unknown bytes after the
     * configuration, which other versions may append.
     *
     * @throws MalformedRecordException if there is no valid notification. The caller then skips the frame
     */
    public static Notification decode(WireReader in) {
        int length = in.remaining();
        if (length < OLDEST_BYTES) {
            throw new MalformedRecordException("invalid notification of " + length + " bytes");
        }
        int stateCode = in.readInt();
        PeerState state = PeerState.of(stateCode);
        if (state == null) {
            throw new MalformedRecordException("notification with unknown state " + stateCode);
        }
        long leader = in.readLong();
        long zxid = in.readLong();
        long round = in.readLong();
        boolean hasEpoch = length >= WITHOUT_VERSION_BYTES;
        long peerEpoch = hasEpoch ? in.readLong() : Zxid.epoch(zxid);
        // Servers that send the old 40-byte format use its last field differently, so treat their notifications as
        // version 0.
        int version = length > WITHOUT_CONFIG_BYTES ? in.readInt() : 0;
        String config = version >= VERSION_WITH_CONFIG ? config(in) : "";
        Vote vote = new Vote(leader, zxid, round, peerEpoch);
        boolean ensembleTold = in.remaining() >= ENSEMBLE_BYTES && in.readInt() == ENSEMBLE_MARK;
        EnsembleId ensemble = ensembleTold ? new EnsembleId(in.readLong(), in.readLong()) : EnsembleId.NONE;
        String inForce = ensembleTold ? config(in) : "";
        HistoryReport report = ensembleTold ? report(in) : null;
        String ownList = report != null && in.remaining() > 0 ? config(in) : "";
        return new Notification(state, vote, version, config, inForce, ownList, ensemble, report);
    }

    private static void ensemble(Notification notification, WireWriter out) {
        EnsembleId ensemble = notification.ensemble();
        HistoryReport report = notification.report();
        if (ensemble.isKnown() || !notification.inForce().isEmpty() || report != null) {
            out.writeInt(ENSEMBLE_MARK);
            out.writeLong(ensemble.value());
            out.writeLong(ensemble.epoch());
            out.writeBuffer(notification.inForce().getBytes(StandardCharsets.UTF_8));
        }
        if (report != null) {
            end(report.present(), out);
            out.writeInt(report.reported().size());
            report.reported().forEach((voter, end) -> {
                out.writeLong(voter);
                end(end, out);
            });
            out.writeBuffer(notification.ownList().getBytes(StandardCharsets.UTF_8));
        }
    }

    private static void end(HistoryEnd end, WireWriter out) {
        out.writeLong(end.epoch());
        out.writeLong(end.zxid());
    }

    /** Reads the history report that follows the ensemble identity. Earlier versions of Baton send none. */
    private static @Nullable HistoryReport report(WireReader in) {
        if (in.remaining() < REPORT_BYTES) {
            return null;
        }
        HistoryEnd present = new HistoryEnd(in.readLong(), in.readLong());
        int count = in.readInt();
        if (count < 0 || count > in.remaining() / REPORTED_BYTES) {
            throw new MalformedRecordException(
                    count + " histories do not fit in the remaining " + in.remaining() + " bytes of a notification");
        }
        SortedMap<Long, HistoryEnd> reported = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            reported.put(in.readLong(), new HistoryEnd(in.readLong(), in.readLong()));
        }
        return new HistoryReport(present, reported);
    }

    private static String config(WireReader in) {
        int length = in.readInt();
        if (length < 0 || length > in.remaining()) {
            throw new MalformedRecordException("configuration of " + length + " bytes does not fit in the remaining "
                    + in.remaining() + " bytes of a notification");
        }
        return new String(in.readBytes(length), StandardCharsets.UTF_8);
    }
}
