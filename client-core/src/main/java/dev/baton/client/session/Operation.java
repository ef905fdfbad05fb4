package dev.baton.client.session;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.data.Acl;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.path.ZnodePath;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One request, from submission to completion. Any thread may create it, but once it is submitted, only the state
 * machine modifies it.
 */
public final class Operation {
    /** The progress of an operation. */
    enum Stage {
        /** Waiting to be sent or retried. */
        WAITING,
        /** Sent and awaiting a reply. */
        SENT,
        /** Completed or failed. A late reply is dropped. */
        DONE
    }

    /** The lookup or probe that the state machine must finish before it can send or complete an operation. */
    enum Resolution {
        /** No lookup or probe is needed; the original request is sent. */
        NONE,
        /**
         * The reply to a protected create was lost. The client must find out whether the znode was created before it
         * sends anything else.
         */
        NEEDED,
        /**
         * The reply to a protected create was lost, and the client has sent a no-op write to make its current server
         * catch up with the leader. Only then can it tell whether the znode was created.
         */
        CHECKING_QUORUM,
        /**
         * The reply to a protected create was lost, and the client is listing the parent's children to find out whether
         * the znode was created.
         */
        LISTING,
        /**
         * The reply to a protected create was lost. The client has found the created znode among its parent's children
         * and is reading its stat.
         */
        READING_STAT,
        /** The client is probing whether the server supports several watch modes on one path. */
        PROBING_WATCH_MODES
    }

    private final OpRequest request;
    private final @Nullable String serverPath;
    private final @Nullable String clientPath;
    private final long deadlineNanos;
    private final @Nullable WatchUpdate watch;
    private final @Nullable String protectedPrefix;
    private final @Nullable Completion completion;

    Stage stage = Stage.WAITING;
    Resolution resolution = Resolution.NONE;
    int xid;
    /**
     * The opcode of the request that was last sent for this operation. It differs from the user's request while, for
     * example, the client is looking up the outcome of a create or probing the server's features.
     */
    OpCode wireOp;

    /**
     * Whether this operation's latest request must be the only one in flight. Later requests then wait for its reply.
     */
    boolean isolated;

    long sentNanos;
    boolean everSent;
    /** The size in bytes of the last unbatched request sent for this operation. */
    long sentBytes;
    /** The number of operations batched into one request, starting with this one. A single reply answers them all. */
    int batchSize = 1;
    /** Whether this read must not be batched. */
    boolean unbatchable;
    /**
     * Whether the server rejected the request without executing it, so that it can be retried on the next connection.
     */
    boolean refused;

    @Nullable
    String resolvedPath;

    /** The ACL for new receipts, or null if this is not a write that needs one. */
    @Nullable
    List<Acl> receiptAcl;

    /** The receipt of a write whose outcome is not known yet, or the receipt that an internal request concerns. */
    Receipts.@Nullable Receipt receipt;

    /** Session details for error messages; null until the state machine receives the operation. */
    @Nullable
    SessionDiagnostics diagnostics;

    long submittedNanos;
    int sendCount;

    private Operation(
            OpRequest request,
            @Nullable String serverPath,
            @Nullable String clientPath,
            long deadlineNanos,
            @Nullable WatchUpdate watch,
            @Nullable String protectedPrefix,
            @Nullable Completion completion) {
        this.request = request;
        this.wireOp = request.op();
        this.serverPath = serverPath;
        this.clientPath = clientPath;
        this.deadlineNanos = deadlineNanos;
        this.watch = watch;
        this.protectedPrefix = protectedPrefix;
        this.completion = completion;
    }

    /**
     * Creates an operation for a user request.
     *
     * @param request the request to send
     * @param serverPath the path in the request, or null if it has none
     * @param clientPath the same path as the user specified it
     * @param deadlineNanos when the operation times out, on the state machine's clock
     * @param completion receives the result
     */
    public static Operation of(
            OpRequest request,
            @Nullable String serverPath,
            @Nullable String clientPath,
            long deadlineNanos,
            Completion completion) {
        return new Operation(request, serverPath, clientPath, deadlineNanos, null, null, completion);
    }

    /** Creates an operation for one of the state machine's internal requests. */
    static Operation internal(OpRequest request) {
        return new Operation(request, null, null, Long.MAX_VALUE, null, null, null);
    }

