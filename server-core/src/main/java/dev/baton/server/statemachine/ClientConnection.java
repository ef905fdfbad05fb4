package dev.baton.server.statemachine;

import dev.baton.server.auth.Identities;
import dev.baton.server.monitoring.LatencyMeter;
import dev.baton.server.op.Requester;
import dev.baton.server.session.Session;
import dev.baton.server.watch.WatchManager;
import dev.baton.server.watch.Watcher;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.OpCode;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The server's state for a {@link ClientChannel}: its identities, its session and its unanswered requests. */
final class ClientConnection implements Requester, Watcher.Sink, Proposer.Writer {
    /** The lifecycle states of a connection. */
    enum State {
        /** The connection is open, but nothing has been received yet. */
        OPENED,
        /** The server is creating or resuming the session. */
        CONNECTING,
        /** The handshake is complete. */
        READY,
        /** The connection is closed: the server neither reads from it nor writes to it. */
        ENDED
    }

    /** Bit flags for the reasons why reading from the connection is paused. */
    static final int PAUSED_IN_FLIGHT = 1;

    static final int PAUSED_OUTBOUND = 1 << 1;

    /** The heap that the objects of a queued request take, which for a small one is more than its encoded size. */
    private static final int REQUEST_OVERHEAD_BYTES = 192;

    final ClientChannel channel;
    final RequestBacklog backlog;
    final long number;
    final long establishedMillis;
    final ArrayDeque<QueuedRequest> queue = new ArrayDeque<>(1);

    /** The queued writes that have not been proposed yet. */
    final ArrayDeque<QueuedRequest> unproposed = new ArrayDeque<>(1);

    final FairQueue.Ticket<Proposer.Writer> writeTicket = new FairQueue.Ticket<>(this);
    final FairQueue.Ticket<ClientConnection> readTicket = new FairQueue.Ticket<>(this);
    private final WatchManager watches;
    private final EventWriter events;
    private @Nullable Watcher watcher;

    State state = State.OPENED;
    Identities identities;

    @Nullable
    Session<ClientConnection> session;

    /** Whether the handshake contained the read-only flag. The reply then contains it too. */
    @Nullable
    Boolean readOnlyFlag;

    /** The time at which the client requested its session. */
    long requestedNanos;

    /** The session timeout negotiated in the handshake, kept until the session is created. */
    int timeoutMillis;

    /** Whether the queue contains an operation that will close the connection. All later requests are ignored. */
    boolean finishing;

    int pauseReasons;

    /**
     * Whether the session was resumed on this connection, so that writes from its previous connection may still be in
     * flight.
     */
    boolean followsWrites;

    /**
     * If the session has moved from the leader to another member, the time after which this connection is closed.
     * Otherwise {@link Long#MAX_VALUE}.
     */
    long supersededUntilNanos = Long.MAX_VALUE;

    /** The size of the reply for which the oldest queued request is waiting in {@link ReplyMemory}, or 0. */
    long awaitedBytes;

    /**
     * The memory used by the queued requests. Writes that have been proposed are excluded, because the {@link Proposer}
     * limits those.
     */
    long requestBytes;

    /** The memory of the input that the network layer has read, but has not passed on. */
    private int bufferedBytes;

    /**
     * The size of the largest write since the request queue was last empty. It is used to estimate the replies to
     * queued reads, which may return that data.
     */
    int largestWriteBytes;

    /** Running totals of the estimated cost of the reads that have entered and left the queue. */
    private long enqueuedReadBytes;

    private long dequeuedReadBytes;

    long receivedCount;
    long sentCount;

    @Nullable
    OpCode lastOp;

    int lastXid;
    long lastZxid;
    long lastResponseMillis;
    long lastLatencyNanos;
    final LatencyMeter latency = new LatencyMeter();

    /** Writes an event frame to a connection. */
    interface EventWriter {
        void event(ClientConnection connection, WireWriter frame);
    }

    ClientConnection(
            ClientChannel channel,
            RequestBacklog backlog,
            long number,
            Identities identities,
            WatchManager watches,
            EventWriter events,
            long establishedMillis) {
        this.channel = channel;
        this.backlog = backlog;
        this.number = number;
        this.identities = identities;
        this.watches = watches;
        this.events = events;
        this.establishedMillis = establishedMillis;
    }

    boolean isSuperseded() {
        return supersededUntilNanos != Long.MAX_VALUE;
    }

    boolean ended() {
        return state == State.ENDED;
    }

    /**
     * Returns whether the server has stopped reading because too many of the client's requests are unanswered, in which
     * case it receives no pings either. Returns false if the client caused the backlog by not reading its replies.
     */
    boolean readingPaused() {
        return pauseReasons == PAUSED_IN_FLIGHT;
    }

    @Override
    public long sessionId() {
        return session == null ? 0 : session.id();
    }

    @Override
    public Watcher watcher() {
        if (watcher == null) {
            watcher = watches.open(this);
        }
        return watcher;
    }

    /** Estimates the heap used by this connection's watches. */
    long watchBytes() {
        return watcher == null ? 0 : watcher.sizeBytes();
    }

    /** Removes all watches of this connection. */
    void closeWatcher() {
        if (watcher != null) {
            watches.close(watcher);
            watcher = null;
        }
    }

    @Override
    public Identities identities() {
        return identities;
    }

    @Override
    public void event(WireWriter frame) {
        events.event(this, frame);
    }

    void enqueue(QueuedRequest request) {
        queue.add(request);
        addRequestBytes(memoryOf(request));
        enqueuedReadBytes += request.replyBytes;
        request.readBytesUpTo = enqueuedReadBytes;
        if (request.kind == QueuedRequest.Kind.WRITE) {
            unproposed.add(request);
            largestWriteBytes = Math.max(largestWriteBytes, request.bytes);
        }
    }

    QueuedRequest dequeue() {
        QueuedRequest first = queue.remove();
        addRequestBytes(first.proposed ? 0 : -memoryOf(first));
        dequeuedReadBytes += first.replyBytes;
        if (queue.isEmpty()) {
            largestWriteBytes = 0;
        }
        return first;
    }

    /** Marks the oldest unproposed write as proposed. */
    void markProposed(long nowNanos) {
        QueuedRequest write = unproposed.remove();
        write.proposed = true;
        write.proposedNanos = nowNanos;
        addRequestBytes(-memoryOf(write));
    }

    /** Drops the requests of a connection that has ended. */
    void dropRequests() {
        queue.clear();
        unproposed.clear();
        addRequestBytes(-requestBytes);
        setBufferedBytes(0);
    }

    void setBufferedBytes(int bytes) {
        backlog.add((long) bytes - bufferedBytes);
        bufferedBytes = bytes;
    }

    private void addRequestBytes(long change) {
        requestBytes += change;
        backlog.add(change);
    }

    private static long memoryOf(QueuedRequest request) {
        return (long) request.heapBytes + REQUEST_OVERHEAD_BYTES;
    }

    /** Returns the estimated cost of the reads queued ahead of a write. */
    long readBytesBefore(QueuedRequest write) {
        return write.readBytesUpTo - dequeuedReadBytes;
    }
}
