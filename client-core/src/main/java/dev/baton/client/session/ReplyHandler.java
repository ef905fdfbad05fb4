package dev.baton.client.session;

import dev.baton.client.error.Applied;
import dev.baton.client.error.AuthFailedException;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.ProtocolViolationException;
import dev.baton.client.error.ResponseTooLargeException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.EmptyResponse;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.op.Sasl;
import dev.baton.wire.op.WatcherEvent;
import dev.baton.wire.path.ZnodePath;
import dev.baton.wire.session.ReplyHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns replies into results, in request order. */
final class ReplyHandler {
    private final OperationQueue operations;
    private final WatchManager watches;
    private final Keepalive keepalive;
    private final ReadBatcher batcher;
    private final ServerFeatures features;
    private final SessionCredentials session;
    private final int maxFrameBytes;
    private final List<Auth.Request> credentials;
    private String violation = "";
    private byte @Nullable [] saslToken;

    ReplyHandler(
            OperationQueue operations,
            ReadBatcher batcher,
            WatchManager watches,
            Keepalive keepalive,
            ServerFeatures features,
            SessionCredentials session,
            SessionConfig config) {
        this.features = features;
        this.session = session;
        this.operations = operations;
        this.batcher = batcher;
        this.watches = watches;
        this.keepalive = keepalive;
        this.maxFrameBytes = config.maxFrameBytes();
        this.credentials = new ArrayList<>(config.auth());
    }

    /**
     * Returns the credentials to send on every new connection: the configured ones, and those that were added later and
     * accepted by a server.
     */
    List<Auth.Request> credentials() {
        return credentials;
    }

    /** Returns a description of the protocol violation. Valid only after a {@link ReplyEffect#VIOLATION}. */
    String violation() {
        return violation;
    }

    /** Returns the server's SASL token. Valid only after a {@link ReplyEffect#SASL_ANSWER}. */
    byte @Nullable [] saslToken() {
        return saslToken;
    }

    /**
     * Dispatches an event to its watchers, unless the oldest unanswered request is closeSession. At that point the
     * server is deleting the session's ephemeral znodes, and recipes must not mistake those deletions for lost locks.
     */
    void onEvent(WatcherEvent event, long eventZxid, SessionOutbox out) {
        Operation due = operations.oldest();
        if (due == null || !due.isCloseSession()) {
            watches.onEvent(event, eventZxid, out);
        }
    }

    /** Handles the reply to an ordinary request. */
    ReplyEffect onReply(ReplyHeader header, WireReader body, long zxid, SessionOutbox out) {
        if (header.err() == ErrorCode.UNIMPLEMENTED.code()) {
            // Apache ZooKeeper sends UNIMPLEMENTED immediately, ahead of the replies to earlier requests, and then
            // closes the connection. So look the operation up by xid first, before the reply is rejected for being out
            // of order.
            failUnsupported(operations.inFlight(header.xid()), zxid, out);
        }
        Operation operation = match(header.xid());
        if (operation == null) {
            return ReplyEffect.VIOLATION;
        }
        features.accepted(operation.sentBytes);
        ErrorCode code = ErrorCode.of(header.err());
        if (code == ErrorCode.SESSION_MOVED) {
            // The server did not execute the request. Leave it in flight and mark it, so that it is retried on the next
            // connection even if it is a write.
            operation.refused = true;
            return ReplyEffect.SESSION_MOVED;
        }
        if (meansSessionExpired(code)) {
            // Leave it in flight, so that a plain read keeps its place for the next session.
            if (!operation.outlivesSession()) {
                failAsExpired(operation, code, zxid, out);
            }
            return ReplyEffect.SESSION_GONE;
        }
        if (operation.batchSize > 1) {
            keepalive.answered(operation.sentNanos);
            return onBatchReply(operations.answeredBatch(), code, body, zxid, out);
        }
        operations.answered();
        keepalive.answered(operation.sentNanos);
        keepalive.updateLease(operation, code, body, out);
        // No caller is waiting for a lease renewal or for an operation that has already timed out. For these, only the
        // client's record of its watches and receipts still needs updating.
        if ((operation.isDone() && operation.receipt == null)
                || keepalive.renewal().owns(operation)) {
            watches.onLateReply(operation, code, out);
            return ReplyEffect.NONE;
        }
        if (operation.isInternal() && operation.receipt != null) {
            operations.receipts().onReply(operation, code, body, keepalive.lastHeardNanos(), zxid, out);
            return ReplyEffect.NONE;
        }
        if (operation.isInternal()) {
            return onInternalReply(operation, code, body);
        }
        try {
            if (operation.receipt != null) {
                return onReplyWithReceipt(operation, code, body, zxid, out);
            }
            switch (operation.resolution) {
                case NONE -> completeOrFail(operation, code, body, zxid, out);
                case NEEDED, CHECKING_QUORUM -> onQuorumCheckReply(operation, code, zxid, out);
                case LISTING -> onListingReply(operation, code, body, zxid, out);
                case READING_STAT -> onStatReply(operation, code, body, zxid, out);
                case PROBING_WATCH_MODES -> {
                    watches.probed(code);
                    operations.continueResolving(operation, Operation.Resolution.NONE);
                }
            }
            return ReplyEffect.NONE;
        } catch (MalformedRecordException e) {
            violation = "a malformed reply to " + operation + ": " + e.getMessage();
            operations.finishResolving(operation);
            if (!operation.isDone()) {
                OperationQueue.fail(
                        operation,
                        new ProtocolViolationException(operation.context(zxid), operation.applied(), violation),
                        out);
            }
            return ReplyEffect.VIOLATION;
        } catch (Throwable e) {
            // Internal error, such as a reply that exhausts the heap: see onBatchReply.
            operations.resend(List.of(operation));
            throw e;
        }
    }

