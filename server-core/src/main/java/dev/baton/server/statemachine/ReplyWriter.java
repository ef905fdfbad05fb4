package dev.baton.server.statemachine;

import dev.baton.data.ErrorCode;
import dev.baton.server.auth.Identities;
import dev.baton.server.health.Limit;
import dev.baton.server.monitoring.ServerEvents;
import dev.baton.server.op.Handlers;
import dev.baton.server.op.MultiResults;
import dev.baton.server.op.ReplyBuilder;
import dev.baton.server.stats.Counter;
import dev.baton.server.tree.ApplyResult;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import dev.baton.server.txn.TxnType;
import dev.baton.server.verify.Verify;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.DataRecords;
import dev.baton.wire.op.GetChildren;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.FrameLimits;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Writes frames to client channels, counts them, and enforces the limits on unsent bytes. */
final class ReplyWriter implements ClientConnection.EventWriter {
    private final ServerContext context;
    private final Handlers handlers;
    private final ReplyMemory memory;
    private final ReplyBuilder reply;

    // These fields describe the read that is being executed.
    private @Nullable ClientConnection reader;
    private boolean urgent;
    private long reservedBytes;

    /** The total work of all reads so far, in the units of {@link ReplyBuilder#work}. */
    private long work;

    ReplyWriter(ServerContext context, Handlers handlers, ReplyMemory memory) {
        this.context = context;
        this.handlers = handlers;
        this.memory = memory;
        this.reply = new ReplyBuilder(context.limits.replyBytesMax(), this::reserve);
    }

    long work() {
        return work;
    }

    /** Returns whether replies to reads must be held back because the client is consuming them too slowly. */
    boolean outboundFull(ClientConnection connection) {
        return connection.channel.outboundBytes() > context.limits.outboundBytesSoft();
    }

    /**
     * Answers a read, sync or local request from the current state. On an internal error, closes the connection. That
     * is enough, because such a request can change only the connection's watches, which are removed with it.
     *
     * @param cannotWait whether to close the connection if there is no memory for the reply
     * @return false if the request must wait until {@link ReplyMemory#pollReady} returns its connection
     */
    boolean read(
            ClientConnection connection,
            int xid,
            OpRequest request,
            Identities who,
            long sinceNanos,
            boolean cannotWait) {
        reader = connection;
        urgent = cannotWait;
        reservedBytes = 0;
        long zxid = context.tree.lastZxid();
        WireWriter out = connection.channel.out();
        int before = out.size();
        reply.open(out, xid, zxid);
        int err;
        try {
            err = handlers.handle(request, connection, who, reply);
        } catch (RuntimeException e) {
            out.truncate(Math.min(before, out.size()));
            long sessionId = connection.sessionId();
            context.out.report(events -> events.requestFailed(sessionId, e));
            context.connections.closeAfterFlush(connection, CloseReason.READ_FAILED);
            return true;
        } finally {
            reader = null;
        }
        work += reply.work();
        if (err == ReplyBuilder.TOO_LARGE || err == ReplyBuilder.NO_ROOM && reservedBytes > memory.replyBytesMax()) {
            // The reply can never fit. Send an error instead of closing the connection, which would cause a retry.
            err = ErrorCode.MARSHALLING_ERROR.code();
            context.reportLimit(Limit.REPLY_MEMORY, connection.sessionId(), connection.channel, tooLarge(request));
        } else if (err == ReplyBuilder.NO_ROOM) {
            if (cannotWait) {
                memory.disconnect(connection.channel);
            }
            return cannotWait;
        }
        context.counters.add(Counter.LIST_HITS, reply.listHitCount());
        context.counters.add(Counter.LIST_MISSES, reply.listMissCount());
        int length = reply.close(err);
        reply.takePieces().forEach(connection.channel::append);
        work += length;
        answered(connection, request.op(), xid, zxid, length, sinceNanos);
        sent(connection, length, reservedBytes > 0 && memory.isLarge(length));
        return true;
    }

    private boolean reserve(long bytes) {
        reservedBytes = bytes;
        boolean admitted = bytes <= memory.replyBytesMax()
                && (urgent ? memory.admitNow(bytes) : memory.admit(Verify.notNull(reader, "no read"), bytes));
        if (admitted) {
            memory.limitCache(bytes);
        }
        return admitted;
    }

    private String tooLarge(OpRequest request) {
        if (request.op() == OpCode.MULTI_READ) {
            return "refusing a multiRead: its reply would be too large. Split it into smaller requests";
        }
        String path = request instanceof GetChildren.Request get
                ? get.path()
                : request instanceof GetChildren2.Request get ? get.path() : null;
        return "refusing " + (path == null ? request.op() : "to list " + ServerEvents.shortened(path))
                + ": the reply would have " + reservedBytes + " bytes, and the heap allows "
                + memory.replyBytesMax() + ". Increase the heap";
    }