    /** Attaches the change that this operation makes to the client's watches. */
    public Operation withWatch(@Nullable WatchUpdate newWatch) {
        return new Operation(request, serverPath, clientPath, deadlineNanos, newWatch, protectedPrefix, completion);
    }

    /** Attaches the name prefix of a protected create, which identifies its znode if the reply is lost. */
    public Operation withProtectedPrefix(@Nullable String namePrefix) {
        return new Operation(request, serverPath, clientPath, deadlineNanos, watch, namePrefix, completion);
    }

    /** Makes this write take effect exactly once while the session lasts; see {@link Receipts}. */
    public void requireReceipt(List<Acl> acl) {
        receiptAcl = acl;
    }

    public OpRequest request() {
        return request;
    }

    public @Nullable String clientPath() {
        return clientPath;
    }

    /** Returns when the state machine received the operation. */
    public long submittedNanos() {
        return submittedNanos;
    }

    public long deadlineNanos() {
        return deadlineNanos;
    }

    /** Returns the receiver of the result, or null for an internal request. */
    public @Nullable Completion completion() {
        return completion;
    }

    @Nullable
    WatchUpdate watch() {
        return watch;
    }

    @Nullable
    String protectedPrefix() {
        return protectedPrefix;
    }

    String serverPathOrRoot() {
        return serverPath == null ? ZnodePath.ROOT : serverPath;
    }

    OpCode wireOp() {
        return wireOp;
    }

    boolean isInternal() {
        return completion == null;
    }

    boolean isDone() {
        return stage == Stage.DONE;
    }

    boolean isAuth() {
        return request instanceof Auth.Request;
    }

    boolean isCloseSession() {
        return request instanceof CloseSession.Request;
    }

    /** Returns whether the request is safe to retry after its reply was lost. */
    boolean isRetryable() {
        return !mayChangeData();
    }

    /** Returns whether this is a plain read whose result does not depend on the session, so the next one can answer it. */
    boolean outlivesSession() {
        return switch (request.op()) {
            case EXISTS, GET_DATA, GET_CHILDREN2, GET_ACL, GET_ALL_CHILDREN_NUMBER, MULTI_READ, SYNC ->
                watch == null && completion != null && completion.isPlainRequest();
            default -> false;
        };
    }

    /**
     * Returns whether losing the reply would leave the application with an unknown outcome. A recipe that asks for no
     * receipt recovers by itself.
     */
    boolean isPlainWrite() {
        return completion != null
                && mayChangeData()
                && receipt == null
                && !isResolvable()
                && (receiptAcl != null || !completion.isLibraryRequest());
    }

    // compare by identity: QuorumCheck.REQUEST is the only write known to change nothing
    @SuppressWarnings("ReferenceEquality")
    private boolean mayChangeData() {
        return request.op().isWrite() && request != QuorumCheck.REQUEST;
    }

    /**
     * Returns whether the client can determine the request's outcome after a lost reply by looking for the znode's
     * name.
     */
    boolean isResolvable() {
        return protectedPrefix != null && request instanceof CreateRequest;
    }

    /**
     * Returns the request that makes the server catch up with the leader before {@link #listing} is sent. A sync would
     * not do: an Apache leader answers its own clients without waiting for outstanding proposals, and even after it has
     * been deposed.
     */
    OpRequest quorumCheck() {
        return QuorumCheck.REQUEST;
    }

    /** Returns the request that lists the parent's children, to look for the znode of a protected create. */
    GetChildren.Request listing() {
        return new GetChildren.Request(ZnodePath.parent(serverPathOrRoot()), false);
    }

    /** Returns the request that reads the stat of the znode that {@link #listing} has found. */
    Exists.Request statRequest() {
        return new Exists.Request(Objects.requireNonNull(resolvedPath), false);
    }

    /** Returns whether the request may have taken effect. */
    Applied applied() {
        boolean removesWatch = watch != null && !watch.kind().registers();
        return everSent && (mayChangeData() || removesWatch) ? Applied.UNKNOWN : Applied.NO;
    }

    ErrorContext context(long zxid) {
        SessionDiagnostics known = diagnostics;
        return new ErrorContext(
                request.op().spec().userName(),
                clientPath,
                zxid,
                known == null ? null : known.situation(submittedNanos, sendCount));
    }

    @Override
    public String toString() {
        return request.op().spec().userName() + (clientPath == null ? "" : " " + clientPath) + " " + stage;
    }
}
