package dev.baton.client.session;

import dev.baton.client.error.BatonException;
import dev.baton.client.error.DeadlineExceededException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.RequestTooLargeException;
import dev.baton.client.error.UnimplementedException;
import dev.baton.data.Acl;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.session.ReservedXids;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Holds a client's operations in order: those waiting to be sent and those in flight. Reconnections preserve the
 * submission order. If the reply to a protected create or to a write with a receipt is lost, all later operations wait
 * until its outcome is known.
 */
final class OperationQueue {
    /**
     * The maximum number of request bytes to encode at a time. Further requests wait until the transport has accepted
     * these.
     */
    private static final int BURST_BYTES = 256 * 1024;

    private static final long SCAN_INTERVAL_NANOS = 5_000_000L;

    private final int maxFrameBytes;
    private final WatchIndex watches;
    private final ReadBatcher batcher;
    private final ServerFeatures features;
    private final Deque<Operation> priority = new ArrayDeque<>();
    private final Deque<Operation> waiting = new ArrayDeque<>();
    private final Deque<Operation> inFlight = new ArrayDeque<>();
    private final Deque<Operation> authSent = new ArrayDeque<>();
    private final Receipts receipts;

    /** The writes that failed only because of their receipts. They are sent again, in order, once none is in flight. */
    private final Deque<Operation> bounced = new ArrayDeque<>();

    private @Nullable Operation resolving;

    /**
     * The operation that most recently had to wait for all requests in flight to complete, because it must be sent
     * alone.
     */
    private @Nullable Operation draining;

    private int nextXid = 1;
    private long nextScanNanos = Long.MAX_VALUE;
    private boolean writable = true;
    private boolean userOperationsPaused;
    private boolean readOnly;
    private long answered;

    /** The information about the client's watches that the queue needs in order to build requests. */
    interface WatchIndex {
        /**
         * Returns whether the operation involves a path with several watch modes, which older servers cannot track
         * separately.
         */
        boolean mixesModes(Operation operation, Iterable<Operation> inFlight);

        /**
         * Returns whether the server's support for multiple watch modes must be probed before an operation that mixes
         * modes is sent.
         */
        boolean needsProbe();

        /** Returns the request for an operation with a watch, or null if the server cannot support that watch. */
        @Nullable
        OpRequest request(Operation operation, Collection<Operation> inFlight);
    }

    OperationQueue(
            SessionConfig config,
            WatchIndex watches,
            ReadBatcher batcher,
            ServerFeatures features,
            SessionCredentials session) {
        this.receipts = new Receipts(config.chroot(), session, priority::addLast);
        this.features = features;
        this.maxFrameBytes = config.maxFrameBytes();
        this.watches = watches;
        this.batcher = batcher;
    }

    Receipts receipts() {
        return receipts;
    }

    /** Queues a user request behind all others. */
    void submit(Operation operation) {
        waiting.addLast(operation);
        nextScanNanos = Math.min(nextScanNanos, operation.deadlineNanos());
    }

    /** Queues an internal request ahead of all user requests. */
    void submitFirst(OpRequest request) {
        priority.addLast(Operation.internal(request));
    }

    /** Queues an internal request behind all others. */
    void submitLast(OpRequest request) {
        waiting.addLast(Operation.internal(request));
    }

    void writable(boolean nowWritable) {
        writable = nowWritable;
    }

    /** Records a new connection and whether its server is read-only. */
    void connected(boolean toReadOnlyServer) {
        readOnly = toReadOnlyServer;
    }

    /** Pauses sending user requests. Requests from {@link #submitFirst} are still sent. */
    void pauseUserOperations() {
        userOperationsPaused = true;
    }

    void resumeUserOperations() {
        userOperationsPaused = false;
    }

    /** Returns whether no request is awaiting a reply. */
    boolean isIdle() {
        return inFlight.isEmpty() && authSent.isEmpty();
    }

    /** Returns whether closing the connection now would fail a write with an unknown outcome. */
    boolean hasPlainWriteInFlight() {
        return inFlight.stream().anyMatch(operation -> !operation.isDone() && operation.isPlainWrite());
    }

