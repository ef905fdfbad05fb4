package dev.baton.client.session;

import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ReservedXids;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds the operations of a client in order: those that wait, and those that were sent and have no reply yet.
 * Reconnections do not change the order of submission. If the reply to a protected create was lost, all later
 * operations wait until its outcome is known.
 */
final class OperationQueue {
    /** The maximum number of bytes that one step encodes. The rest follows when the transport has taken these. */
    private static final int BURST_BYTES = 256 * 1024;

    private static final long SCAN_INTERVAL_NANOS = 5_000_000L;

    private final int maxFrameBytes;
    private final WatchIndex watches;
    private final ReadBatcher batcher;
    private final Deque<Operation> first = new ArrayDeque<>();
    private final Deque<Operation> waiting = new ArrayDeque<>();
    private final Deque<Operation> inFlight = new ArrayDeque<>();
    private final Deque<Operation> authSent = new ArrayDeque<>();
    private @Nullable Operation resolving;
    private int nextXid = 1;
    private long nextScanNanos = Long.MAX_VALUE;
    private boolean writable = true;
    private boolean usersHeld;
    private long answered;

    /** Gives the queue the watches that it needs to build requests. */
    interface WatchIndex {
        /** Returns the request that removes one watcher. */
        OpRequest removalRequest(Operation operation, Iterable<Operation> inFlight);
    }

    OperationQueue(int maxFrameBytes, WatchIndex watches, ReadBatcher batcher) {
        this.maxFrameBytes = maxFrameBytes;
        this.watches = watches;
        this.batcher = batcher;
    }

    /** A user's request, behind all others. */
    void submit(Operation operation) {
        waiting.addLast(operation);
        nextScanNanos = Math.min(nextScanNanos, operation.deadlineNanos());
    }

    /** One of the machine's own, before all users' requests. */
    void submitFirst(OpRequest request) {
        first.addLast(Operation.internal(request));
    }

    /** One of the machine's own, behind all others. */
    void submitLast(OpRequest request) {
        waiting.addLast(Operation.internal(request));
    }

    void writable(boolean nowWritable) {
        writable = nowWritable;
    }

    /** While held, only the machine's own requests are sent. */
    void pauseUserOperations(boolean held) {
        usersHeld = held;
    }

    /** Whether nothing that was sent waits for an answer. */
    boolean isIdle() {
        return inFlight.isEmpty() && authSent.isEmpty();
    }

    boolean hasUnsent() {
        return !first.isEmpty() || (resolving == null && !usersHeld && !waiting.isEmpty());
    }

    /** Encodes the operations that may be sent. Returns whether there were any. */
    boolean pump(long nowNanos, long zxid, SessionOutbox out) {
        int before = out.frames().size();
        while (writable && out.frames().size() < BURST_BYTES) {
            Operation operation = next();
            if (operation == null) {
                break;
            }
            List<Operation> bundle = batcher.takes(operation) ? batchOf(operation) : List.of();
            if (bundle.isEmpty()) {
                send(operation, nowNanos, zxid, out);
            } else {
                sendTogether(bundle, nowNanos, out);
            }
        }
        return out.frames().size() > before;
    }

    private @Nullable Operation next() {
        Operation operation = first.poll();
        while (operation == null && resolving == null && !usersHeld) {
            operation = waiting.poll();
            if (operation == null) {
                return null;
            }
            if (operation.isDone()) {
                operation = null;
            }
        }
        return operation;
    }

    /** The read with those that stand directly behind it and may go with it; empty if there are none. */
    private List<Operation> batchOf(Operation head) {
        int readsMax = batcher.readsMax();
        List<Operation> bundle = List.of();
        int chars = ReadBatcher.chars(head);
        Operation next = waiting.peek();
        while (next != null && (next.isDone() || (bundle.size() < readsMax && batcher.takes(next)))) {
            if (!next.isDone()) {
                chars += ReadBatcher.chars(next);
                if (chars > batcher.requestCharsMax() || readsMax < 2) {
                    break;
                }
                if (bundle.isEmpty()) {
                    bundle = new ArrayList<>();
                    bundle.add(head);
                }
                bundle.add(next);
            }
            waiting.remove();
            next = waiting.peek();
        }
        return bundle;
    }

