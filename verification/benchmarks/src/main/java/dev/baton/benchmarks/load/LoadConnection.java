package dev.baton.benchmarks.load;

import dev.baton.wire.session.FrameLimits;
import dev.baton.wire.session.ReservedXids;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * One connection with a session and up to {@code depth} requests in flight. It belongs to one generator thread, but in
 * an open loop, the pacer thread also calls {@link #pump}.
 */
final class LoadConnection {
    private static final int BUFFER_BYTES = 128 * 1024;

    private final SocketChannel channel;
    private final Script script;
    private final ThreadCounters counters;
    private final boolean countsReplies;
    private final ByteBuffer in;
    private final ByteBuffer out = ByteBuffer.allocateDirect(BUFFER_BYTES);

    /** Ring buffer of the requests in flight; the oldest is at {@code answered}. */
    private final int[] xids;

    private final int[] kinds;
    private final long[] sentNanos;
    private final int mask;
    private final int depth;
    private long sent;
    private long answered;
    private int nextXid;

    /** The time between two scheduled requests, or 0 in a closed loop. */
    private long periodNanos;

    private long dueNanos;
    private boolean stopped;
    private boolean closing;
    private boolean closed;
    private @Nullable SelectionKey key;

    LoadConnection(RawConnection connection, Script script, int depth, ThreadCounters counters) {
        this.channel = connection.takeChannel();
        this.nextXid = connection.lastXid() + 1;
        this.script = script;
        this.in = ByteBuffer.allocateDirect(2 * script.replyBytesMax());
        this.depth = depth;
        this.counters = counters;
        this.countsReplies = script.countsReplies();
        int ring = Integer.highestOneBit(depth) << 1;
        this.xids = new int[ring];
        this.kinds = new int[ring];
        this.sentNanos = new long[ring];
        this.mask = ring - 1;
    }

    SocketChannel channel() {
        return channel;
    }

    void registered(SelectionKey selectionKey) {
        key = selectionKey;
    }

    /** Removes the connection from the selector after the server has closed it as requested. */
    void unregister() {
        if (key != null) {
            key.cancel();
        }
    }

    /** Switches to an open loop, in which requests are due at fixed times until the window ends. */
    synchronized void schedule(long firstNanos, long everyNanos) {
        dueNanos = firstNanos;
        periodNanos = everyNanos;
    }

    /** Stops sending new requests. */
    void stopPumping() {
        stopped = true;
    }

    synchronized boolean isIdle() {
        return sent == answered;
    }

    boolean isClosed() {
        return closed;
    }

    /** Sends requests until {@code depth} are in flight or, in an open loop, until no more are due. */
    synchronized void pump(long nowNanos) throws IOException {
        if (stopped || sent - answered >= depth) {
            return;
        }
        while (sent - answered < depth && isDue(nowNanos)) {
            int start = out.position();
            int kind = script.next(out);
            if (kind == Script.NOTHING) {
                break;
            }
            int xid = kind == Script.PING ? ReservedXids.PING : nextXid++;
            out.putInt(start + Frames.XID_AT, xid);
            // Latency counts from the scheduled time, so it includes any wait for the pacer or for a free slot.
            push(xid, kind, periodNanos == 0 ? nowNanos : dueNanos);
            dueNanos += periodNanos;
        }
        if (out.position() > 0) {
            flush();
        }
    }

    private boolean isDue(long nowNanos) {
        return periodNanos == 0 || (nowNanos - dueNanos >= 0 && !counters.isAfterWindow(dueNanos));
    }

    private void push(int xid, int kind, long nowNanos) {
        int slot = (int) sent & mask;
        xids[slot] = xid;
        kinds[slot] = kind;
        sentNanos[slot] = nowNanos;
        sent++;
    }

    /** Sends the request to close the session. No other request may be in flight. */
    void finish(long nowNanos) throws IOException {
        stopped = true;
        closing = true;
        int start = out.position();
        out.put(Frames.closeSession());
        out.putInt(start + Frames.XID_AT, nextXid);
        push(nextXid++, Script.WRITE, nowNanos);
        flush();
    }

    /** Writes the pending bytes. After a partial write, the selector reports when the socket is writable again. */
    synchronized void flush() throws IOException {
        out.flip();
        channel.write(out);
        boolean more = out.hasRemaining();
        out.compact();
        SelectionKey selectionKey = key;
        if (selectionKey != null) {
            int wanted = more ? SelectionKey.OP_READ | SelectionKey.OP_WRITE : SelectionKey.OP_READ;
            if (selectionKey.interestOps() != wanted) {
                selectionKey.interestOps(wanted);
            }
        }
    }

    /** Reads once and handles each complete frame. */
    synchronized void read() throws IOException {
        int got = channel.read(in);
        if (got < 0) {
            if (closed) {
                return;
            }
            throw new EOFException("the server closed a connection with " + (sent - answered) + " requests in flight");
        }
        long nowNanos = System.nanoTime();
        boolean measured = counters.inWindow(nowNanos);
        int at = 0;
        int limit = in.position();
        while (limit - at >= FrameLimits.LENGTH_BYTES) {
            int length = in.getInt(at);
            if (length < Frames.REPLY_BYTES_MIN - FrameLimits.LENGTH_BYTES || length > in.capacity() / 2) {
                throw new LoadFailedException("invalid reply length of " + length + " bytes");
            }
            int end = at + FrameLimits.LENGTH_BYTES + length;
            if (end > limit) {
                break;
            }
            frame(at, end, nowNanos, measured);
            at = end;
        }
        // While a large reply is still arriving, compacting would copy it again after each read.
        if (at > 0) {
            in.position(at).limit(limit);
            in.compact();
        }
    }

    private void frame(int at, int end, long nowNanos, boolean measured) {
        int xid = in.getInt(at + Frames.XID_AT);
        if (xid == ReservedXids.NOTIFICATION) {
            script.onEvent(counters, nowNanos);
            return;
        }
        if (isIdle()) {
            throw new LoadFailedException("reply with xid " + xid + " matches no request");
        }
        int slot = (int) answered & mask;
        if (xid != xids[slot]) {
            throw new LoadFailedException("reply has xid " + xid + ", expected " + xids[slot]);
        }
        int err = in.getInt(at + Frames.REPLY_BYTES_MIN - 4);
        if (err != 0) {
            throw new LoadFailedException("request failed: " + RawConnection.describe(err));
        }
        answered++;
        if (closing) {
            closed = true;
            return;
        }
        script.onReply(in, at + Frames.REPLY_BYTES_MIN, end);
        if (!countsReplies) {
            return;
        }
        // An open loop times every request that was due in the window, or a stall at its end would go unnoticed.
        if (periodNanos == 0 ? measured : !counters.isBeforeWindow(sentNanos[slot])) {
            counters.latency(kinds[slot], nowNanos - sentNanos[slot]);
        }
        if (measured) {
            counters.operation();
        } else {
            counters.operationOutsideWindow();
        }
    }
}
