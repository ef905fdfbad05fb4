package dev.baton.server.statemachine;

import dev.baton.server.auth.CheckedProof;
import dev.baton.server.auth.Identities;
import dev.baton.server.verify.Verify;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiRead;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetWatches;
import dev.baton.wire.op.SetWatches2;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A request waiting its turn in its connection's queue. */
final class QueuedRequest {
    /** How the server handles a request. */
    enum Kind {
        /** The request arrived during the handshake, and is handled once the handshake completes. */
        DEFERRED,
        /** The server will reply from the tree. */
        READ,
        /** The server will reply when it has applied everything that was committed before the request arrived. */
        SYNC,
        /**
         * An internal sync without a reply, which holds back a resumed session until its earlier writes are applied.
         */
        BARRIER,
        /** The server will reply when it has applied the transaction for this write. */
        WRITE,
        /** The server creates no transaction for this write, and will reply with {@link QueuedRequest#err}. */
        REFUSED,
        /** The server will reply with a marshalling error. */
        MALFORMED,
        /** The server will reply with "unimplemented" and then close the connection. */
        UNIMPLEMENTED
    }

    /** A request with at least this many paths, operations or ACL entries is queued in encoded form. */
    private static final int ELEMENTS_PACKED_MIN = 256;

    /** The heap that a decoded path, operation or ACL entry takes beyond its encoded size. */
    private static final int ELEMENT_HEAP_BYTES = 80;

    /** How the request is handled. This can only change from {@code WRITE} to {@code REFUSED}. */
    Kind kind;

    final int xid;
    final long sinceNanos;
    final Identities who;

    /** The operation code. */
    final int type;

    /** The size of the request as the client sent it. */
    final int bytes;

    /** The estimated heap usage of the request while it is queued. */
    final int heapBytes;

    private final @Nullable OpRequest request;

    /**
     * The encoded request, kept instead of {@link #request} if it has many elements, which take ten times as much
     * memory when decoded.
     */
    private final byte @Nullable [] packed;

    /** The estimated cost of a read: the size of its reply, or the equivalent of other work. */
    int replyBytes;

    /**
     * The running total of {@link #replyBytes} over all reads queued on the connection, as of the time this request was
     * queued.
     */
    long readBytesUpTo;

    /**
     * For a {@link Kind#REFUSED} request: the error code of the reply. It is 0 for a request that closes a session that
     * was opened in read-only mode, in which case the connection is closed after the reply.
     */
    int err;

    /** For credentials that arrived during the handshake: the result of checking them. */
    @Nullable
    CheckedProof proof;

    /** For a sync: whether all the transactions that it waits for have been applied. */
    boolean confirmed;

    /**
     * For a sync: whether it is being held back, instead of sent to the leader, until the connection's internal
     * {@link Kind#BARRIER} sync is confirmed.
     */
    boolean withheld;

    /** For a write: whether it was proposed, sent to the leader, or refused without a proposal. */
    boolean proposed;

    /** For a write: the time at which it was proposed or sent to the leader. */
    long proposedNanos;

    QueuedRequest(
            Kind kind, int xid, long sinceNanos, Identities who, @Nullable OpRequest request, int type, int bytes) {
        this.kind = kind;
        this.xid = xid;
        this.sinceNanos = sinceNanos;
        this.who = who;
        this.type = type;
        this.bytes = bytes;
        int elements = request == null ? 0 : elementsOf(request);
        if (request != null && elements >= ELEMENTS_PACKED_MIN) {
            WireWriter out = new WireWriter(bytes);
            request.writeTo(out);
            this.packed = out.toByteArray();
            this.request = null;
            this.heapBytes = bytes;
        } else {
            this.packed = null;
            this.request = request;
            this.heapBytes = bytes + ELEMENT_HEAP_BYTES * elements;
        }
    }

    /**
     * Returns whether {@link #request()} is available. It is not for a frame that could not be decoded, or for
     * credentials that were already checked before they were queued.
     */
    boolean hasRequest() {
        return request != null || packed != null;
    }

    /** Returns the request, decoding it if necessary. This can be expensive, so callers should keep the result. */
    OpRequest request() {
        return packed == null
                ? Verify.notNull(request, "a queued request must have a body")
                : Verify.notNull(OpCode.of(type), "a queued request must have a known operation")
                        .decodeRequest(new WireReader(packed));
    }

    private static int elementsOf(OpRequest request) {
        if (request instanceof CreateRequest create) {
            return sizeOf(create.acl());
        } else if (request instanceof Multi.Request multi) {
            int count = multi.ops().size();
            for (OpRequest op : multi.ops()) {
                count += elementsOf(op);
            }
            return count;
        } else if (request instanceof MultiRead.Request multi) {
            return multi.ops().size();
        } else if (request instanceof SetAcl.Request set) {
            return sizeOf(set.acl());
        } else if (request instanceof SetWatches.Request set) {
            return set.dataWatches().size()
                    + set.existWatches().size()
                    + set.childWatches().size();
        } else if (request instanceof SetWatches2.Request set) {
            return set.dataWatches().size()
                    + set.existWatches().size()
                    + set.childWatches().size()
                    + set.persistentWatches().size()
                    + set.persistentRecursiveWatches().size();
        }
        return 0;
    }

    private static int sizeOf(@Nullable List<?> list) {
        return list == null ? 0 : list.size();
    }

    /** Answers this write locally, without a transaction. The reply is still sent in request order. */
    void answerHere(int code) {
        kind = Kind.REFUSED;
        err = code;
    }
}