    private void sendTogether(List<Operation> bundle, long nowNanos, SessionOutbox out) {
        WireWriter frames = out.frames();
        int mark = frames.beginFrame();
        frames.writeInt(nextXid);
        frames.writeInt(OpCode.MULTI_READ.code());
        try {
            ReadBatcher.request(bundle).writeTo(frames);
            frames.endFrame(mark);
        } catch (Throwable e) {
            // A fault; as for one operation.
            frames.truncate(mark);
            resend(bundle);
            throw e;
        }
        for (Operation operation : bundle) {
            sent(operation, nextXid, OpCode.MULTI_READ, nowNanos);
            inFlight.addLast(operation);
        }
        bundle.get(0).bundled = bundle.size();
        advanceXid();
    }

    private void send(Operation operation, long nowNanos, long zxid, SessionOutbox out) {
        OpRequest request = wireRequest(operation);
        WireWriter frames = out.frames();
        int mark = frames.beginFrame();
        int xid = operation.isAuth() ? ReservedXids.AUTH : nextXid;
        frames.writeInt(xid);
        frames.writeInt(request.op().code());
        long size;
        try {
            size = encode(request, frames, mark);
        } catch (Throwable e) {
            // A fault; the operation must be among those that the end of the client then fails.
            frames.truncate(mark);
            waiting.addFirst(operation);
            throw e;
        }
        if (size > maxFrameBytes) {
            frames.truncate(mark);
            fail(operation, new RequestTooLargeException(operation.context(zxid), size, maxFrameBytes), out);
            return;
        }
        sent(operation, xid, request.op(), nowNanos);
        if (operation.isAuth()) {
            authSent.addLast(operation);
        } else {
            inFlight.addLast(operation);
            advanceXid();
        }
    }

    private static void sent(Operation operation, int xid, OpCode wireOp, long nowNanos) {
        operation.xid = xid;
        operation.wireOp = wireOp;
        operation.bundled = 1;
        operation.sentNanos = nowNanos;
        operation.everSent = true;
        operation.sendings++;
        operation.stage = Operation.Stage.SENT;
    }

    private void advanceXid() {
        nextXid = nextXid == Integer.MAX_VALUE ? 1 : nextXid + 1;
    }

    /** Encodes a request's body and ends its frame; its size, or a huge number if it does not even fit into memory. */
    private static long encode(OpRequest request, WireWriter frames, int mark) {
        try {
            request.writeTo(frames);
        } catch (IllegalStateException e) {
            return Long.MAX_VALUE;
        }
        frames.endFrame(mark);
        return (long) frames.size() - mark - Integer.BYTES;
    }

    private OpRequest wireRequest(Operation operation) {
        switch (operation.resolution) {
            case NONE -> {
                WatchUpdate watch = operation.watch();
                return watch != null && watch.kind() == WatchUpdate.Kind.REMOVE_ONE
                        ? watches.removalRequest(operation, inFlight)
                        : operation.request();
            }
            case NEEDED, LISTING -> {
                operation.resolution = Operation.Resolution.LISTING;
                resolving = operation;
                return operation.listing();
            }
            case STATING -> {
                return operation.stating();
            }
        }
        throw new IllegalStateException("resolution " + operation.resolution);
    }

    /** The operation that the next ordinary answer must be for, null if none is due. */
    @Nullable
    Operation oldest() {
        return inFlight.peek();
    }

    void answered() {
        inFlight.remove();
        answered++;
    }

