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
import dev.baton.data.WatcherEvent;
import dev.baton.wire.io.MalformedRecordException;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.EmptyResponse;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpKind;
import dev.baton.wire.op.OpResponse;
import dev.baton.wire.op.Sasl;
import dev.baton.wire.path.ZnodePath;
import dev.baton.wire.session.ReplyHeader;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Turns replies into results, in the order of the requests. */
final class ReplyHandler {
    private final OperationQueue operations;
    private final WatchManager watches;
    private final Keepalive keepalive;
    private final ReadBatcher batcher;
    private final int maxFrameBytes;
    private final List<Auth.Request> credentials;
    private String violation = "";
    private byte @Nullable [] saslToken;

    ReplyHandler(
            OperationQueue operations,
            ReadBatcher batcher,
            WatchManager watches,
            Keepalive keepalive,
            SessionConfig config) {
        this.operations = operations;
        this.batcher = batcher;
        this.watches = watches;
        this.keepalive = keepalive;
        this.maxFrameBytes = config.maxFrameBytes();
        this.credentials = new ArrayList<>(config.auth());
    }

    /**
     * Returns the credentials for each new connection: the configured ones, and those that a server has accepted since.
     */
    List<Auth.Request> credentials() {
        return credentials;
    }

    /** Returns what was wrong, after {@link ReplyEffect#VIOLATION}. */
    String violation() {
        return violation;
    }

    /** Returns the token of the server, after {@link ReplyEffect#SASL_ANSWER}. */
    byte @Nullable [] saslToken() {
        return saslToken;
    }

    /**
     * Passes an event to its watchers. Drops the event if only the reply to the close request is due. The server then
     * deletes the session's ephemeral znodes, which their owners must not take for a loss.
     */
    void onEvent(WatcherEvent event, long eventZxid, SessionOutbox out) {
        Operation due = operations.oldest();
        if (due == null || !due.isCloseSession()) {
            watches.onEvent(event, eventZxid, out);
        }
    }

    /** Handles the reply to an ordinary request. */
    ReplyEffect onReply(ReplyHeader header, WireReader body, long zxid, SessionOutbox out) {
        if (header.err() == ErrorCode.UNIMPLEMENTED.code() && operations.isBatch(header.xid())) {
            // Apache ZooKeeper sends this reply at once, before earlier replies, and then closes the connection.
            batcher.refuse();
        }
        Operation operation = match(header.xid());
        if (operation == null) {
            return ReplyEffect.VIOLATION;
        }
        ErrorCode code = ErrorCode.of(header.err());
        if (code == ErrorCode.SESSION_MOVED) {
            operation.refused = true;
            return ReplyEffect.SESSION_MOVED;
        }
        if (operation.bundled > 1) {
            keepalive.answered(operation.sentNanos);
            return bundleAnswered(operations.answeredBatch(), code, body, zxid, out);
        }
        operations.answered();
        keepalive.answered(operation.sentNanos);
        if (endsSession(code)) {
            expire(operation, code, zxid, out);
            return ReplyEffect.SESSION_GONE;
        }
        if (provesLease(operation, code)) {
            keepalive.confirmedByLeader(operation.sentNanos);
        }
        if (operation.isDone()) {
            return ReplyEffect.GO_ON;
        }
        if (operation.isInternal()) {
            return internalAnswer(operation, code, body);
        }
        try {
            switch (operation.resolution) {
                case NONE -> answer(operation, code, body, zxid, out);
                case NEEDED, LISTING -> listed(operation, code, body, zxid, out);
                case STATING -> stated(operation, code, body, zxid, out);
            }
            return ReplyEffect.GO_ON;
        } catch (MalformedRecordException e) {
            violation = "an answer to " + operation + " that cannot be read: " + e.getMessage();
            operations.resolvedIf(operation);
            OperationQueue.fail(
                    operation,
                    new ProtocolViolationException(operation.context(zxid), operation.applied(), violation),
                    out);
            return ReplyEffect.VIOLATION;
        }
    }

