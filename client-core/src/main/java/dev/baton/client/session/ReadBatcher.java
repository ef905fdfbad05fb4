package dev.baton.client.session;

import dev.baton.client.error.ServerErrorException;
import dev.baton.data.ErrorCode;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.OpResponse;
import java.util.ArrayList;
import java.util.List;

/**
 * Combines adjacent {@code getData} requests in the queue into one {@code multiRead}, because the per-request overhead
 * costs the server more than the read itself: Apache ZooKeeper handles one request per connection at a time and passes
 * each through several threads. A read is never delayed to wait for others. A read with a watch is sent on its own,
 * since a multiRead cannot set watches.
 *
 * <p>The batch size adapts to the largest recently read data, so that the reply should stay below
 * {@value #ANSWER_BYTES_MAX} bytes. If the reply still exceeds the frame limit, the client retries the reads one by
 * one.
 */
final class ReadBatcher {
    static final int READS_MAX = 64;
    static final int ANSWER_BYTES_MAX = 64 * 1024;

    /** The maximum number of UTF-8 bytes per {@code char} of a path. */
    private static final int BYTES_PER_CHAR = 3;

    private static final int READ_OVERHEAD_BYTES = 96;
    private static final int READ_BYTES_ASSUMED = 4096;
    private static final int DECAY_DIVISOR = 16;

    private final int answerBytesMax;
    private final int requestCharsMax;
    private int readBytes = READ_BYTES_ASSUMED;

    ReadBatcher(int maxFrameBytes) {
        answerBytesMax = Math.min(ANSWER_BYTES_MAX, maxFrameBytes / 2);
        requestCharsMax = Math.min(ANSWER_BYTES_MAX, maxFrameBytes / 2) / BYTES_PER_CHAR;
    }

    /** Returns whether an operation may share a request with others. */
    boolean canBatch(Operation operation) {
        return !operation.unbatchable
                && operation.request() instanceof GetData.Request read
                && !read.watch()
                && operation.watch() == null
                && !operation.isInternal();
    }

    /** Returns the current maximum number of reads in one batch. */
    int readsMax() {
        return Math.min(READS_MAX, answerBytesMax / readBytes);
    }

    /** Returns the maximum total size of the reads in one request, as measured by {@link #chars}. */
    int requestCharsMax() {
        return requestCharsMax;
    }

    /** Returns an estimate of an operation's size in the request: the length of its path plus the other fields. */
    static int chars(Operation operation) {
        return ((GetData.Request) operation.request()).path().length() + Long.BYTES;
    }

    static MultiRead.Request request(List<Operation> batch) {
        List<OpRequest> reads = new ArrayList<>(batch.size());
        for (Operation operation : batch) {
            reads.add(operation.request());
        }
        return new MultiRead.Request(reads);
    }

    /** Records the data size of a read. The estimate rises immediately and decays slowly. */
    void sawData(int bytes) {
        readBytes = Math.max(bytes + READ_OVERHEAD_BYTES, readBytes - readBytes / DECAY_DIVISOR);
    }

    /** Completes each read with its part of the reply. */
    void answer(List<Operation> batch, WireReader body, long zxid, SessionOutbox out) {
        List<MultiResult> results = ((Multi.Response) OpCode.MULTI_READ.decodeResponse(body)).results();
        if (results.size() != batch.size()) {
            throw new MalformedRecordException(results.size() + " results for " + batch.size() + " reads");
        }
        for (int i = 0; i < batch.size(); i++) {
            answer(batch.get(i), results.get(i), zxid, out);
        }
    }

    private void answer(Operation operation, MultiResult result, long zxid, SessionOutbox out) {
        OpResponse response = result.response();
        if (response instanceof GetData.Response read) {
            byte[] data = read.data();
            sawData(data == null ? 0 : data.length);
        } else if (response != null) {
            throw new MalformedRecordException("unexpected result type for a getData");
        }
        if (operation.isDone()) {
            return;
        }
        if (response == null) {
            OperationQueue.fail(
                    operation, ServerErrorException.of(ErrorCode.of(result.err()), operation.context(zxid)), out);
        } else {
            operation.stage = Operation.Stage.DONE;
            out.add(new SessionOutput.Complete(operation, response, zxid));
        }
    }
}
