package dev.baton.client.session;

import dev.baton.client.error.UnimplementedException;
import dev.baton.wire.op.OpCode;
import java.util.EnumSet;
import java.util.Set;

/**
 * Remembers which requests the server rejects by closing the connection, so that further ones fail without being sent.
 * The retries of a recipe would otherwise keep the client disconnected.
 *
 * <p>A server replies to an unknown operation with {@code UNIMPLEMENTED} before it closes the connection. It sends no
 * reply to a request that exceeds its {@code jute.maxbuffer}, so a size counts as too large only after
 * {@value #CLOSES_MAX} closed connections in a row. That is only a guess, so it expires.
 */
final class ServerFeatures {
    static final int CLOSES_MAX = 3;

    /** The request size that every server is assumed to accept. */
    static final int ACCEPTED_BYTES_MIN = 64 * 1024;

    /** How long a size counts as too large at first. Each confirmation doubles this, since it costs a connection. */
    private static final long REJECTION_NANOS_MIN = 10_000_000_000L;

    private static final int REJECTION_DOUBLINGS_MAX = 5;

    private final Set<OpCode> missing = EnumSet.noneOf(OpCode.class);

    private boolean closeExpected;

    /** The size of the largest request that a server has answered. */
    private long acceptedBytes = ACCEPTED_BYTES_MIN;

    /**
     * The number of consecutive connections that the server closed while a request larger than {@code acceptedBytes}
     * was in flight.
     */
    private int largeCloses;

    /** The size from which requests are failed without being sent, because the server seems to reject them. */
    private long rejectedBytes = Long.MAX_VALUE;

    private long rejectedUntilNanos;

    /** Describes an operation for an error message, including what a server needs to support it. */
    private static String nameOf(OpCode op) {
        return switch (op) {
            case CREATE_TTL -> "TTL znodes (they need zookeeper.extendedTypesEnabled=true)";
            case ADD_WATCH -> "persistent watches (addWatch, ZooKeeper 3.6 or later)";
            case MULTI_READ, GET_EPHEMERALS, GET_ALL_CHILDREN_NUMBER ->
                op.spec().userName() + " (ZooKeeper 3.6 or later)";
            case WHO_AM_I -> "whoAmI (ZooKeeper 3.7 or later)";
            default -> op.spec().userName();
        };
    }

    /** Returns the error for a request that needs an operation which the server lacks. */
    static UnimplementedException unsupported(Operation operation, OpCode op, long zxid) {
        return new UnimplementedException(operation.context(zxid), nameOf(op));
    }

    /** Returns the error for an {@code addWatch} that the server recognizes but cannot execute. */
    static UnimplementedException unsupportedByWatchManager(Operation operation, long zxid) {
        return new UnimplementedException(
                operation.context(zxid),
                "persistent watches; if it sets zookeeper.watchManagerName to WatchManagerOptimized, remove that setting");
    }

    boolean isTooLarge(long requestBytes, long nowNanos) {
        return requestBytes >= rejectedBytes && nowNanos < rejectedUntilNanos;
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

    /** Records an {@code UNIMPLEMENTED} reply. */
    void refused(OpCode op, SessionOutbox out) {
        // For these, the reply means that TTL znodes are disabled or the server is standalone. The connection stays
        // open.
        if (op == OpCode.CREATE_TTL || op == OpCode.MULTI || op == OpCode.RECONFIG) {
            return;
        }
        closeExpected = true;
        if (missing.add(op)) {
            out.add(SessionOutput.Trace.warn("the server does not support " + nameOf(op)));
        }
    }

    /**
     * Records the loss of a connection.
     *
     * @param inFlight the unanswered requests if the server closed the connection; empty if the client did
     */
    void disconnected(Iterable<Operation> inFlight, long nowNanos, SessionOutbox out) {
        if (closeExpected) {
            closeExpected = false;
            return;
        }
        long largest = 0;
        for (Operation operation : inFlight) {
            largest = Math.max(largest, operation.sentBytes);
        }
        if (largest > acceptedBytes) {
            closedDuringLargeRequest(largest, nowNanos, out);
        } else {
            // No request explains this disconnection, so the server may have been restarted with a new version or
            // configuration.
            largeCloses = 0;
            rejectedBytes = Long.MAX_VALUE;
            missing.clear();
        }
    }

    private void closedDuringLargeRequest(long requestBytes, long nowNanos, SessionOutbox out) {
        largeCloses++;
        if (largeCloses >= CLOSES_MAX) {
            rejectedBytes = requestBytes;
            rejectedUntilNanos =
                    nowNanos + (REJECTION_NANOS_MIN << Math.min(largeCloses - CLOSES_MAX, REJECTION_DOUBLINGS_MAX));
            out.add(SessionOutput.Trace.warn("the server keeps closing the connection on requests of " + requestBytes
                    + " bytes; its jute.maxbuffer is probably lower than the client's maxFrameBytes"));
        }
    }
}
