package dev.baton.server.statemachine;

import dev.baton.wire.io.WireWriter;
import org.jspecify.annotations.Nullable;

/**
 * The server's view of a client's connection: the remote client, and the bytes that the server sends to it. The network
 * layer makes it and may use a subclass that has the network channel. The server's thread owns it from
 * {@link Server#opened} to {@link Server#closed}.
 */
public class ClientChannel {
    private final long id;
    private final RemoteClient peer;
    private final WireWriter out = new WireWriter(0);

    /** The server's state of this connection; null before it is opened and after it is closed. */
    @Nullable
    ClientConnection connection;

    /** Whether this channel is in the outbox's list of dirty channels. */
    boolean dirty;

    /** @param id unique among the channels of a server, for logs */
    public ClientChannel(long id, RemoteClient peer) {
        this.id = id;
        this.peer = peer;
    }

    public final long id() {
        return id;
    }

    public final RemoteClient peer() {
        return peer;
    }

    /**
     * Returns the output: complete frames for the client, in order. After each turn, the driver takes them from every
     * dirty channel and clears the writer. {@link WireWriter#clear(int)} frees the memory of a rare huge reply.
     */
    public final WireWriter out() {
        return out;
    }

    /**
     * Returns the number of bytes that the client has not taken. They are in {@link #out()} and, in a subclass with a
     * network channel, in that channel. If the server has paused a connection and this number falls below
     * {@link ServerLimits#outboundBytesLow()}, the network layer calls {@link Server#drained}.
     */
    public long outboundBytes() {
        return out.size();
    }

    /** Returns whether the client uses TLS. */
    public boolean isEncrypted() {
        return false;
    }

    /** Returns whether the server itself uses this channel, for a command of an operator. */
    public boolean isOfOperator() {
        return false;
    }

    @Override
    public String toString() {
        return "channel " + id + " " + peer;
    }
}