    /** Removes and returns the operations that the oldest reply answers, the oldest operation first. */
    List<Operation> answeredBatch() {
        int size = Objects.requireNonNull(inFlight.peek()).bundled;
        List<Operation> bundle = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            bundle.add(inFlight.remove());
        }
        answered += size;
        return bundle;
    }

    /** Whether a request that was not answered yet was made of several reads. */
    boolean isBatch(int xid) {
        for (Operation operation : inFlight) {
            if (operation.xid == xid) {
                return operation.bundled > 1;
            }
        }
        return false;
    }

    /** Puts reads back to the front of the queue, because they had no reply or must be sent in another form. */
    void resend(List<Operation> reads) {
        for (int i = reads.size() - 1; i >= 0; i--) {
            Operation read = reads.get(i);
            if (!read.isDone()) {
                read.stage = Operation.Stage.WAITING;
                waiting.addFirst(read);
                nextScanNanos = Math.min(nextScanNanos, read.deadlineNanos());
            }
        }
    }

    /** How many were answered since the beginning. */
    long answeredCount() {
        return answered;
    }

    @Nullable
    Operation oldestAuth() {
        return authSent.poll();
    }

    int inFlightCount() {
        return inFlight.size();
    }

    Iterable<Operation> inFlight() {
        return inFlight;
    }

    /** Sends the next request for a create whose outcome is unknown, before all other operations. */
    void resolveOn(Operation operation, Operation.Resolution step) {
        operation.resolution = step;
        resolving = step == Operation.Resolution.NONE ? null : operation;
        operation.stage = Operation.Stage.WAITING;
        if (step == Operation.Resolution.NONE) {
            waiting.addFirst(operation);
        } else {
            first.addFirst(operation);
        }
    }

    /** Records that the create has ended, so the operations behind it may be sent. */
    void resolvedIf(Operation operation) {
        if (operation == resolving) {
            resolving = null;
        }
    }

    /**
     * Handles the loss of the connection: decides for each operation in flight whether it fails or is sent again.
     * Operations that are sent again keep their place and order.
     */
    void connectionLost(String why, long zxid, SessionOutbox out) {
        resolving = null;
        usersHeld = false;
        List<Operation> again = new ArrayList<>();
        drainForRepeat(authSent, why, zxid, again, out);
        drainForRepeat(inFlight, why, zxid, again, out);
        drainForRepeat(first, why, zxid, again, out);
        for (int i = again.size() - 1; i >= 0; i--) {
            waiting.addFirst(again.get(i));
        }
    }

    private void drainForRepeat(
            Deque<Operation> from, String why, long zxid, List<Operation> again, SessionOutbox out) {
        Operation operation;
        while ((operation = from.poll()) != null) {
            if (operation.isDone() || operation.isInternal()) {
                continue;
            }
            if (operation.isRepeatable() || operation.refused) {
                operation.refused = false;
                again.add(operation);
            } else if (operation.isResolvable()) {
                operation.resolution = Operation.Resolution.NEEDED;
                again.add(operation);
            } else {
                fail(operation, new OutcomeUnknownException(operation.context(zxid), why), out);
                continue;
            }
            operation.stage = Operation.Stage.WAITING;
        }
    }

    /** Fails all operations. */
    void failAll(Function<Operation, BatonException> error, SessionOutbox out) {
        failQueue(authSent, error, out);
        failQueue(inFlight, error, out);
        failQueue(first, error, out);
        failWaiting(error, out);
        resolving = null;
        usersHeld = false;
        nextScanNanos = Long.MAX_VALUE;
    }

    /** Fails the operations that were not sent, or that wait to be sent again. */
    void failWaiting(Function<Operation, BatonException> error, SessionOutbox out) {
        failQueue(waiting, error, out);
    }

    private static void failQueue(
            Deque<Operation> queue, Function<Operation, BatonException> error, SessionOutbox out) {
        Operation operation;
        while ((operation = queue.poll()) != null) {
            if (!operation.isDone()) {
                fail(operation, error.apply(operation), out);
            }
        }
    }

    static void fail(Operation operation, BatonException error, SessionOutbox out) {
        operation.stage = Operation.Stage.DONE;
        if (!operation.isInternal()) {
            out.add(new SessionOutput.Fail(operation, error));
        }
    }

    long nextScanNanos() {
        return nextScanNanos;
    }

    /**
     * Fails operations whose deadline has passed. Operations that were sent keep their place, since their replies still
     * come.
     */
    void scanDeadlines(long nowNanos, long zxid, String situation, SessionOutbox out) {
        long earliest = Long.MAX_VALUE;
        for (Deque<Operation> queue : List.of(authSent, inFlight, first, waiting)) {
            Iterator<Operation> each = queue.iterator();
            while (each.hasNext()) {
                Operation operation = each.next();
                if (operation.isDone()) {
                    continue;
                }
                if (operation.deadlineNanos() > nowNanos) {
                    earliest = Math.min(earliest, operation.deadlineNanos());
                    continue;
                }
                boolean placeNeeded = operation.stage == Operation.Stage.SENT;
                if (operation == resolving) {
                    resolving = null;
                }
                fail(operation, deadlineExceeded(operation, zxid, situation), out);
                if (!placeNeeded) {
                    each.remove();
                }
            }
        }
        nextScanNanos = earliest == Long.MAX_VALUE ? earliest : Math.max(earliest, nowNanos + SCAN_INTERVAL_NANOS);
    }

    private static DeadlineExceededException deadlineExceeded(Operation operation, long zxid, String situation) {
        return new DeadlineExceededException(
                operation.context(zxid), operation.applied(), operation.everSent, situation);
    }
}
