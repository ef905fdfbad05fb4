package dev.baton.testing;

import dev.baton.testing.FaultProxy.Direction;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Finds the reply that {@link FaultProxy#loseReply} must drop. It parses the start of each frame: the length, the xid
 * and, for a request, the opcode and the beginning of the body. Thread-safe.
 */
final class LostReply {
    /** The operations that change the data tree: create, delete, setData, setACL, multi, and variants of create. */
    private static final Set<Integer> WRITES = Set.of(1, 2, 5, 7, 14, 15, 19, 20, 21);

    private static final int MULTI = 14;
    private static final int CHECK = 13;

    /**
     * The size of the transaction with which Baton's client renews its session lease. The proxy takes a transaction for
     * a renewal if it has this size and begins with a check.
     */
    private static final int QUORUM_CHECK_BYTES = 51;

    private static final int REPLY_BYTES = 2 * Integer.BYTES;
    private static final int REQUEST_BYTES = 1_024;

    private final Map<StreamKey, FrameStart> streams = new HashMap<>();
    private int writesLeft;
    private int lostConnection;
    private int lostXid;
    private boolean armed;

    private record StreamKey(int connection, Direction direction) {}

    /** Selects which write loses its reply, counting from 1. */
    synchronized void arm(int write) {
        writesLeft = write;
        armed = true;
        lostConnection = 0;
    }

    synchronized void disarm() {
        armed = false;
    }

    /** Returns how many of these bytes to forward. If that is not all of them, the proxy must reset the connection. */
    synchronized int passing(int connection, Direction direction, byte[] bytes) {
        FrameStart frame = streams.computeIfAbsent(
                new StreamKey(connection, direction),
                key -> new FrameStart(direction == Direction.TO_SERVER ? REQUEST_BYTES : REPLY_BYTES));
        for (int i = 0; i < bytes.length; i++) {
            if (!frame.add(bytes[i]) || !armed || frame.isHandshake()) {
                continue;
            }
            if (direction == Direction.TO_SERVER) {
                request(connection, frame);
            } else if (connection == lostConnection && frame.field(1) == lostXid) {
                armed = false;
                return Math.max(0, i + 1 - REPLY_BYTES);
            }
        }
        return bytes.length;
    }

    private void request(int connection, FrameStart frame) {
        // Do not count lease renewals or the upkeep of receipts, whose timing a test cannot predict.
        boolean ofReceipt = frame.field(2) != MULTI && frame.contains("/baton-receipts");
        boolean quorumCheck =
                frame.field(0) == QUORUM_CHECK_BYTES && frame.field(2) == MULTI && frame.field(3) == CHECK;
        if (lostConnection == 0 && WRITES.contains(frame.field(2)) && !quorumCheck && !ofReceipt && --writesLeft == 0) {
            lostConnection = connection;
            lostXid = frame.field(1);
        }
    }

    /** Collects the first bytes of each frame of one stream. */
    private static final class FrameStart {
        private final byte[] start;
        private int bytesRead;
        private long frameCount;
        private boolean ended;

        FrameStart(int bytesMax) {
            start = new byte[bytesMax];
        }

        /** Returns whether this byte completes the start of a frame, or a frame that is shorter than that. */
        boolean add(byte next) {
            if (ended) {
                bytesRead = 0;
                frameCount++;
            }
            if (bytesRead < start.length) {
                start[bytesRead] = next;
            }
            bytesRead++;
            ended = bytesRead >= Integer.BYTES && bytesRead == Integer.BYTES + field(0);
            return bytesRead == start.length || (ended && bytesRead < start.length);
        }

        int field(int index) {
            return ByteBuffer.wrap(start).getInt(index * Integer.BYTES);
        }

        boolean contains(String text) {
            return new String(start, 0, bytesRead, StandardCharsets.ISO_8859_1).contains(text);
        }

        /** Returns whether the frame is the first one. It opens the session and has no xid. */
        boolean isHandshake() {
            return frameCount == 0;
        }
    }
}
