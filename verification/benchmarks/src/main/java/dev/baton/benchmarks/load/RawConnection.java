package dev.baton.benchmarks.load;

import dev.baton.data.ErrorCode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.FrameLimits;
import dev.baton.wire.session.ReplyHeader;
import dev.baton.wire.session.ReservedXids;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;

/**
 * A session that sends one request at a time, with a timeout for each reply. Used to prepare znodes and probe servers.
 */
public final class RawConnection implements AutoCloseable {
    private static final int SESSION_TIMEOUT_MILLIS = 30_000;

    private final SocketChannel channel;
    private final DataInputStream in;
    private int lastXid;

    private RawConnection(SocketChannel channel) throws IOException {
        this.channel = channel;
        in = new DataInputStream(channel.socket().getInputStream());
        channel.write(ByteBuffer.wrap(Frames.connect(SESSION_TIMEOUT_MILLIS)));
        if (ConnectResponse.read(new WireReader(readFrame())).isExpired()) {
            throw new LoadFailedException("the server reported that the session has expired");
        }
    }

    /** Connects to a local port and opens a session. */
    public static RawConnection open(int port, int answerWithinMillis) throws IOException {
        SocketChannel channel = SocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            channel.socket().connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), answerWithinMillis);
            channel.socket().setSoTimeout(answerWithinMillis);
            return new RawConnection(channel);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Sends a request frame, waits for its reply and returns the body. Watch events that arrive before the reply are
     * dropped.
     */
    public WireReader call(byte[] frame) throws IOException {
        send(frame);
        return awaitReply();
    }

    /** Sends a request frame. The caller must call {@link #awaitReply()} before the next request. */
    public void send(byte[] frame) throws IOException {
        lastXid++;
        channel.write(ByteBuffer.wrap(frame.clone()).putInt(Frames.XID_AT, lastXid));
    }

    /** Returns the body of the reply to the last request. Watch events that arrive before the reply are dropped. */
    public WireReader awaitReply() throws IOException {
        while (true) {
            var reader = new WireReader(readFrame());
            ReplyHeader header = ReplyHeader.read(reader);
            if (header.xid() == ReservedXids.NOTIFICATION) {
                continue;
            }
            if (header.xid() != lastXid) {
                throw new LoadFailedException("reply has xid " + header.xid() + ", expected " + lastXid);
            }
            if (header.err() != 0) {
                throw new LoadFailedException("request failed: " + describe(header.err()));
            }
            return reader;
        }
    }

    /** Waits for a watch event. No request may be in flight. */
    public void awaitEvent() throws IOException {
        ReplyHeader header = ReplyHeader.read(new WireReader(readFrame()));
        if (header.xid() != ReservedXids.NOTIFICATION) {
            throw new LoadFailedException("expected a watch event, but received the reply " + header);
        }
    }

    static String describe(int err) {
        return ErrorCode.of(err) + " (" + err + ")";
    }

    private byte[] readFrame() throws IOException {
        int length = in.readInt();
        if (length < 0 || length > FrameLimits.DEFAULT_FRAME_BYTES_MAX) {
            throw new LoadFailedException("invalid reply length of " + length + " bytes");
        }
        return in.readNBytes(length);
    }

    /** Returns the channel for use in another connection. This object must not be used afterwards. */
    SocketChannel takeChannel() {
        return channel;
    }

    int lastXid() {
        return lastXid;
    }

    /** Closes the session, then the connection. */
    @Override
    public void close() throws IOException {
        try (channel) {
            call(Frames.closeSession());
        }
    }
}
