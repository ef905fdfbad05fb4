package dev.baton.integration.harness;

import dev.baton.data.ErrorCode;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.FaultProxy.Direction;
import dev.baton.testing.TrafficRecorder;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ReplyHeader;
import dev.baton.wire.session.RequestHeader;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;

/**
 * Records the operations and replies that pass through a {@link FaultProxy}, so that a test can prove that a client
 * library really sent an operation. This class is thread-safe.
 */
public final class WireRecorder {
    private final TrafficRecorder recorder = new TrafficRecorder();
    private final Set<Exchange> exchanges = new HashSet<>();
    private final Map<Integer, Connection> connections = new HashMap<>();

    /** The number of recorded frames that this object has already decoded. */
    private int seen;

    /**
     * An operation and the error code of its reply. Each operation inside a multi is also recorded as an exchange of
     * its own.
     */
    public record Exchange(OpCode op, ErrorCode error) {}

    /** Returns a proxy to a server, whose traffic this recorder reads. */
    public FaultProxy before(String server) {
        return FaultProxy.to(server, recorder);
    }

    /** Returns the distinct exchanges so far. A reply is recorded before the client receives it. */
    public synchronized Set<Exchange> exchanges() {
        List<TrafficRecorder.Frame> frames = recorder.frames();
        for (TrafficRecorder.Frame frame : frames.subList(seen, frames.size())) {
            connections
                    .computeIfAbsent(frame.connection(), number -> new Connection())
                    .add(frame);
        }
        seen = frames.size();
        return Set.copyOf(exchanges);
    }

    /** Returns the error codes of each operation. */
    public Map<OpCode, Set<ErrorCode>> byOperation() {
        Map<OpCode, Set<ErrorCode>> result = new EnumMap<>(OpCode.class);
        exchanges()
                .forEach(exchange -> result.computeIfAbsent(exchange.op(), op -> new HashSet<>())
                        .add(exchange.error()));
        return result;
    }

    /** Forgets the exchanges so far, but keeps the requests without a reply. */
    public synchronized void clear() {
        exchanges();
        exchanges.clear();
    }

    /**
     * One connection, which matches replies to requests by their xid. The first frame in each direction is the
     * handshake.
     */
    private final class Connection {
        private final Set<Direction> shaken = EnumSet.noneOf(Direction.class);
        private final Map<Integer, Queue<OpCode>> pending = new HashMap<>();

        void add(TrafficRecorder.Frame frame) {
            if (shaken.add(frame.direction())) {
                return;
            }
            if (frame.direction() == Direction.TO_SERVER) {
                request(frame.body());
            } else {
                reply(frame.body());
            }
        }

        private void request(byte[] frame) {
            if (frame.length < RequestHeader.BYTES) {
                return;
            }
            RequestHeader header = RequestHeader.read(new WireReader(frame));
            OpCode op = OpCode.of(header.type());
            if (op != null) {
                pending.computeIfAbsent(header.xid(), xid -> new ArrayDeque<>()).add(op);
            }
        }

        private void reply(byte[] frame) {
            if (frame.length < ReplyHeader.BYTES) {
                return;
            }
            WireReader reader = new WireReader(frame);
            ReplyHeader header = ReplyHeader.read(reader);
            Queue<OpCode> asked = pending.get(header.xid());
            OpCode op = asked == null ? null : asked.poll();
            if (op == null) {
                return;
            }
            exchanges.add(new Exchange(op, ErrorCode.of(header.err())));
            if ((op == OpCode.MULTI || op == OpCode.MULTI_READ) && header.err() == 0) {
                for (MultiResult result : Multi.Response.read(reader).results()) {
                    exchanges.add(new Exchange(op, ErrorCode.of(result.err())));
                }
            }
        }
    }
}
