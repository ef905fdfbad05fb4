package dev.baton.client.session;

import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.WatcherEvent;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.ReplyHeader;
import dev.baton.wire.session.ReservedXids;

/**
 * Decodes and dispatches the server's frames: events, ping replies, and replies to requests and credentials. It also
 * tracks the highest zxid that the client has seen. A {@link ReplyEffect} tells the state machine what each frame means
 * for the connection.
 */
final class FrameDispatcher {
    private final HostCursor hosts;
    private final Keepalive keepalive;
    private final ReplyHandler replies;
    private final WatchManager watches;
    private final WireReader reader = new WireReader(new byte[0]);
    private long zxidSeen;
    private long zxidAnswered;
    private long zxidOfEarlierSessions;
    private String violation = "";

    FrameDispatcher(HostCursor hosts, Keepalive keepalive, ReplyHandler replies, WatchManager watches) {
        this.hosts = hosts;
        this.keepalive = keepalive;
        this.replies = replies;
        this.watches = watches;
    }

    /** Returns the highest zxid of any frame in this session. */
    long zxidSeen() {
        return zxidSeen;
    }

    /**
     * Returns the highest zxid of any reply that arrived while all watches were registered. After a reconnection, the
     * client asks for the events it has missed since this zxid. The zxid of a watch event would not be safe for that,
     * because more events of the same transaction may follow, whereas a reply comes after all events of its zxid.
     */
    long zxidAnswered() {
        return zxidAnswered;
    }

    /**
     * Returns the highest zxid that the client's earlier sessions have seen, or 0 if the current session has already
     * caught up with it. Until then, the server could return older data than the client has read before.
     */
    long zxidToCatchUp() {
        return zxidSeen < zxidOfEarlierSessions ? zxidOfEarlierSessions : 0;
    }

    /**
     * Records that the server is known to be up to date. The client then no longer requires it to reach the highest
     * zxid of earlier sessions.
     */
    void caughtUp() {
        zxidOfEarlierSessions = 0;
    }

    /** Resets the zxids, so that a restored or rebuilt ensemble accepts the next session. */
    void sessionEnded() {
        zxidOfEarlierSessions = Math.max(zxidOfEarlierSessions, zxidSeen);
        zxidSeen = 0;
        zxidAnswered = 0;
    }

    /** Returns a description of the protocol violation. Valid only after a {@link ReplyEffect#VIOLATION}. */
    String violation() {
        return violation;
    }

    /** Decodes the first frame of a connection. */
    ConnectResponse handshake(SessionInput.Frame frame) {
        return ConnectResponse.read(read(frame));
    }

    /** Handles any frame after the handshake. */
    ReplyEffect frame(SessionInput.Frame frame, SessionOutbox out) {
        try {
            WireReader in = read(frame);
            return reply(ReplyHeader.read(in), in, out);
        } catch (MalformedRecordException e) {
            return violation(String.valueOf(e.getMessage()));
        }
    }

    /** Handles an oversized reply, of which only the header is available. */
    ReplyEffect oversized(SessionInput.OversizedFrame frame, SessionOutbox out) {
        reader.reset(frame.header(), 0, frame.header().length);
        ReplyHeader header = ReplyHeader.read(reader);
        zxidSeen = Math.max(zxidSeen, header.zxid());
        answered(header.zxid());
        return judged(replies.onOversized(header, frame.sizeBytes(), zxidSeen, out));
    }

    /**
     * Records the zxid of a reply as the point from which to ask for missed events after a reconnection. Does nothing
     * while watches are still being re-registered, because a ping reply can arrive before the server has sent the
     * missed events for the remaining watches.
     */
    private void answered(long zxid) {
        if (watches.isReregistered()) {
            zxidAnswered = Math.max(zxidAnswered, zxid);
        }
    }

    private WireReader read(SessionInput.Frame frame) {
        reader.reset(frame.bytes(), frame.offset(), frame.length());
        return reader;
    }

    private ReplyEffect reply(ReplyHeader header, WireReader body, SessionOutbox out) {
        zxidSeen = Math.max(zxidSeen, header.zxid());
        if (header.xid() == ReservedXids.NOTIFICATION) {
            replies.onEvent(WatcherEvent.read(body), header.zxid(), out);
            return ReplyEffect.NONE;
        }
        answered(header.zxid());
        // Reset the reconnection backoff on a reply rather than on the handshake. Otherwise the backoff would never
        // grow if a server accepts the handshake and then drops the connection every time.
        hosts.resetBackoff();
        if (header.xid() == ReservedXids.PING) {
            return keepalive.takePong() ? ReplyEffect.NONE : violation("an unexpected ping reply");
        }
        return judged(
                header.xid() == ReservedXids.AUTH
                        ? replies.onAuth(header, zxidSeen, out)
                        : replies.onReply(header, body, zxidSeen, out));
    }

    private ReplyEffect judged(ReplyEffect effect) {
        return effect == ReplyEffect.VIOLATION ? violation(replies.violation()) : effect;
    }

    private ReplyEffect violation(String what) {
        violation = what;
        return ReplyEffect.VIOLATION;
    }
}
