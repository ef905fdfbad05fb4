package dev.baton.client.session;

import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Create2;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.CreateRequest;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a write take effect exactly once although its reply may be lost. The write is sent in a transaction that also
 * sets a <i>receipt</i>: an ephemeral znode of this session that no other write in flight uses.
 *
 * <pre>
 *   the write          its operations, and setData(receipt, APPLIED, version v)
 *   after a lost reply setData(receipt, VOID, version v), then getData(receipt)
 * </pre>
 *
 * <p>Only one of the two can succeed, so the receipt then shows either that the write was applied, and with which zxid,
 * or that it never will be and can be sent again. A receipt is reused but never deleted, and its version only grows, so
 * a delayed request cannot be applied later either.
 *
 * <p>If all receipts are in use, the requests that create another one are sent just ahead of the write, so they cost no
 * round trip. If the server refuses them, writes are sent as they are, and a lost reply leaves their outcome unknown.
 */
public final class Receipts {
    /** The parent of all sessions' receipts, relative to the client's chroot. */
    public static final String PARENT = "/baton-receipts";

    /** The maximum number of receipts of a session, and thus of writes with a receipt that are in flight. */
    static final int COUNT_MAX = 128;

    private static final long RETRY_REFUSED_NANOS = 60_000_000_000L;

    // Both have the same length, so that setting a receipt needs no room in a quota or a full tree.
    private static final byte[] APPLIED = {'1'};
    private static final byte[] VOID = {'0'};

    /** One receipt znode. */
    static final class Receipt {
        private final String path;
        private final List<Acl> acl;
        private int version;

        /** The result of creating the znode, or null if that is not known yet. */
        private @Nullable ErrorCode creation;

        /** The write that is using the receipt. */
        private @Nullable Operation write;

        private Receipt(String path, List<Acl> acl) {
            this.path = path;
            this.acl = acl;
        }

        private boolean isCreated() {
            return creation == ErrorCode.OK;
        }
    }

    private final String sharedParent;
    private final SessionCredentials session;
    private final Consumer<Operation> sendFirst;
    private final Deque<Receipt> free = new ArrayDeque<>();

    /** The receipts of the writes whose outcome is not known yet, in the order in which they were sent. */
    private final Deque<Receipt> used = new ArrayDeque<>();

    /** Whether the connection of the writes in {@link #used} was lost, and their lookups have not been sent yet. */
    private boolean inDoubt;

    /** Whether the shared parent belongs to a client with another identity, so that each session needs its own. */
    private boolean needsOwnParent;

    private boolean blocking;
    private int limit = COUNT_MAX;
    private long nextNumber;
    private ErrorCode parentResult = ErrorCode.OK;
    private long pausedUntilNanos;
    private boolean warned;

    /**
     * Creates the receipts of a client.
     *
     * @param sendFirst queues an internal request ahead of all user requests
     */
    Receipts(Chroot chroot, SessionCredentials session, Consumer<Operation> sendFirst) {
        this.sharedParent = chroot.toServer(PARENT);
        this.session = session;
        this.sendFirst = sendFirst;
    }

    /** Returns whether a request is a write that can be sent with a receipt. */
    @SuppressWarnings("ReferenceEquality") // QuorumCheck.REQUEST changes nothing, so it is simply retried
    public static boolean supports(OpRequest request) {
        return request instanceof Create2.Request
                || request instanceof CreateContainer.Request
                || request instanceof SetData.Request
                || request instanceof Delete.Request
                || (request instanceof Multi.Request && request != QuorumCheck.REQUEST);
    }

    /** Returns whether the next write is waiting for a reply that concerns a receipt. Later requests wait behind it. */
    boolean isBlocking() {
        return blocking;
    }

    /**
     * Gives a write a receipt, unless the server refuses receipts.
     *
     * @return false if the write must wait: behind the creation of a receipt, for a free one, or for the outcome of its
     *     previous attempt
     */
    boolean assign(Operation write, List<Acl> acl, long nowNanos) {
        if (inDoubt) {
            lookUp();
        }
        if (write.receipt == null) {
            if (nowNanos < pausedUntilNanos) {
                return true;
            }
            Receipt receipt = free.poll();
            if (receipt != null) {
                receipt.write = write;
                write.receipt = receipt;
                used.add(receipt);
                return true;
            }
            if (used.size() < limit) {
                String id = Long.toHexString(session.id());
                String parent = needsOwnParent ? sharedParent + "-" + id : sharedParent;
                free.add(new Receipt(ZnodePath.child(parent, id + "-" + nextNumber++), acl));
                create(free.element());
                return false;
            }
        }
        blocking = true;
        return false;
    }

    /** Returns the transaction that consists of a write and, as its last operation, its receipt. */
    static Multi.Request transaction(OpRequest write, Receipt receipt) {
        List<OpRequest> steps = new ArrayList<>(WriteResults.stepsOf(write));
        steps.add(new SetData.Request(receipt.path, APPLIED, receipt.version));
        return new Multi.Request(steps);
    }

    private void create(Receipt receipt) {
        String parent = ZnodePath.parent(receipt.path);
        List<Acl> acl = receipt.acl;
        // A receipt in use keeps the parent alive. If an operator has deleted both, the next write must fail too, or it
        // would overtake the one that is sent again.
        if (used.stream().noneMatch(Receipt::isCreated)) {
            // The parent is a container, so that nothing remains after the last session.
            send(receipt, new CreateContainer.Request(parent, new byte[0], acl, CreateMode.CONTAINER.flag()));
        }
        send(receipt, new Create.Request(receipt.path, VOID, acl, CreateMode.EPHEMERAL.flag()));
    }

