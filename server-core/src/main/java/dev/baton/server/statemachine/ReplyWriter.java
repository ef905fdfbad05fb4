package dev.baton.server.statemachine;

import dev.baton.data.ErrorCode;
import dev.baton.server.auth.Identities;
import dev.baton.server.op.Handlers;
import dev.baton.server.op.MultiResults;
import dev.baton.server.op.ReplyBuilder;
import dev.baton.server.tree.ApplyResult;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.Znode;
import dev.baton.server.txn.TxnType;
import dev.baton.server.verify.Verify;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectResponse;
import dev.baton.wire.session.FrameLimits;
import org.jspecify.annotations.Nullable;

/** Writes frames into channels, counts them, and enforces the bounds for bytes that wait for a client. */
final class ReplyWriter implements ClientConnection.EventWriter {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private final ServerContext context;
    private final Handlers handlers;
    private final ReplyBuilder reply = new ReplyBuilder();

    ReplyWriter(ServerContext context, Handlers handlers) {
        this.context = context;
        this.handlers = handlers;
    }

    /** Returns whether the server must not reply to reads now, because the client reads too slowly. */
    boolean outboundFull(ClientConnection connection) {
        return connection.channel.outboundBytes() > context.limits.outboundBytesSoft();
    }

    /**
     * Replies to a request of kind read, sync or local from the present state. If a defect makes that fail, this method
     * ends the connection. All that such a request can change are the watches of its connection, which end with it.
     */
    void read(ClientConnection connection, int xid, OpRequest request, Identities who, long sinceNanos) {
        long zxid = context.tree.lastZxid();
        WireWriter out = connection.channel.out();
        int before = out.size();
        reply.open(out, xid, zxid);
        int err;
        try {
            err = handlers.handle(request, connection, who, reply);
        } catch (RuntimeException e) {
            out.truncate(before);
            long sessionId = connection.sessionId();
            context.out.report(events -> events.requestFailed(sessionId, e));
            context.connections.end(connection, true, CloseReason.READ_FAILED);
            return;
        }
        context.counters.readCount++;
        finish(connection, request.op(), xid, zxid, err, sinceNanos);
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
                reply.body().writeString(Verify.notNull(result.path(), "a create without a path"));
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
        Verify.notNull(result.stat(), "a change without a stat").writeTo(reply.body());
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
     * Replies to a SASL token with the next token. If {@code token} is null, the reply only confirms it, or says that the
     * client has not proved its user. The client of Apache ZooKeeper needs a body for this, too.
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
        sent(connection);
    }

    @Override
    public void event(ClientConnection connection, WireWriter frame) {
        if (connection.ended()) {
            return;
        }
        connection.channel.out().writeBytes(frame.array(), 0, frame.size());
        context.counters.watchEventCount++;
        context.counters.watchEventBytes += frame.size() - FrameLimits.LENGTH_BYTES;
        sent(connection);
    }

    private void finish(
            ClientConnection connection, @Nullable OpCode op, int xid, long zxid, int err, long sinceNanos) {
        int length = reply.close(err);
        if (length > context.limits.outboundBytesHard()) {
            WireWriter out = connection.channel.out();
            out.truncate(out.size() - length);
            context.connections.end(connection, true, CloseReason.REPLY_TOO_LARGE);
            return;
        }
        long nanos = context.nowNanos - sinceNanos;
        context.counters.answered(op != null && op.isWrite(), nanos);
        context.counters.replied(length - FrameLimits.LENGTH_BYTES);
        connection.latency.record(nanos);
        connection.lastLatencyNanos = nanos;
        connection.lastOp = op;
        connection.lastXid = xid;
        connection.lastZxid = zxid;
        connection.lastResponseMillis = context.nowNanos / NANOS_PER_MILLI;
        sent(connection);
    }

    private void sent(ClientConnection connection) {
        context.counters.sentCount++;
        connection.sentCount++;
        context.out.dirty(connection.channel);
        long waiting = connection.channel.outboundBytes();
        if (waiting > context.limits.outboundBytesHard()) {
            context.counters.outboundOverflowCount++;
            context.connections.end(connection, false, CloseReason.OUTBOUND_OVERFLOW);
        } else if (waiting > context.limits.outboundBytesSoft()) {
            context.connections.pause(connection, ClientConnection.PAUSED_OUTBOUND);
        }
    }
}