    /** Fails an operation that the server does not support. Batched reads are retried one by one instead. */
    private void failUnsupported(@Nullable Operation operation, long zxid, SessionOutbox out) {
        if (operation == null || operation.isInternal()) {
            return;
        }
        features.refused(operation.wireOp, out);
        if (operation.batchSize == 1 && !operation.isDone()) {
            operations.finishResolving(operation);
            OperationQueue.fail(operation, ServerFeatures.unsupported(operation, operation.wireOp, zxid), out);
        }
    }

    /** Handles the reply to a batch of reads. */
    private ReplyEffect onBatchReply(
            List<Operation> batch, ErrorCode code, WireReader body, long zxid, SessionOutbox out) {
        if (code == ErrorCode.UNIMPLEMENTED) {
            operations.resend(batch);
            return ReplyEffect.NONE;
        }
        try {
            if (code == ErrorCode.OK) {
                batcher.answer(batch, body, zxid, out);
                return ReplyEffect.NONE;
            }
            for (Operation operation : batch) {
                if (!operation.isDone()) {
                    OperationQueue.fail(operation, ServerErrorException.of(code, operation.context(zxid)), out);
                }
            }
            return ReplyEffect.NONE;
        } catch (MalformedRecordException e) {
            violation = "a malformed reply to a batch of reads: " + e.getMessage();
            for (Operation operation : batch) {
                if (!operation.isDone()) {
                    OperationQueue.fail(
                            operation,
                            new ProtocolViolationException(operation.context(zxid), Applied.NO, violation),
                            out);
                }
            }
            return ReplyEffect.VIOLATION;
        } catch (Throwable e) {
            // Internal error: requeue the operations so that they are failed when the client shuts down.
            operations.resend(batch);
            throw e;
        }
    }

    private static boolean meansSessionExpired(ErrorCode code) {
        return code == ErrorCode.SESSION_EXPIRED || code == ErrorCode.UNKNOWN_SESSION;
    }

    private static void failAsExpired(Operation operation, ErrorCode code, long zxid, SessionOutbox out) {
        if (!operation.isDone()) {
            // The server rejected this request, so it changed nothing. But if the request was the lookup for a
            // protected create whose reply was lost, that create may still have been applied.
            Applied applied = operation.resolution == Operation.Resolution.NONE ? Applied.NO : operation.applied();
            String why = "the server replied with " + code;
            OperationQueue.fail(operation, new SessionExpiredException(operation.context(zxid), applied, why), out);
        }
    }

    /** Handles a reply that is too large to read. */
    ReplyEffect onOversized(ReplyHeader header, long sizeBytes, long zxid, SessionOutbox out) {
        Operation operation = match(header.xid());
        if (operation == null) {
            return ReplyEffect.VIOLATION;
        }
        keepalive.answered(operation.sentNanos);
        // One large znode must not fail the other reads of its batch, so retry each of them on its own.
        if (operation.batchSize > 1) {
            List<Operation> batch = operations.answeredBatch();
            batch.forEach(read -> read.unbatchable = true);
            operations.resend(batch);
            return ReplyEffect.NONE;
        }
        operations.answered();
        if (!operation.isDone()) {
            operations.finishResolving(operation);
            OperationQueue.fail(
                    operation,
                    new ResponseTooLargeException(
                            operation.context(zxid), operation.applied(), sizeBytes, maxFrameBytes),
                    out);
        }
        if (operation.receipt != null) {
            operations.receipts().discard(operation.receipt, zxid, out);
        }
        return ReplyEffect.NONE;
    }

