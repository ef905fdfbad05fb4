package dev.baton.server.statemachine;

import dev.baton.server.auth.AccessControl;
import dev.baton.server.auth.Identities;
import dev.baton.server.health.Limit;
import dev.baton.server.op.ReplyBuilder;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.watch.WatchManager;
import dev.baton.wire.op.OpRequest;
import java.util.Collections;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * Limits the work that reads may do in one turn of the event loop, so that they cannot starve pings, commits and
 * timers. Once the budget is spent, connections wait in a {@link FairQueue} for later turns. Work is counted rather
 * than timed, so that a simulation makes the same decisions on every machine.
 */
final class ReadScheduler {
    /**
     * The amount of work that reads may do in one turn of the event loop, in the units of {@link ReplyBuilder#work}.
     * The last read may exceed it.
     */
    static final long TURN_WORK_MAX = 16 << 20;

    private static final int READ_WORK = 256;

    /**
     * The cost charged per byte of a request, in work units. Decoding a path and looking it up costs more per byte than
     * sending a reply.
     */
    private static final int REQUEST_BYTE_WORK = 16;

    private static final int ACL_ENTRY_WORK = 256;

    private final ServerContext context;
    private final ReplyWriter replies;
    private final ReplyMemory memory;
    private final AccessControl access;
    private final WatchManager watches;
    private final FairQueue<ClientConnection> readers = new FairQueue<>();

    /** The connection that {@link #poll} has just allowed to run one read. */
    private @Nullable ClientConnection permitted;

    private long turnWork;

    /** Whether a read that was waiting for memory has been resumed in the current turn of the event loop. */
    private boolean wokeInTurn;

    ReadScheduler(
            ServerContext context,
            ReplyWriter replies,
            ReplyMemory memory,
            AccessControl access,
            WatchManager watches) {
        this.context = context;
        this.replies = replies;
        this.memory = memory;
        this.access = access;
        this.watches = watches;
    }

    void beginTurn() {
        turnWork = 0;
        wokeInTurn = false;
        access.forgetAnswers();
    }

    /**
     * Returns whether a connection's next read may run now. If not, {@link #poll} returns the connection when its turn
     * comes.
     */
    boolean mayRead(ClientConnection connection, int requestBytes) {
        if (connection == permitted) {
            return true;
        }
        if (connection.readTicket.isWaiting()) {
            return false;
        }
        if (turnWork < TURN_WORK_MAX && readers.isEmpty()) {
            return true;
        }
        readers.add(connection.readTicket, workOf(requestBytes));
        return false;
    }

    private static long workOf(int requestBytes) {
        return READ_WORK + (long) REQUEST_BYTE_WORK * requestBytes;
    }

    /** Runs a read as {@link ReplyWriter#read} does, and counts its work. */
    boolean read(
            ClientConnection connection,
            int xid,
            OpRequest request,
            int requestBytes,
            Identities who,
            long sinceNanos,
            boolean cannotWait) {
        long before = workSoFar();
        boolean done = replies.read(connection, xid, request, who, sinceNanos, cannotWait);
        long work = workSoFar() - before;
        // Reads that cannot be deferred don't count against the read budget. If they did, they could use up the budget
        // in every turn of the event loop and starve the queued reads.
        turnWork += cannotWait ? 0 : workOf(requestBytes) + work;
        if (connection == permitted && !connection.readTicket.isWaiting()) {
            readers.charge(connection.readTicket, work);
        }
        permitted = null;
        limitMemory();
        return done;
    }

    private long workSoFar() {
        return replies.work() + ACL_ENTRY_WORK * access.comparedCount();
    }

    /** Enforces the limits for watches and replies. Must be called whenever the tree or the watches may have grown. */
    void limitMemory() {
        limitWatches();
        memory.resize();
    }

    /**
     * Closes the connections with the most watches while over the limit. Rejecting the request instead would penalize
     * whichever client happens to come next.
     */
    private void limitWatches() {
        long max = context.limits.memory().allowed(Share.WATCHES, context.tree.heapBytes());
        while (watches.sizeBytes() > max) {
            ClientConnection most =
                    Collections.max(context.connections.all(), Comparator.comparingLong(ClientConnection::watchBytes));
            context.reportLimit(
                    Limit.WATCH_MEMORY,
                    most.sessionId(),
                    most.channel,
                    "closing the connection: watches take more than " + max + " bytes, and this client has the most ("
                            + most.watchBytes() + "). Use fewer watches, or increase the heap");
            context.connections.closeNow(most, CloseReason.TOO_MANY_WATCHES);
            most.closeWatcher();
        }
    }

    /**
     * Returns the time at which {@link #poll} must next be called, which is immediately if reads are left over from
     * this turn of the event loop.
     */
    long nextDeadlineNanos() {
        return readers.isEmpty() ? memory.nextDeadlineNanos() : context.nowNanos;
    }

    /** Returns a connection whose next read may run now, or null. */
    @Nullable
    ClientConnection poll() {
        permitted = turnWork < TURN_WORK_MAX || !wokeInTurn ? memory.pollReady() : null;
        wokeInTurn |= permitted != null;
        if (permitted == null && turnWork < TURN_WORK_MAX) {
            permitted = readers.poll();
        }
        return permitted;
    }
}