    /** Replies to a write that was applied. A failed multi has no error in the header, since its results contain it. */
    void write(ClientConnection connection, QueuedRequest request, OpCode op, ApplyResult result, long zxid) {
        reply.open(connection.channel.out(), request.xid, zxid);
        if (result.type() != TxnType.MULTI && !result.isOk()) {
            finish(connection, op, request.xid, zxid, result.err(), request.sinceNanos);
            return;
        }
        switch (result.type()) {
            case CREATE, CREATE2, CREATE_CONTAINER, CREATE_TTL -> {
                reply.body().writeString(Verify.notNull(result.path(), "the result of a create must have a path"));
                if (op != OpCode.CREATE) {
                    writeStat(result);
                }
            }
            case SET_DATA, SET_ACL -> writeStat(result);
            case RECONFIG -> {
                reply.body().writeBuffer(configuration());
                writeStat(result);
            }
            case MULTI -> MultiResults.write(result, reply.body());
            case DELETE, DELETE_CONTAINER, CHECK, CREATE_SESSION, CLOSE_SESSION, ERROR -> {
                // These replies have only a header.
            }
        }
        finish(connection, op, request.xid, zxid, ErrorCode.OK.code(), request.sinceNanos);
    }

    private void writeStat(ApplyResult result) {
        DataRecords.writeStat(reply.body(), Verify.notNull(result.stat(), "the result of a write must include a Stat"));
    }

    private byte @Nullable [] configuration() {
        Znode node = context.tree.find(DataTree.CONFIG_PATH);
        return node == null ? null : node.data();
    }

    /** Writes a reply without a body. */
    void header(ClientConnection connection, int xid, long zxid, int err, @Nullable OpCode op, long sinceNanos) {
        reply.open(connection.channel.out(), xid, zxid);
        finish(connection, op, xid, zxid, err, sinceNanos);
    }

    /**
     * Replies to a SASL token with the next token. If {@code token} is null, the reply only acknowledges the client's
     * token or reports that authentication failed; it still has a body, because Apache ZooKeeper's client expects one.
     */
    void sasl(ClientConnection connection, int xid, ErrorCode error, byte @Nullable [] token) {
        reply.open(connection.channel.out(), xid, 0);
        reply.body().writeBuffer(token);
        reply.error(error.code());
        finish(connection, OpCode.SASL, xid, 0, 0, context.nowNanos);
    }

    /** Replies to a handshake. */
    void connect(ClientConnection connection, ConnectResponse response) {
        WireWriter out = connection.channel.out();
        int mark = out.beginFrame();
        response.writeTo(out);
        out.endFrame(mark);
        sent(connection, out.size() - mark, false);
    }

    @Override
    public void event(ClientConnection connection, WireWriter frame) {
        if (connection.ended()) {
            return;
        }
        connection.channel.out().writeBytes(frame.array(), 0, frame.size());
        context.counters.increment(Counter.WATCH_EVENTS);
        context.counters.add(Counter.WATCH_EVENT_BYTES, frame.size() - FrameLimits.LENGTH_BYTES);
        sent(connection, frame.size(), false);
    }

    private void finish(
            ClientConnection connection, @Nullable OpCode op, int xid, long zxid, int err, long sinceNanos) {
        int length = reply.close(err);
        answered(connection, op, xid, zxid, length, sinceNanos);
        sent(connection, length, false);
    }

    private void answered(
            ClientConnection connection, @Nullable OpCode op, int xid, long zxid, int length, long sinceNanos) {
        long nanos = context.nowNanos - sinceNanos;
        context.counters.answered(op != null && op.isWrite(), nanos);
        context.counters.replied(length - FrameLimits.LENGTH_BYTES);
        connection.latency.record(nanos);
        connection.lastLatencyNanos = nanos;
        connection.lastOp = op;
        connection.lastXid = xid;
        connection.lastZxid = zxid;
        connection.lastResponseMillis = TimeUnit.NANOSECONDS.toMillis(context.nowNanos);
    }

    private void sent(ClientConnection connection, int length, boolean admittedLarge) {
        context.counters.packetSent();
        connection.sentCount++;
        context.out.dirty(connection.channel);
        connection.channel.frameAdded();
        memory.added(connection.channel, length, admittedLarge);
        if (!connection.ended() && outboundFull(connection)) {
            context.connections.pause(connection, ClientConnection.PAUSED_OUTBOUND);
        }
    }
}
