package dev.baton.testing.harness;

import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.TrafficRecorder;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * A proxy that counts round trips: the length of the longest chain of requests in which each was sent after the reply
 * to the one before. A busy machine can split requests that belong together, so leave a wide margin.
 */
public final class RoundTrips implements AutoCloseable {
    /** Without latency, the first reply would arrive while the client is still sending the requests that go with it. */
    private static final Duration LATENCY = Duration.ofMillis(10);

    private record Request(int connection, int xid) {}

    private final TrafficRecorder recorder = new TrafficRecorder();
    private final FaultProxy proxy;

    /** Starts a proxy for the server at {@code host:port}. */
    public RoundTrips(String server) {
        proxy = FaultProxy.to(server, recorder);
        proxy.delay(Direction.TO_CLIENT, LATENCY);
    }

    /** Returns the connect string for the client whose round trips are counted. */
    public String connectString() {
        return proxy.connectString();
    }

    /** Runs an action, and returns the number of its round trips. */
    public int of(Runnable action) {
        recorder.clear();
        action.run();
        Map<Request, Integer> positions = new HashMap<>();
        int longest = 0;
        for (TrafficRecorder.Frame frame : recorder.frames()) {
            int xid = ByteBuffer.wrap(frame.body()).getInt();
            Request request = new Request(frame.connection(), xid);
            if (frame.direction() == Direction.TO_CLIENT) {
                longest = Math.max(longest, positions.getOrDefault(request, 0));
            } else if (xid > 0) { // neither a handshake nor a ping
                positions.put(request, longest + 1);
            }
        }
        return longest;
    }

    @Override
    public void close() {
        proxy.close();
    }
}
