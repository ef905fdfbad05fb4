package dev.baton.benchmarks.load;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The scripts of the workloads. Each connection uses a separate child of {@link #ROOT}, so that connections do not
 * conflict.
 */
public final class Scripts {
    /** Parent of all znodes that scripts use. It must exist. */
    public static final String ROOT = "/bench";

    private static final int EPHEMERAL_SEQUENTIAL = 3;
    private static final int DELETE_VERSION_BYTES = 4;

    private Scripts() {}

    public static String laneNode(int connection) {
        return ROOT + "/channel-" + connection;
    }

    /**
     * Returns a script that first writes {@code bytes} of data to the connection's znode, and then keeps reading it.
     */
    public static Script reads(int connection, int bytes) {
        return new Repeated(
                Script.READ, Frames.getData(laneNode(connection)), Frames.setData(laneNode(connection), data(bytes)));
    }

    /** Returns a script that writes {@code bytes} to the connection's znode. */
    public static Script writes(int connection, int bytes) {
        byte[] frame = Frames.setData(laneNode(connection), data(bytes));
        return new Repeated(Script.WRITE, frame, frame);
    }

    public static Script pings() {
        byte[] frame = Frames.ping();
        return new Repeated(Script.PING, frame, null);
    }

    /**
     * Returns a script that reads and writes in random order, with {@code readPercent} reads. The order is the same in
     * every run.
     */
    public static Script mixed(int lane, int bytes, int readPercent) {
        byte[] read = Frames.getData(laneNode(lane));
        byte[] write = Frames.setData(laneNode(lane), data(bytes));
        var random = new SplittableRandom(lane);
        return new Script() {
            @Override
            public void prepare(RawConnection connection) throws IOException {
                connection.call(write);
            }

            @Override
            public int next(ByteBuffer out) {
                boolean isRead = random.nextInt(100) < readPercent;
                out.put(isRead ? read : write);
                return isRead ? READ : WRITE;
            }
        };
    }

    /** Returns a script that creates ephemeral sequential znodes, and deletes each by the name in the reply. */
    public static Script ephemerals(int connection) {
        byte[] create = Frames.create(laneNode(connection) + "/e-", data(100), EPHEMERAL_SEQUENTIAL);
        byte[] deleteStart = new byte[Frames.XID_AT + 8];
        ByteBuffer.wrap(deleteStart).putInt(Frames.XID_AT + 4, 2);
        var toDelete = new ArrayDeque<byte[]>();
        return new Script() {
            @Override
            public int next(ByteBuffer out) {
                byte[] path = toDelete.poll();
                if (path == null) {
                    out.put(create);
                } else {
                    int start = out.position();
                    out.put(deleteStart).put(path).putInt(-1);
                    out.putInt(start, deleteStart.length - Frames.XID_AT + path.length + DELETE_VERSION_BYTES);
                }
                return WRITE;
            }

            @Override
            public void onReply(ByteBuffer in, int start, int end) {
                if (end > start) {
                    byte[] path = new byte[end - start];
                    in.get(start, path);
                    toDelete.add(path);
                }
            }
        };
    }

    /**
     * Returns a script that creates this connection's share of {@code count} znodes, each with {@code bytes} of data.
     * {@code paths} maps a znode's index to its path. Together, the connections create each znode exactly once.
     */
    public static Script creates(int connection, int connections, int count, int bytes, IntFunction<String> paths) {
        byte[] data = data(bytes);
        return new Script() {
            private int next = connection;

            @Override
            public int next(ByteBuffer out) {
                if (next >= count) {
                    return NOTHING;
                }
                out.put(Frames.create(paths.apply(next), data, 0));
                next += connections;
                return WRITE;
            }
        };
    }

    static byte[] data(int bytes) {
        byte[] data = new byte[bytes];
        new SplittableRandom(bytes).nextBytes(data);
        return data;
    }

    /** Sends the same request repeatedly. */
    private record Repeated(int kind, byte[] frame, byte @Nullable [] preparation) implements Script {
        @Override
        public void prepare(RawConnection connection) throws IOException {
            if (preparation != null) {
                connection.call(preparation);
            }
        }

        @Override
        public int next(ByteBuffer out) {
            out.put(frame);
            return kind;
        }
    }
}