    private void lookUp() {
        inDoubt = false;
        used.stream().filter(receipt -> !receipt.isCreated()).forEach(this::create);
        // Void the last write first. Otherwise its delayed request could still succeed after an earlier write has been
        // voided, and that one would be sent again behind it.
        used.descendingIterator()
                .forEachRemaining(receipt -> send(receipt, new SetData.Request(receipt.path, VOID, receipt.version)));
        used.forEach(receipt -> send(receipt, new GetData.Request(receipt.path, false)));
    }

    private void send(Receipt receipt, OpRequest request) {
        Operation operation = Operation.internal(request);
        operation.receipt = receipt;
        sendFirst.accept(operation);
    }

    /** Handles the reply to one of this class's own requests. */
    void onReply(Operation operation, ErrorCode code, WireReader body, long nowNanos, long zxid, SessionOutbox out) {
        Receipt receipt = Objects.requireNonNull(operation.receipt);
        if (operation.request() instanceof GetData.Request) {
            resolve(receipt, code == ErrorCode.OK ? GetData.Response.read(body) : null, zxid, out);
        } else if (operation.request() instanceof Create.Request) {
            created(receipt, code, nowNanos, out);
        } else if (operation.request() instanceof CreateRequest) {
            parentResult = code;
        }
    }

    private void created(Receipt receipt, ErrorCode code, long nowNanos, SessionOutbox out) {
        ErrorCode cause = code == ErrorCode.NO_NODE ? parentResult : code;
        // If the receipt exists, the reply to an earlier create was lost. If only its parent did, the server has just
        // removed that empty container, and the write will get another receipt as if this one had been deleted.
        receipt.creation = cause == ErrorCode.NODE_EXISTS ? ErrorCode.OK : cause;
        if (receipt.isCreated() || cause == ErrorCode.NO_NODE) {
            return;
        }
        free.remove(receipt);
        if (code == ErrorCode.NO_AUTH && ZnodePath.parent(receipt.path).equals(sharedParent)) {
            needsOwnParent = true;
            return;
        }
        long existing = Stream.concat(free.stream(), used.stream())
                .filter(Receipt::isCreated)
                .count();
        if (existing > 0) {
            limit = (int) existing;
        } else {
            pause(cause, nowNanos, out);
        }
    }

    private void pause(ErrorCode cause, long nowNanos, SessionOutbox out) {
        pausedUntilNanos = nowNanos + RETRY_REFUSED_NANOS;
        needsOwnParent = false; // an operator may have opened the shared one by then
        if (!warned) {
            warned = true;
            out.add(SessionOutput.Trace.warn("cannot write receipts below " + sharedParent + " ("
                    + cause + "), so a recipe's write fails with OutcomeUnknownException if its reply is lost."
                    + " Create that znode with an ACL that lets all clients add children, and check its quota"));
        }
    }

    private void resolve(Receipt receipt, GetData.@Nullable Response found, long zxid, SessionOutbox out) {
        Operation write = Objects.requireNonNull(receipt.write);
        if (found == null && !receipt.isCreated()) {
            detach(receipt);
            write.everSent = false; // it cannot have succeeded without its receipt
            return;
        }
        if (found == null || found.stat().version() != receipt.version + 1) {
            discard(receipt, zxid, out);
            return;
        }
        release(write, /* written= */ true);
        if (write.isDone()) {
            return;
        }
        if (Arrays.equals(found.data(), APPLIED)) {
            OperationQueue.complete(
                    write,
                    WriteResults.reconstruct(write.request(), found.stat(), session.id()),
                    found.stat().mzxid(),
                    out);
        } else {
            write.everSent = false;
        }
    }

    /**
     * Frees the receipt of a write whose outcome is known.
     *
     * @param written whether the receipt has a new version
     */
    void release(Operation write, boolean written) {
        Receipt receipt = write.receipt;
        if (receipt != null) {
            detach(receipt);
            if (written) {
                receipt.version++;
                receipt.creation = ErrorCode.OK;
            }
            // Retire a receipt whose version has wrapped around, before it reaches -1, which matches any version.
            if (receipt.version >= 0 && (receipt.creation == null || receipt.isCreated())) {
                free.push(receipt);
            }
        }
    }

    /** Handles a transaction that failed only because of its receipt, before the write is sent again. */
    void rejected(Operation write, ErrorCode code, long nowNanos, SessionOutbox out) {
        Receipt receipt = Objects.requireNonNull(write.receipt);
        write.everSent = false;
        if (code == ErrorCode.NO_NODE || code == ErrorCode.BAD_VERSION) {
            // It was never created, or another client has deleted or changed it.
            detach(receipt);
            if (write.request() instanceof CreateRequest create && ZnodePath.isWithin(receipt.path, create.path())) {
                write.receiptAcl = null; // the write creates the chroot, so there is no place for a receipt yet
            }
        } else {
            release(write, /* written= */ false);
            pause(code, nowNanos, out);
        }
    }

    /** Gives up a receipt whose state cannot be determined, and fails its write. */
    void discard(Receipt receipt, long zxid, SessionOutbox out) {
        Operation write = receipt.write;
        detach(receipt);
        if (write != null && !write.isDone()) {
            String why = "the reply was lost, and the receipt " + receipt.path + " was deleted or cannot be read";
            OperationQueue.fail(write, new OutcomeUnknownException(write.context(zxid), why), out);
        }
    }

    private void detach(Receipt receipt) {
        blocking = false;
        used.remove(receipt);
        if (receipt.write != null) {
            receipt.write.receipt = null;
            receipt.write = null;
        }
    }

    void connectionLost() {
        inDoubt = !used.isEmpty();
        blocking = false;
        limit = COUNT_MAX;
    }

    void sessionEnded() {
        free.clear();
        used.clear();
        nextNumber = 0;
        connectionLost();
    }
}
