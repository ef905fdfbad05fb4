package dev.baton.testing;

import dev.baton.data.InternalApi;
import dev.baton.testing.FaultProxy.Direction;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Records the traffic through a {@link FaultProxy} as protocol frames. Only bytes that the proxy has forwarded are
 * recorded. All frames are kept in memory until {@link #clear()} is called. This class is thread-safe.
 */
@InternalApi
public final class TrafficRecorder {
    private static final int LENGTH_BYTES = 4;

    private final List<Frame> frames = new ArrayList<>();
    private final Map<Direction, Long> byteCounts = new EnumMap<>(Direction.class);
    private final Map<StreamKey, ByteArrayOutputStream> rests = new HashMap<>();

    /** Creates an empty recorder. */
    public TrafficRecorder() {}

    private record StreamKey(int connection, Direction direction) {}

    /**
     * One frame, without its four-byte length prefix.
     *
     * @param connection the number of the connection, starting at 1, in the order in which the proxy accepted them
     * @param direction the direction of the frame
     * @param body the content of the frame
     */
    @SuppressWarnings("ArrayRecordComponent")
    public record Frame(int connection, Direction direction, byte[] body) {
        @Override
        public String toString() {
            return "connection " + connection + " " + direction + " " + body.length + " bytes";
        }
    }

    /** Returns all recorded frames in the order in which they were completed. */
    public synchronized List<Frame> frames() {
        return List.copyOf(frames);
    }

    /** Returns the recorded frames of one direction. */
    public List<Frame> frames(Direction direction) {
        return frames().stream().filter(frame -> frame.direction() == direction).toList();
    }

    /**
     * Returns the number of bytes that passed in a direction, including length fields and incomplete frames.
     * {@link #clear()} does not reset it.
     */
    public synchronized long byteCount(Direction direction) {
        return byteCounts.getOrDefault(direction, 0L);
    }

    /** Discards the recorded frames, but keeps a partially received one. */
    public synchronized void clear() {
        frames.clear();
    }

    synchronized void add(int connection, Direction direction, byte[] bytes, int count) {
        byteCounts.merge(direction, (long) count, Long::sum);
        ByteArrayOutputStream rest =
                rests.computeIfAbsent(new StreamKey(connection, direction), streamKey -> new ByteArrayOutputStream());
        rest.write(bytes, 0, count);
        ByteBuffer all = ByteBuffer.wrap(rest.toByteArray());
        while (all.remaining() >= LENGTH_BYTES && isWhole(all)) {
            byte[] body = new byte[all.getInt()];
            all.get(body);
            frames.add(new Frame(connection, direction, body));
        }
        rest.reset();
        rest.write(all.array(), all.position(), all.remaining());
    }

    private static boolean isWhole(ByteBuffer all) {
        int length = all.getInt(all.position());
        return length >= 0 && length <= all.remaining() - LENGTH_BYTES;
    }
}