    /** Returns whether an operation is waiting to be sent, even if it may not be sent yet. */
    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    boolean hasUnsent() {
        return !priority.isEmpty() || (!waiting.isEmpty() && maySendWaiting());
    }

    private boolean maySendWaiting() {
        // Send nothing while the client is finding out whether a protected create succeeded. Also send nothing after
        // the server has rejected an unknown operation: it is about to close the connection, so a write would end up
        // with an unknown outcome.
        if (resolving != null || userOperationsPaused || features.isCloseExpected()) {
            return false;
        }
        if (receipts.isBlocking() || !bounced.isEmpty()) {
            return false;
        }
        Operation oldest = inFlight.peek();
        // A request that must be sent alone waits for all earlier replies, and nothing else is sent until it has been
        // answered.
        return oldest == null || !(oldest.isolated || waiting.peek() == draining);
    }

    /** Encodes the operations that may be sent. Returns whether there were any. */
    boolean encodePending(long nowNanos, long zxid, SessionOutbox out) {
        if (inFlight.isEmpty()) {
            requeueBounced();
        }
        int before = out.frames().size();
        while (writable && out.frames().size() < BURST_BYTES) {
            Operation operation = next();
            if (operation == null) {
                break;
            }
            if (!admit(operation, zxid, out) || !admitWithReceipt(operation, nowNanos, zxid, out)) {
                continue;
            }
            List<Operation> batch = mayBatch(operation) ? batchOf(operation) : List.of();
            if (batch.isEmpty()) {
                send(operation, nowNanos, zxid, out);
            } else {
                sendBatch(batch, nowNanos, out);
            }
        }
        return out.frames().size() > before;
    }

