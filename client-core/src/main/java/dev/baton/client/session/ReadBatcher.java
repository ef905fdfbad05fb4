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
 * Combines reads of data into one request. Neighbouring reads in the queue go out as one {@code multiRead}, because a
 * request costs the server more than a read. Apache ZooKeeper handles one request of a connection at a time, and passes
 * each one through several threads. No read waits for others to come. A read with a watch has its own request, since a
 * multiRead leaves no watches.
 *
 * <p>The size of a batch depends on the largest data of recent reads: the reply should stay below
 * {@value #ANSWER_BYTES_MAX} bytes. If the reply is still too large for a frame, the client sends the reads again one
 * by one. It does the same if the server does not know the operation, and then sends that server no further batches.
 * (multiRead: since ZooKeeper 3.6, ZOOKEEPER-3402.)
 */
final class ReadBatcher {
    static final int READS_MAX = 64;
    static final int ANSWER_BYTES_MAX = 64 * 1024;

    /** The maximum number of bytes that one {@code char} of a path takes in a request. */
    private static final int BYTES_PER_CHAR = 3;

    private static final int READ_BYTES_BESIDES = 96;
    private static final int READ_BYTES_ASSUMED = 4096;
    private static final int FORGETTING = 16;

    private final int answerBytesMax;
    private final int requestCharsMax;
    private int readBytes = READ_BYTES_ASSUMED;
    private boolean refused;

    ReadBatcher(int maxFrameBytes) {
        answerBytesMax = Math.min(ANSWER_BYTES_MAX, maxFrameBytes / 2);
        requestCharsMax = Math.min(ANSWER_BYTES_MAX, maxFrameBytes / 2) / BYTES_PER_CHAR;
    }

    /** Returns whether an operation may share a request with others. */
    boolean takes(Operation operation) {
        return !refused
                && !operation.alone
                && operation.request() instanceof GetData.Request read
                && !read.watch()
                && operation.watch() == null
                && !operation.isInternal();
    }

    /** Returns how many reads one request may contain now. */
    int readsMax() {
        return Math.min(READS_MAX, answerBytesMax / readBytes);
    }

    /** Returns the limit for the sum of {@link #chars} in one request. */
    int requestCharsMax() {
        return requestCharsMax;
    }

    /** Returns the size of an operation in the request: the length of its path, and the other fields. */
    static int chars(Operation operation) {
        return ((GetData.Request) operation.request()).path().length() + Long.BYTES;
    }

    static MultiRead.Request request(List<Operation> bundle) {
        List<OpRequest> reads = new ArrayList<>(bundle.size());
        for (Operation operation : bundle) {
            reads.add(operation.request());
        }
        return new MultiRead.Request(reads);
    }

    /** Records the size of the data of a read. */
    void sawData(int bytes) {
        readBytes = Math.max(bytes + READ_BYTES_BESIDES, readBytes - readBytes / FORGETTING);
    }

    /** Records that the server does not know the operation {@code multiRead}. */
    void refuse() {
        refused = true;
    }

    /** Completes each read with its part of the reply. */
    void answer(List<Operation> bundle, WireReader body, long zxid, SessionOutbox out) {
        List<MultiResult> results = ((Multi.Response) OpCode.MULTI_READ.decodeResponse(body)).results();
        if (results.size() != bundle.size()) {
            throw new MalformedRecordException(results.size() + " results for " + bundle.size() + " reads");
        }
        for (int i = 0; i < bundle.size(); i++) {
            answer(bundle.get(i), results.get(i), zxid, out);
        }
    }

    private void answer(Operation operation, MultiResult result, long zxid, SessionOutbox out) {
        OpResponse response = result.response();
        if (response instanceof GetData.Response read) {
            byte[] data = read.data();
            sawData(data == null ? 0 : data.length);
        } else if (response != null) {
            throw new MalformedRecordException("a read of data is answered with something else");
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