    /**
     * Handles the reply to credentials. If credentials from an {@code addAuth} call are rejected, only that call fails.
     * If the ones sent at the start of a connection are rejected, the client stops with {@code AUTH_FAILED}.
     */
    ReplyEffect onAuth(ReplyHeader header, long zxid, SessionOutbox out) {
        Operation operation = operations.pollAuth();
        if (operation == null) {
            violation = "an unexpected authentication reply";
            return ReplyEffect.VIOLATION;
        }
        Auth.Request auth = (Auth.Request) operation.request();
        if (header.err() == 0) {
            // Remember the credentials even if the call has timed out: the server has accepted them on this connection,
            // so later connections must send them too.
            if (!operation.isInternal()) {
                credentials.add(auth);
            }
            if (!operation.isDone() && !operation.isInternal()) {
                OperationQueue.complete(operation, EmptyResponse.INSTANCE, zxid, out);
            }
            return ReplyEffect.NONE;
        }
        if (operation.isInternal()) {
            violation = auth.scheme();
            return ReplyEffect.AUTH_REFUSED;
        }
        if (!operation.isDone()) {
            OperationQueue.fail(
                    operation, new AuthFailedException(operation.context(zxid), Applied.NO, auth.scheme()), out);
        }
        return ReplyEffect.NONE;
    }

    private @Nullable Operation match(int xid) {
        Operation operation = operations.oldest();
        if (operation == null || operation.xid != xid) {
            violation = "a reply to request " + xid + " when "
                    + (operation == null ? "none was expected" : "a reply to " + operation.xid + " was expected");
            return null;
        }
        return operation;
    }

    private ReplyEffect onInternalReply(Operation operation, ErrorCode code, WireReader body) {
        if (operation.isCloseSession()) {
            return ReplyEffect.CLOSED;
        }
        // This multi is the no-op write that the client sends at the start of a new session, so that reads cannot
        // return older data than the previous session saw. If it succeeded, the server has caught up. Lease renewals
        // send the same request, but their replies are handled elsewhere.
        if (operation.request() instanceof Multi.Request) {
            return code == ErrorCode.OK ? ReplyEffect.CAUGHT_UP : ReplyEffect.NONE;
        }
        if (operation.request() instanceof Sasl.Request) {
            if (code != ErrorCode.OK) {
                violation = "sasl";
                return ReplyEffect.AUTH_REFUSED;
            }
            saslToken = Sasl.Response.read(body).token();
            return ReplyEffect.SASL_ANSWER;
        }
        // Any other internal request re-registers watches. If it failed, watchers would silently miss events, so drop
        // the connection and register the watches on the next one.
        if (code != ErrorCode.OK) {
            violation = code + " in reply to the re-registration of watches";
            return ReplyEffect.VIOLATION;
        }
        watches.onReregistered();
        return ReplyEffect.NONE;
    }

    private void completeOrFail(Operation operation, ErrorCode code, WireReader body, long zxid, SessionOutbox out) {
        if (code == ErrorCode.OK) {
            OpResponse response = operation.wireOp().decodeResponse(body);
            if (response instanceof GetData.Response read) {
                byte[] data = read.data();
                batcher.sawData(data == null ? 0 : data.length);
            } else if (response instanceof Multi.Response results
                    && operation.request() instanceof Multi.Request multi) {
                response = new Multi.Response(WriteResults.withStats(multi, results.results(), zxid, session.id()));
            }
            watches.onSuccess(operation, out);
            OperationQueue.complete(operation, response, zxid, out);
        } else if (code == ErrorCode.NO_NODE && operation.request() instanceof Exists.Request) {
            // A missing znode is a normal result for exists, and the server still sets the watch.
            watches.onAbsent(operation);
            operation.stage = Operation.Stage.DONE;
            out.add(new SessionOutput.Complete(operation, null, zxid));
        } else if (code == ErrorCode.NO_WATCHER && watches.onNoWatcher(operation, out)) {
            // The server no longer has the watch, but the client has removed its own watcher, so report the removal as
            // successful.
            OperationQueue.complete(operation, EmptyResponse.INSTANCE, zxid, out);
        } else if (code == ErrorCode.MARSHALLING_ERROR && operation.wireOp() == OpCode.ADD_WATCH) {
            // Apache ZooKeeper reports any exception as MARSHALLING_ERROR. For addWatch, it means that the server's
            // watch manager does not support the watch mode.
            OperationQueue.fail(operation, ServerFeatures.unsupportedByWatchManager(operation, zxid), out);
        } else {
            OperationQueue.fail(operation, ServerErrorException.of(code, operation.context(zxid)), out);
        }
    }