    private @Nullable Operation next() {
        Operation operation = priority.poll();
        while (operation == null && maySendWaiting()) {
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

    /**
     * Returns whether an operation may be sent now. If not, this method has either failed it, or requeued it to wait
     * until nothing is in flight.
     */
    private boolean admit(Operation operation, long zxid, SessionOutbox out) {
        Completion completion = operation.completion();
        if (completion == null) {
            return true;
        }
        // Drop an abandoned request only if it has never been sent. Otherwise it may already have taken effect, so it
        // must complete as usual.
        if (!operation.everSent && completion.isAbandoned()) {
            fail(operation, deadlineExceeded(operation, zxid, "the caller abandoned the request"), out);
            return false;
        }
        OpCode op = operation.request().op();
        if (features.isMissing(op)) {
            finishResolving(operation);
            fail(operation, ServerFeatures.unsupported(operation, op, zxid), out);
            return false;
        }
        boolean mixesModes = operation.watch() != null && watches.mixesModes(operation, inFlight);
        // A read-only Apache ZooKeeper server rejects writes and syncs immediately, ahead of the replies to earlier
        // reads. Replies are matched in order, so send these alone.
        boolean overtakes = readOnly && (op.isWrite() || op == OpCode.SYNC);
        // Also send an operation alone if its path has watches of other modes, because the request to send depends on
        // which watches exist.
        operation.isolated = operation != resolving && (mixesModes || overtakes);
        if (operation.isolated && !inFlight.isEmpty()) {
            draining = operation;
            waiting.addFirst(operation);
            return false;
        }
        if (mixesModes && watches.needsProbe()) {
            operation.resolution = Operation.Resolution.PROBING_WATCH_MODES;
        } else if (operation.resolution == Operation.Resolution.PROBING_WATCH_MODES) {
            operation.resolution = Operation.Resolution.NONE;
        }
        return true;
    }

    /** Like {@link #admit}, for a write that needs a receipt. */
    private boolean admitWithReceipt(Operation operation, long nowNanos, long zxid, SessionOutbox out) {
        List<Acl> acl = operation.receiptAcl;
        if (readOnly && acl != null && operation.receipt != null) {
            // The lookup needs a quorum, and waiting for one would hold up the reads that this server can answer.
            String why = "the reply was lost, and the client has only reached a read-only server";
            fail(operation, new OutcomeUnknownException(operation.context(zxid), why), out);
            return false;
        }
        if (readOnly || acl == null || receipts.assign(operation, acl, nowNanos)) {
            return true;
        }
        waiting.addFirst(operation);
        return false;
    }

    /** Takes back a write that failed only because of its receipt. */
    void bounce(Operation write) {
        write.stage = Operation.Stage.WAITING;
        bounced.addLast(write);
    }

    private void requeueBounced() {
        while (!bounced.isEmpty()) {
            waiting.addFirst(bounced.removeLast());
        }
    }

    private boolean mayBatch(Operation operation) {
        return batcher.canBatch(operation) && !features.isMissing(OpCode.MULTI_READ);
    }

    /**
     * Removes the reads directly behind {@code head} that can share its request, and returns them together with
     * {@code head}. Returns an empty list if there are none.
     */
    private List<Operation> batchOf(Operation head) {
        int readsMax = batcher.readsMax();
        List<Operation> batch = List.of();
        int chars = ReadBatcher.chars(head);
        Operation next = waiting.peek();
        while (next != null && (next.isDone() || (batch.size() < readsMax && batcher.canBatch(next)))) {
            if (!next.isDone()) {
                chars += ReadBatcher.chars(next);
                if (chars > batcher.requestCharsMax() || readsMax < 2) {
                    break;
                }
                if (batch.isEmpty()) {
                    batch = new ArrayList<>();
                    batch.add(head);
                }
                batch.add(next);
            }
            waiting.remove();
            next = waiting.peek();
        }
        return batch;
    }

    private void sendBatch(List<Operation> batch, long nowNanos, SessionOutbox out) {
        WireWriter frames = out.frames();
        int mark = frames.beginFrame();
        frames.writeInt(nextXid);
        frames.writeInt(OpCode.MULTI_READ.code());
        try {
            ReadBatcher.request(batch).writeTo(frames);
            frames.endFrame(mark);
        } catch (Throwable e) {
            // Internal error: requeue the operations so that they are failed when the client shuts down.
            frames.truncate(mark);
            resend(batch);
            throw e;
        }
        for (Operation operation : batch) {
            markSent(operation, nextXid, OpCode.MULTI_READ, nowNanos);
            inFlight.addLast(operation);
        }
        batch.get(0).batchSize = batch.size();
        advanceXid();
    }

    private void send(Operation operation, long nowNanos, long zxid, SessionOutbox out) {
        OpRequest request = wireRequest(operation);
        if (request == null) {
            fail(operation, new UnimplementedException(operation.context(zxid), WatchManager.SEPARATE_MODES), out);
            return;
        }
        WireWriter frames = out.frames();
        int mark = frames.beginFrame();
        // The server answers credentials immediately, possibly ahead of earlier requests. They use a reserved xid and
        // have their own queue.
        int xid = operation.isAuth() ? ReservedXids.AUTH : nextXid;
        frames.writeInt(xid);
        frames.writeInt(request.op().code());
        long size;
        try {
            size = encode(request, frames, mark);
        } catch (Throwable e) {
            // Internal error: requeue the operation so that it is failed when the client shuts down.
            frames.truncate(mark);
            waiting.addFirst(operation);
            throw e;
        }
        // Reject only user requests for their size. If an internal request were dropped, nobody would notice, and the
        // session would continue without its watches or credentials.
        if (!operation.isInternal() && (size > maxFrameBytes || features.isTooLarge(size, nowNanos))) {
            frames.truncate(mark);
            receipts.release(operation, /* written= */ false);
            fail(
                    operation,
                    size > maxFrameBytes
                            ? new RequestTooLargeException(operation.context(zxid), size, maxFrameBytes)
                            : new RequestTooLargeException(operation.context(zxid), size),
                    out);
            return;
        }
        markSent(operation, xid, request.op(), nowNanos);
        operation.sentBytes = size;
        if (operation.isAuth()) {
            authSent.addLast(operation);
        } else {
            inFlight.addLast(operation);
            advanceXid();
        }
    }

    private static void markSent(Operation operation, int xid, OpCode wireOp, long nowNanos) {
        operation.xid = xid;
        operation.wireOp = wireOp;
        operation.batchSize = 1;
        operation.sentNanos = nowNanos;
        operation.everSent = true;
        operation.sendCount++;
        operation.stage = Operation.Stage.SENT;
    }

    private void advanceXid() {
        // Wrap around to 1, because negative xids are reserved for pings, events and credentials.
        nextXid = nextXid == Integer.MAX_VALUE ? 1 : nextXid + 1;
    }

    /**
     * Encodes a request body and ends its frame. Returns the size, or {@code Long.MAX_VALUE} if it exceeds any buffer.
     */
    private static long encode(OpRequest request, WireWriter frames, int mark) {
        try {
            request.writeTo(frames);
        } catch (IllegalStateException e) {
            return Long.MAX_VALUE;
        }
        frames.endFrame(mark);
        return (long) frames.size() - mark - Integer.BYTES;
    }

    private @Nullable OpRequest wireRequest(Operation operation) {
        switch (operation.resolution) {
            case NONE -> {
                if (operation.receipt != null && !operation.isInternal()) {
                    return Receipts.transaction(operation.request(), operation.receipt);
                }
                return operation.watch() == null ? operation.request() : watches.request(operation, inFlight);
            }
            case PROBING_WATCH_MODES -> {
                return WatchManager.MODES_PROBE;
            }
            case NEEDED, CHECKING_QUORUM -> {
                operation.resolution = Operation.Resolution.CHECKING_QUORUM;
                resolving = operation;
                return operation.quorumCheck();
            }
            case LISTING -> {
                resolving = operation;
                return operation.listing();
            }
            case READING_STAT -> {
                return operation.statRequest();
            }
        }
        throw new IllegalStateException("unexpected resolution " + operation.resolution);
    }

    /** Returns the operation that the next ordinary reply must belong to, or null if no reply is due. */
    @Nullable
    Operation oldest() {
        return inFlight.peek();
    }

    void answered() {
        inFlight.remove();
        answered++;
    }

    /** Removes and returns the batched operations that the next reply answers, oldest first. */
    List<Operation> answeredBatch() {
        int size = Objects.requireNonNull(inFlight.peek()).batchSize;
        List<Operation> batch = new ArrayList<>(size);
        for (int i = 0; i < size; i++) {
            batch.add(inFlight.remove());
        }
        answered += size;
        return batch;
    }

    /** Returns the first unanswered operation with this xid, or null. */
    @Nullable
    Operation inFlight(int xid) {
        for (Operation operation : inFlight) {
            if (operation.xid == xid) {
                return operation;
            }
        }
        return null;
    }

    /** Requeues reads at the front of the queue, in their original order. */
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

    /** Returns the total number of operations that have been answered. */
    long answeredCount() {
        return answered;
    }

    @Nullable
    Operation pollAuth() {
        return authSent.poll();
    }

    int inFlightCount() {
        return inFlight.size();
    }

    Iterable<Operation> inFlight() {
        return inFlight;
    }

    /**
     * Schedules the next lookup or probe for an operation, ahead of all other operations. With the step {@code NONE},
     * the original request is sent instead.
     */
    void continueResolving(Operation operation, Operation.Resolution step) {
        operation.resolution = step;
        resolving = step == Operation.Resolution.NONE ? null : operation;
        operation.stage = Operation.Stage.WAITING;
        if (step == Operation.Resolution.NONE) {
            waiting.addFirst(operation);
        } else {
            priority.addFirst(operation);
        }
    }

    /** Lets the queued operations proceed if they were waiting for the outcome of this protected create. */
    void finishResolving(Operation operation) {
        if (operation == resolving) {
            resolving = null;
        }
    }

    /**
     * Handles a lost connection by deciding, for each operation in flight, whether to retry it or fail it. Retried
     * operations keep their place and order.
     */
    void connectionLost(String why, long zxid, SessionOutbox out) {
        resolving = null;
        userOperationsPaused = false;
        List<Operation> retries = new ArrayList<>();
        drainForRetry(authSent, why, zxid, retries, out);
        drainForRetry(inFlight, why, zxid, retries, out);
        drainForRetry(priority, why, zxid, retries, out);
        for (int i = retries.size() - 1; i >= 0; i--) {
            waiting.addFirst(retries.get(i));
        }
        requeueBounced();
        receipts.connectionLost();
    }

    private void drainForRetry(
            Deque<Operation> from, String why, long zxid, List<Operation> retries, SessionOutbox out) {
        Operation operation;
        while ((operation = from.poll()) != null) {
            // Internal requests belong to the lost connection. The state machine creates new ones for the next
            // connection.
            if (operation.isDone() || operation.isInternal()) {
                continue;
            }
            // A read is always safe to retry, and so is a write that the server rejected without executing it or whose
            // receipt will show whether it did. Any other write may have been applied. Even an expected version does
            // not help: the retry could fail with a version conflict caused by its own first attempt.
            if (operation.isRetryable() || operation.refused || operation.receipt != null) {
                operation.refused = false;
                retries.add(operation);
            } else if (operation.isResolvable()) {
                operation.resolution = Operation.Resolution.NEEDED;
                retries.add(operation);
            } else {
                fail(operation, new OutcomeUnknownException(operation.context(zxid), why), out);
                continue;
            }
            operation.stage = Operation.Stage.WAITING;
        }
    }

    /** Fails all operations except the reads that the next session can answer, which keep their order. */
    void sessionExpired(Function<Operation, BatonException> error, SessionOutbox out) {
        List<Operation> reads = new ArrayList<>();
        for (Deque<Operation> queue : List.of(inFlight, waiting)) {
            queue.stream().filter(Operation::outlivesSession).forEach(reads::add);
            queue.removeIf(Operation::outlivesSession);
        }
        failAll(error, out);
        resend(reads);
    }

    /** Fails all operations. */
    void failAll(Function<Operation, BatonException> error, SessionOutbox out) {
        failQueue(authSent, error, out);
        failQueue(inFlight, error, out);
        failQueue(priority, error, out);
        failWaiting(error, out);
        receipts.sessionEnded();
        resolving = null;
        userOperationsPaused = false;
        nextScanNanos = Long.MAX_VALUE;
    }

    /** Fails the operations that are waiting to be sent or retried. */
    void failWaiting(Function<Operation, BatonException> error, SessionOutbox out) {
        requeueBounced();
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

    static void complete(Operation operation, OpResponse response, long zxid, SessionOutbox out) {
        operation.stage = Operation.Stage.DONE;
        out.add(new SessionOutput.Complete(operation, response, zxid));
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
     * Fails the operations that have timed out. Those already sent keep their place in the queue, because their replies
     * will still arrive and are matched by position.
     */
    void scanDeadlines(long nowNanos, long zxid, String clientState, SessionOutbox out) {
        long earliest = Long.MAX_VALUE;
        for (Deque<Operation> queue : List.of(authSent, inFlight, priority, bounced, waiting)) {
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
                boolean awaitsReply = operation.stage == Operation.Stage.SENT;
                if (operation == resolving) {
                    resolving = null;
                }
                fail(operation, deadlineExceeded(operation, zxid, clientState), out);
                if (!awaitsReply) {
                    each.remove();
                }
            }
        }
        // Checking for timeouts visits every operation, so leave a minimum interval between checks even if many
        // deadlines are close together.
        nextScanNanos = earliest == Long.MAX_VALUE ? earliest : Math.max(earliest, nowNanos + SCAN_INTERVAL_NANOS);
    }

    private static DeadlineExceededException deadlineExceeded(Operation operation, long zxid, String clientState) {
        return new DeadlineExceededException(
                operation.context(zxid), operation.applied(), operation.everSent, clientState);
    }
}
