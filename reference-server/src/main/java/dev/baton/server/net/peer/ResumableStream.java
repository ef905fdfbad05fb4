package dev.baton.server.net.peer;

import dev.baton.wire.io.MalformedRecordException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/**
 * One end of a byte stream that can be resumed on another socket. This class does no I/O and reads no clock.
 *
 * <p>The bytes travel in frames. Each frame carries its offset in the stream, and acknowledges the bytes received in
 * the other direction. The sender keeps unacknowledged bytes, and retransmits them on a new socket. The receiver skips
 * bytes that it already has and rejects a gap, so it delivers each byte exactly once and in order.
 *
 * @protocol quorum-wire.md#resumable-streams
 */
final class ResumableStream {
    /** The number of heartbeats without any received byte after which a socket counts as silent. */
    static final int SILENT_HEARTBEATS_MAX = 4;

    private static final int HEADER_BYTES = Long.BYTES + Long.BYTES + Integer.BYTES;
    private static final int ACKNOWLEDGE_BYTES = 1 << 20;
    private static final byte[] NO_BYTES = new byte[0];

    /** The ID by which both ends identify this stream. */
    final long id;

    /** The contents of the sent frames that the peer has not acknowledged completely. */
    private final Queue<byte[]> kept = new ArrayDeque<>();

    private long keptOffset;
    private long sent;
    private long acknowledgedByPeer;
    private long received;
    private long acknowledgedToPeer;
    private int silentHeartbeats;

    // The state of the frame being received.
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    private long frameOffset;
    private int frameRest;

    ResumableStream(long id) {
        this.id = id;
    }

    /** Wraps the next outgoing bytes in a frame. The caller must not modify the array afterwards. */
    ByteBuf send(byte[] bytes) {
        kept.add(bytes);
        sent += bytes.length;
        return frame(sent - bytes.length, bytes);
    }

    /** Returns an empty frame, which acknowledges the received bytes. */
    ByteBuf acknowledge() {
        return frame(sent, NO_BYTES);
    }

    private ByteBuf frame(long offset, byte[] bytes) {
        acknowledgedToPeer = received;
        ByteBuffer front = ByteBuffer.allocate(HEADER_BYTES)
                .putLong(offset)
                .putLong(received)
                .putInt(bytes.length);
        return Unpooled.wrappedBuffer(front.array(), bytes);
    }

    /** Resets the state for a new socket, and returns the frames to send on it first. There is always at least one. */
    List<ByteBuf> resume() {
        header.clear();
        frameRest = 0;
        silentHeartbeats = 0;
        List<ByteBuf> frames = new ArrayList<>();
        long offset = keptOffset;
        for (byte[] bytes : kept) {
            frames.add(frame(offset, bytes));
            offset += bytes.length;
        }
        frames.add(acknowledge());
        return frames;
    }

    /**
     * Reads all or part of one frame, and returns its new bytes as a slice of {@code in}, which may be empty.
     *
     * @throws MalformedRecordException if bytes are missing, or if the peer acknowledges bytes that it cannot have
     *     received
     */
    ByteBuf receive(ByteBuf in) {
        silentHeartbeats = 0;
        if (frameRest == 0) {
            while (header.hasRemaining() && in.isReadable()) {
                header.put(in.readByte());
            }
            if (!header.hasRemaining()) {
                beginFrame();
            }
        }
        int length = Math.min(frameRest, in.readableBytes());
        int repeated = (int) Math.min(length, received - frameOffset);
        frameOffset += length;
        frameRest -= length;
        received += length - repeated;
        return in.skipBytes(repeated).readSlice(length - repeated);
    }

    private void beginFrame() {
        long offset = header.flip().getLong();
        long acknowledged = header.getLong();
        int length = header.getInt();
        header.clear();
        if (offset < 0 || offset > received || length < 0) {
            throw new MalformedRecordException("unexpected frame of " + length + " bytes at offset " + offset
                    + " after receiving " + received + " bytes");
        }
        if (acknowledged < acknowledgedByPeer || acknowledged > sent) {
            throw new MalformedRecordException(
                    "the peer acknowledged " + acknowledged + " bytes, expected " + acknowledgedByPeer + " to " + sent);
        }
        frameOffset = offset;
        frameRest = length;
        acknowledgedByPeer = acknowledged;
        while (!kept.isEmpty() && keptOffset + kept.element().length <= acknowledged) {
            keptOffset += kept.remove().length;
        }
    }

    /** Returns whether enough bytes have been received to acknowledge them now rather than with the next heartbeat. */
    boolean mustAcknowledge() {
        return received - acknowledgedToPeer >= ACKNOWLEDGE_BYTES;
    }

    /** Returns the number of sent bytes that the peer has not acknowledged. */
    long unacknowledgedBytes() {
        return sent - acknowledgedByPeer;
    }

    /**
     * Counts one heartbeat interval without input. Returns true, and restarts the count, once enough have passed for
     * the socket to count as silent. A pause of this process counts as only one interval, however long it is.
     */
    boolean countSilence() {
        boolean silent = ++silentHeartbeats > SILENT_HEARTBEATS_MAX;
        if (silent) {
            silentHeartbeats = 0;
        }
        return silent;
    }
}
