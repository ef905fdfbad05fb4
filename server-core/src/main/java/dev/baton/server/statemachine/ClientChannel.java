package dev.baton.server.statemachine;

import dev.baton.server.auth.RemoteClient;
import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * The server's view of a client connection: the remote client and the bytes to send to it. The network layer creates
 * it, and may use a subclass that wraps the network channel. The server thread owns it from {@link Server#opened} to
 * {@link Server#closed}.
 */
public class ClientChannel {
    private final long id;
    private final RemoteClient peer;
    private final WireWriter out = new WireWriter(0);

    /** The server's state for this connection; null before it is opened and after it is closed. */
    @Nullable
    ClientConnection connection;

    /** Whether this channel is already in the server's list of channels that have output to send. */
    boolean dirty;

    /** Whether this channel is already in the server's list of channels to resume reading from. */
    boolean resuming;

    /**
     * The number of unsent bytes in this channel when {@link ReplyMemory} last checked, or 0 if there were too few to
     * count against its limits.
     */
    long countedBytes;

    /**
     * The part of {@link #countedBytes} that belongs to a large reply. Large replies count against a separate memory
     * pool.
     */
    long largeBytes;

    /** The last time at which {@link ReplyMemory} saw that the client was reading its replies. */
    long progressNanos;

    /** The value of {@link #partlySentBytes} when {@link ReplyMemory} last checked. */
    long partlySentBytesSeen;

    /** @param id an ID for logging, unique among the server's channels */
    public ClientChannel(long id, RemoteClient peer) {
        this.id = id;
        this.peer = peer;
    }

    public final RemoteClient peer() {
        return peer;
    }

    /**
     * Returns the output buffer, which holds complete frames for the client, in order. After each turn of the event
     * loop, the network layer sends them and clears the buffer. {@link WireWriter#clear(int)} frees the memory of a
     * rare huge reply.
     */
    public final WireWriter out() {
        return out;
    }

    /** Returns whether the network layer must hold back further requests until the server resumes this channel. */
    public final boolean isQueueFull() {
        return connection != null && (connection.pauseReasons & ClientConnection.PAUSED_IN_FLIGHT) != 0;
    }

    /** Returns whether the requests of all clients fill their memory, so that the network layer must not read ahead. */
    public final boolean isBacklogFull() {
        return connection != null && connection.backlog.isFull();
    }

    /** Counts the input that the network layer is holding for this channel toward {@link #isBacklogFull}. */
    public final void setBufferedBytes(int bytes) {
        if (connection != null) {
            connection.setBufferedBytes(bytes);
        }
    }

    /**
     * Returns the number of bytes not yet sent to the client: those in {@link #out()} and, in a subclass, those
     * buffered in the network channel. The network layer calls {@link Server#drained} when this falls below
     * {@link ServerLimits#outboundBytesLow()} on a paused connection.
     */
    public long outboundBytes() {
        return out.size();
    }

    /**
     * Returns the part of {@link #outboundBytes()} that has been sent, but stays in memory until the rest of its buffer
     * has been sent too.
     */
    protected long partlySentBytes() {
        return 0;
    }

    /**
     * Called after a complete frame has been written to {@link #out()}. A subclass can then move a large output to
     * another buffer, so that it is not copied when the writer grows for the next frame. It must not send anything
     * before the current turn of the event loop ends.
     */
    protected void frameAdded() {}

    /**
     * Appends part of a frame after all other output. A subclass may keep the array instead of copying it, but must not
     * modify it, because other channels may share it.
     */
    protected void append(byte[] piece) {
        out.writeBytes(piece, 0, piece.length);
    }

    /** Discards all unsent bytes. The server closes the connection immediately afterwards. */
    protected void discard() {
        out.clear(0);
    }

    /** Returns whether the client uses TLS. */
    public boolean isEncrypted() {
        return false;
    }

    @Override
    public String toString() {
        return "channel " + id + " " + peer;
    }
}