    /** Handles the reply to several reads. */
    private ReplyEffect bundleAnswered(
            List<Operation> bundle, ErrorCode code, WireReader body, long zxid, SessionOutbox out) {
        if (code == ErrorCode.UNIMPLEMENTED) {
            operations.resend(bundle);
            return ReplyEffect.GO_ON;
        }
        try {
            if (code == ErrorCode.OK) {
                batcher.answer(bundle, body, zxid, out);
                return ReplyEffect.GO_ON;
            }
            for (Operation operation : bundle) {
                if (endsSession(code)) {
                    expire(operation, code, zxid, out);
                } else if (!operation.isDone()) {
                    OperationQueue.fail(operation, ServerErrorException.of(code, operation.context(zxid)), out);
                }
            }
            return endsSession(code) ? ReplyEffect.SESSION_GONE : ReplyEffect.GO_ON;
        } catch (MalformedRecordException e) {
            violation = "an answer to several reads that cannot be read: " + e.getMessage();
            for (Operation operation : bundle) {
                if (!operation.isDone()) {
                    OperationQueue.fail(
                            operation,
                            new ProtocolViolationException(operation.context(zxid), Applied.NO, violation),
                            out);
                }
            }
            return ReplyEffect.VIOLATION;
        } catch (Throwable e) {
            // A fault; the operations must be among those that the end of the client then fails.
            operations.resend(bundle);
            throw e;
        }
    }

    private static boolean endsSession(ErrorCode code) {
        return code == ErrorCode.SESSION_EXPIRED || code == ErrorCode.UNKNOWN_SESSION;
    }