    /** Handles the reply to a write that was sent in a transaction with its receipt. */
    private ReplyEffect onReplyWithReceipt(
            Operation write, ErrorCode headerCode, WireReader body, long zxid, SessionOutbox out) {
        int steps = WriteResults.stepsOf(write.request()).size();
        List<MultiResult> results =
                headerCode == ErrorCode.OK ? Multi.Response.read(body).results() : List.of();
        if (headerCode == ErrorCode.OK && results.size() != steps + 1) {
            throw new MalformedRecordException(results.size() + " results for " + (steps + 1) + " operations");
        }
        int failed = WriteResults.failedStep(results);
        ErrorCode code =
                failed < 0 ? headerCode : ErrorCode.of(results.get(failed).err());
        if (meansSessionExpired(code)) {
            failAsExpired(write, code, zxid, out);
            return ReplyEffect.SESSION_GONE;
        }
        if (failed == steps) {
            operations.receipts().rejected(write, code, keepalive.lastHeardNanos(), out);
            if (!write.isDone()) {
                operations.bounce(write);
            }
            return ReplyEffect.NONE;
        }
        operations.receipts().release(write, /* written= */ code == ErrorCode.OK);
        if (write.isDone()) {
            return ReplyEffect.NONE;
        }
        // The caller of a transaction finds the failed operation among the results.
        if (code == ErrorCode.OK || (failed >= 0 && write.request() instanceof Multi.Request)) {
            results = WriteResults.withStats(write.request(), results.subList(0, steps), zxid, session.id());
            OperationQueue.complete(write, WriteResults.responseTo(write.request(), results), zxid, out);
        } else {
            OperationQueue.fail(write, ServerErrorException.of(code, write.context(zxid)), out);
        }
        return ReplyEffect.NONE;
    }

    /**
     * Handles the reply to the quorum check for a protected create whose reply was lost. By now, this server has either
     * applied the create or never will.
     */
    private void onQuorumCheckReply(Operation operation, ErrorCode code, long zxid, SessionOutbox out) {
        if (code == ErrorCode.OK) {
            operations.continueResolving(operation, Operation.Resolution.LISTING);
        } else {
            failWithUnknownOutcome(operation, code, zxid, out);
        }
    }

    /** Looks among the parent's children for the znode of a create whose reply was lost. */
    private void onListingReply(Operation operation, ErrorCode code, WireReader body, long zxid, SessionOutbox out) {
        if (code != ErrorCode.OK && code != ErrorCode.NO_NODE) {
            failWithUnknownOutcome(operation, code, zxid, out);
            return;
        }
        String found = code == ErrorCode.OK
                ? find(operation, GetChildren.Response.read(body).children())
                : null;
        if (found == null) {
            // The znode does not exist and the lost create can no longer take effect, so it is safe to send it again.
            operations.continueResolving(operation, Operation.Resolution.NONE);
        } else {
            operation.resolvedPath = ZnodePath.child(ZnodePath.parent(operation.serverPathOrRoot()), found);
            operations.continueResolving(operation, Operation.Resolution.READING_STAT);
        }
    }

    private void onStatReply(Operation operation, ErrorCode code, WireReader body, long zxid, SessionOutbox out) {
        if (code == ErrorCode.NO_NODE && WriteResults.isEphemeral((CreateRequest) operation.request())) {
            // The created znode was deleted after the client found it in the listing. Create it again only if it is
            // ephemeral: a persistent znode may be a message that another client has consumed, and must not be created
            // twice.
            operations.continueResolving(operation, Operation.Resolution.NONE);
        } else if (code == ErrorCode.OK) {
            Stat stat = Exists.Response.read(body).stat();
            operations.finishResolving(operation);
            String path = Objects.requireNonNull(operation.resolvedPath);
            OperationQueue.complete(operation, new Create2.Response(path, stat), zxid, out);
        } else {
            failWithUnknownOutcome(operation, code, zxid, out);
        }
    }

    private void failWithUnknownOutcome(Operation operation, ErrorCode code, long zxid, SessionOutbox out) {
        operations.finishResolving(operation);
        String why = "the reply was lost, and looking for the znode failed with " + code;
        OperationQueue.fail(operation, new OutcomeUnknownException(operation.context(zxid), why), out);
    }

    private static @Nullable String find(Operation operation, List<String> names) {
        String prefix = Objects.requireNonNull(operation.protectedPrefix());
        for (String name : names) {
            if (name.startsWith(prefix)) {
                return name;
            }
        }
        return null;
    }
}
