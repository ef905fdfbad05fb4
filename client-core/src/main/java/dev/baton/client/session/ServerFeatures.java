package dev.baton.client.session;

import dev.baton.client.error.UnimplementedException;
import dev.baton.data.CreateMode;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.CreateTtl;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.path.ZnodePath;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Learns which optional operations the server lacks. The protocol has no version negotiation, and a server closes the
 * connection when it receives an operation that it does not know. Apache ZooKeeper replies with {@code UNIMPLEMENTED}
 * first; other servers send nothing.
 *
 * <p>A silent close looks like a network failure, so it only makes an operation <em>suspect</em>, and only if no server
 * has ever answered that operation. The client then sends it with nothing else in flight. If the server closes the
 * connection on it {@value #CLOSES_MAX} times in a row, the operation is <em>missing</em>, and further requests fail
 * without being sent. A server cannot be upgraded without closing its connections, so a missing operation gets another
 * chance after a connection was lost for any other reason.
 *
 * <p>A server also closes the connection silently on a request that exceeds its {@code jute.maxbuffer}. The client learns
 * that in the same way, because the retries of a recipe would otherwise keep it disconnected.
 */
final class ServerFeatures {
    static final int CLOSES_MAX = 3;

    /** The request size that every server is assumed to accept. */
    static final int ACCEPTED_BYTES_MIN = 64 * 1024;

    private final Set<OpCode> answered = EnumSet.noneOf(OpCode.class);
    private final Set<OpCode> missing = EnumSet.noneOf(OpCode.class);

    /**
     * For each opcode that no server has answered yet, how often a server has closed the connection after receiving it.
     */
    private final Map<OpCode, Integer> closes = new EnumMap<>(OpCode.class);

    private boolean closeExpected;

    /** The size of the largest request that a server has answered. */
    private long acceptedBytes = ACCEPTED_BYTES_MIN;

    /**
     * The number of consecutive connections that the server closed while a request larger than {@code acceptedBytes}
     * was in flight.
     */
    private int largeCloses;

    /** The size from which requests are failed without being sent, because the server is known to reject them. */
    private long rejectedBytes = Long.MAX_VALUE;

    /** Returns the name of the feature that an operation belongs to, or null if the client cannot work without it. */
    private static @Nullable String nameOf(OpCode op) {
        return switch (op) {
            case CREATE_CONTAINER -> "container znodes (ZooKeeper 3.5.3 or later)";
            case CREATE_TTL -> "TTL znodes (ZooKeeper 3.5.3 or later, with zookeeper.extendedTypesEnabled=true)";
            case CHECK_WATCHES, REMOVE_WATCHES -> "checking and removing watches (ZooKeeper 3.5 or later)";
            case ADD_WATCH -> "persistent watches (addWatch, ZooKeeper 3.6 or later)";
            case MULTI_READ, GET_EPHEMERALS, GET_ALL_CHILDREN_NUMBER ->
                op.spec().userName() + " (ZooKeeper 3.6 or later)";
            case WHO_AM_I -> "whoAmI (ZooKeeper 3.7 or later)";
            default -> null;
        };
    }

    static boolean isOptional(OpCode op) {
        return nameOf(op) != null;
    }

    /**
     * Returns the opcode that the server must support to execute a request. If the request is a transaction with a step
     * that some servers do not support, the result is the opcode of the first such step.
     */
    static OpCode neededBy(OpRequest request) {
        if (request instanceof Multi.Request multi) {
            for (OpRequest step : multi.ops()) {
                if (isOptional(step.op())) {
                    return step.op();
                }
            }
        }
        return request.op();
    }

    /**
     * Returns a create request of the given kind that cannot succeed, because the root always exists and the ACL is
     * invalid.
     */
    static OpRequest harmlessCreate(OpCode op) {
        return op == OpCode.CREATE_TTL
                ? new CreateTtl.Request(ZnodePath.ROOT, null, List.of(), CreateMode.PERSISTENT_WITH_TTL.flag(), 1)
                : new CreateContainer.Request(ZnodePath.ROOT, null, List.of(), CreateMode.CONTAINER.flag());
    }

    /** Returns the error for a request that needs an operation which the server lacks. */
    static UnimplementedException unsupported(Operation operation, OpCode op, long zxid) {
        String name = nameOf(op);
        return new UnimplementedException(
                operation.context(zxid), name == null ? op.spec().userName() : name);
    }

    /** Returns the error for an {@code addWatch} that the server recognizes but cannot execute. */
    static UnimplementedException unsupportedByWatchManager(Operation operation, long zxid) {
        return new UnimplementedException(
                operation.context(zxid),
                "persistent watches; if it sets zookeeper.watchManagerName to WatchManagerOptimized, remove that setting");
    }

    boolean isTooLarge(long requestBytes) {
        return requestBytes >= rejectedBytes;
    }

    /** Records the size of a request that the server has answered. */
    void accepted(long requestBytes) {
        if (requestBytes > acceptedBytes) {
            acceptedBytes = requestBytes;
            largeCloses = 0;
        }
    }

    boolean isMissing(OpCode op) {
        return missing.contains(op);
    }

    boolean isSuspect(OpCode op) {
        return closes.containsKey(op) && isOptional(op);
    }

    /**
     * Returns whether the server's last reply rejected an unsupported operation, in which case the server will probably
     * close the connection.
     */
    boolean isCloseExpected() {
        return closeExpected;
    }

    /**
     * Records that another frame has arrived, so the server did not close the connection after rejecting an unsupported
     * operation.
     */
    void heard() {
        closeExpected = false;
    }

    /** Records any reply other than {@code UNIMPLEMENTED}. */
    void answered(OpCode op) {
        answered.add(op);
        closes.remove(op);
    }

    /** Records an {@code UNIMPLEMENTED} reply. */
    void refused(OpCode op, SessionOutbox out) {
        // A server that has TTL znodes disabled also replies with UNIMPLEMENTED, but keeps the connection open.
        if (op == OpCode.CREATE_TTL) {
            answered(op);
        } else if (isOptional(op)) {
            closeExpected = true;
            markMissing(op, out);
        }
    }

    /**
     * Records the loss of a connection.
     *
     * @param inFlight the unanswered requests if the server closed the connection; empty if the client did
     */
    void disconnected(Iterable<Operation> inFlight, SessionOutbox out) {
        boolean explained = closeExpected;
        // Treat each distinct opcode in flight as a possible cause of the disconnection. Skip opcodes that a server has
        // answered before, since those are known to be supported.
        Set<OpCode> seen = EnumSet.copyOf(answered);
        long largest = 0;
        for (Operation operation : closeExpected ? List.<Operation>of() : inFlight) {
            largest = Math.max(largest, operation.sentBytes);
            if (seen.add(operation.requiredOp)) {
                explained |= isOptional(operation.requiredOp);
                closedDuring(operation, out);
            }
        }
        closeExpected = false;
        if (largest > acceptedBytes) {
            explained = true;
            closedDuringLargeRequest(largest, out);
        }
        // No request explains this disconnection, so the server may have been restarted with a new version or
        // configuration. Allow the unsupported operations again, but mark each as unsupported if it causes one more
        // disconnection.
        if (!explained) {
            largeCloses = 0;
            rejectedBytes = Long.MAX_VALUE;
            missing.forEach(op -> closes.put(op, CLOSES_MAX - 1));
            missing.clear();
        }
    }

    private void closedDuringLargeRequest(long requestBytes, SessionOutbox out) {
        largeCloses++;
        if (largeCloses >= CLOSES_MAX) {
            rejectedBytes = requestBytes;
            out.add(SessionOutput.Trace.warn("the server keeps closing the connection on requests of " + requestBytes
                    + " bytes; its jute.maxbuffer is probably lower than the client's maxFrameBytes"));
        }
    }

    private void closedDuring(Operation operation, SessionOutbox out) {
        OpCode op = operation.requiredOp;
        if (isOptional(op)) {
            // With several requests in flight, any of them could have made the server close the connection. So count
            // the disconnection against this operation only if it was sent alone. Otherwise just mark the operation as
            // suspect, so that it is sent alone next time.
            if (closes.merge(op, operation.isolated ? 1 : 0, Integer::sum) >= CLOSES_MAX) {
                markMissing(op, out);
            }
        } else if (closes.merge(op, 1, Integer::sum) == 2 * CLOSES_MAX) {
            out.add(SessionOutput.Trace.warn("the server keeps closing the connection without answering "
                    + op.spec().userName() + " (opcode " + op.code()
                    + "); the client requires the operations of ZooKeeper 3.6"));
        }
    }

    private void markMissing(OpCode op, SessionOutbox out) {
        answered.remove(op);
        closes.remove(op);
        if (missing.add(op)) {
            out.add(SessionOutput.Trace.warn("the server does not support " + nameOf(op)));
        }
    }
}