    private static void expire(Operation operation, ErrorCode code, long zxid, SessionOutbox out) {
        if (!operation.isDone()) {
            Applied applied = operation.resolution == Operation.Resolution.NONE ? Applied.NO : operation.applied();
            String why = "the server said " + code;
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
        if (operation.bundled > 1) {
            List<Operation> bundle = operations.answeredBatch();
            bundle.forEach(read -> read.alone = true);
            operations.resend(bundle);
            return ReplyEffect.GO_ON;
        }
        operations.answered();
        if (!operation.isDone()) {
            operations.resolvedIf(operation);
            OperationQueue.fail(
                    operation,
                    new ResponseTooLargeException(
                            operation.context(zxid), operation.applied(), sizeBytes, maxFrameBytes),
                    out);
        }
        return ReplyEffect.GO_ON;
    }

    /**
     * Handles the reply to credentials. If the credentials of a single request are wrong, only this request fails. If
     * those of the client are wrong, the connection ends.
     */
    ReplyEffect onAuth(ReplyHeader header, long zxid, SessionOutbox out) {
        Operation operation = operations.oldestAuth();
        if (operation == null) {
            violation = "an answer to credentials that were not sent";
            return ReplyEffect.VIOLATION;
        }
        Auth.Request auth = (Auth.Request) operation.request();
        if (header.err() == 0) {
            if (!operation.isInternal()) {
                credentials.add(auth);
            }
            if (!operation.isDone() && !operation.isInternal()) {
                complete(operation, EmptyResponse.INSTANCE, zxid, out);
            }
            return ReplyEffect.GO_ON;
        }
        if (operation.isInternal()) {
            violation = auth.scheme();
            return ReplyEffect.AUTH_REFUSED;
        }
        if (!operation.isDone()) {
            OperationQueue.fail(
                    operation, new AuthFailedException(operation.context(zxid), Applied.NO, auth.scheme()), out);
        }
        return ReplyEffect.GO_ON;
    }

    private @Nullable Operation match(int xid) {
        Operation operation = operations.oldest();
        if (operation == null || operation.xid != xid) {
            violation = "an answer to request " + xid + " where "
                    + (operation == null ? "none is due" : "that to " + operation.xid + " is due");
            return null;
        }
        return operation;
    }

    private ReplyEffect internalAnswer(Operation operation, ErrorCode code, WireReader body) {
        if (operation.isCloseSession()) {
            return ReplyEffect.CLOSED;
        }
        if (operation.request() instanceof Sasl.Request) {
            if (code != ErrorCode.OK) {
                violation = "sasl";
                return ReplyEffect.AUTH_REFUSED;
            }
            saslToken = Sasl.Response.read(body).token();
            return ReplyEffect.SASL_ANSWER;
        }
        if (code != ErrorCode.OK) {
            violation = "re-registration of watches was answered " + code;
            return ReplyEffect.VIOLATION;
        }
        return ReplyEffect.GO_ON;
    }

    private void answer(Operation operation, ErrorCode code, WireReader body, long zxid, SessionOutbox out) {
        if (code == ErrorCode.OK) {
            OpResponse response = operation.wireOp().decodeResponse(body);
            if (response instanceof GetData.Response read) {
                byte[] data = read.data();
                batcher.sawData(data == null ? 0 : data.length);
            }
            watches.onSuccess(operation, out);
            complete(operation, response, zxid, out);
        } else if (code == ErrorCode.NO_NODE && operation.request() instanceof Exists.Request) {
            watches.onAbsent(operation);
            operation.stage = Operation.Stage.DONE;
            out.add(new SessionOutput.Complete(operation, null, zxid));
        } else if (code == ErrorCode.NO_WATCHER && watches.onNoWatcher(operation, out)) {
            complete(operation, EmptyResponse.INSTANCE, zxid, out);
        } else {
            OperationQueue.fail(operation, ServerErrorException.of(code, operation.context(zxid)), out);
        }
    }

    /** Looks for the znode of a create whose reply was lost, among the children of its parent. */
    private void listed(Operation operation, ErrorCode code, WireReader body, long zxid, SessionOutbox out) {
        if (code != ErrorCode.OK && code != ErrorCode.NO_NODE) {
            unresolved(operation, code, zxid, out);
            return;
        }
        String found = code == ErrorCode.OK
                ? find(operation, GetChildren.Response.read(body).children())
                : null;
        if (found == null) {
            operations.resolveOn(operation, Operation.Resolution.NONE);
        } else {
            operation.resolvedPath = ZnodePath.child(ZnodePath.parent(operation.serverPathOrRoot()), found);
            operations.resolveOn(operation, Operation.Resolution.STATING);
        }
    }

    private void stated(Operation operation, ErrorCode code, WireReader body, long zxid, SessionOutbox out) {
        if (code == ErrorCode.NO_NODE) {
            operations.resolveOn(operation, Operation.Resolution.NONE);
        } else if (code == ErrorCode.OK) {
            Stat stat = Exists.Response.read(body).stat();
            operations.resolvedIf(operation);
            String path = Objects.requireNonNull(operation.resolvedPath);
            complete(operation, new Create2.Response(path, stat), zxid, out);
        } else {
            unresolved(operation, code, zxid, out);
        }
    }

    private void unresolved(Operation operation, ErrorCode code, long zxid, SessionOutbox out) {
        operations.resolvedIf(operation);
        String why = "looking for the node was answered " + code;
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

    /** Returns whether this reply proves that the leader knows the session. */
    private static boolean provesLease(Operation operation, ErrorCode code) {
        OpCode op = operation.wireOp();
        if (op.spec().kind() != OpKind.WRITE && op.spec().kind() != OpKind.SYNC) {
            return false;
        }
        return switch (code) {
            case OK, NO_NODE, NODE_EXISTS, BAD_VERSION, NOT_EMPTY, NO_CHILDREN_FOR_EPHEMERALS -> true;
            default -> false;
        };
    }

    private static void complete(Operation operation, OpResponse response, long zxid, SessionOutbox out) {
        operation.stage = Operation.Stage.DONE;
        out.add(new SessionOutput.Complete(operation, response, zxid));
    }
}
