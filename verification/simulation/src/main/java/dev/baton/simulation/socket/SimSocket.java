package dev.baton.simulation.socket;

import dev.baton.simulation.net.Connection;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.net.Receiver;
import dev.baton.wire.io.WireWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DefaultSocketChannelConfig;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.SocketChannelConfig;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** One end of a connection on the simulated network, as a Netty channel. */
final class SimSocket extends AbstractChannel implements SocketChannel, Receiver {
    private static final ChannelMetadata METADATA = new ChannelMetadata(false);

    /** The local port of an outgoing connection is this number plus the host's address. */
    static final int EPHEMERAL_PORT = 40_000;

    /** One out of this many packets arrives in two parts, since TCP does not preserve write boundaries. */
    private static final int SPLIT_ONE_IN = 4;

    private final SimSockets sockets;
    private final SocketChannelConfig config = new Config(this);
    private final Queue<byte[]> received = new ArrayDeque<>();
    private @Nullable Connection connection;
    private boolean open = true;
    private boolean reads;
    private boolean inputEnded;
    private boolean outputEnded;

    /** @param accepted an accepted connection, or null for a socket that will connect */
    SimSocket(SimSockets sockets, @Nullable Connection accepted) {
        super(null);
        this.sockets = sockets;
        this.connection = accepted;
    }

    /** The socket's options. Operating system options have no effect. */
    private static final class Config extends DefaultSocketChannelConfig {
        /** A placeholder that Netty requires. It is never opened. */
        private static final Socket UNUSED = new Socket();

        Config(SocketChannel channel) {
            super(channel, UNUSED);
        }

        @Override
        public SocketChannelConfig setTcpNoDelay(boolean noDelay) {
            return this;
        }

        @Override
        public ByteBufAllocator getAllocator() {
            return HeapAllocator.INSTANCE;
        }
    }

    private final class Unsafe extends AbstractUnsafe {
        @Override
        public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
            if (!promise.setUncancellable() || !ensureOpen(promise)) {
                return;
            }
            int timeoutMillis = config().getConnectTimeoutMillis();
            if (timeoutMillis > 0) {
                Runnable giveUp = () -> {
                    promise.tryFailure(new ConnectTimeoutException("timed out: " + remote));
                    close(voidPromise());
                };
                Future<?> timeout = eventLoop().schedule(giveUp, timeoutMillis, TimeUnit.MILLISECONDS);
                promise.addListener(done -> timeout.cancel(false));
            }
            sockets.dial((InetSocketAddress) remote, SimSocket.this, made -> {
                if (made == null) {
                    promise.tryFailure(new ConnectException("refused: " + remote));
                } else if (!promise.isDone() && ensureOpen(promise)) {
                    connection = made;
                    safeSetSuccess(promise);
                    pipeline().fireChannelActive();
                } else {
                    made.close(sockets.owner());
                }
            });
        }
    }

    // ---- receiving ----

    @Override
    public void onPacket(Connection from, Object what) {
        byte[] bytes = (byte[]) what;
        sockets.owner().handle(() -> {
            int first = from.port() == Network.CLIENT_PORT ? split(bytes) : 0;
            if (first > 0) {
                received.add(Arrays.copyOf(bytes, first));
            }
            received.add(first == 0 ? bytes : Arrays.copyOfRange(bytes, first, bytes.length));
            readNext();
        });
    }

    @Override
    public void onClosed(Connection from) {
        sockets.owner().handle(() -> {
            inputEnded = true;
            readNext();
        });
    }

    @Override
    protected void doBeginRead() {
        reads = true;
        if (!received.isEmpty() || inputEnded) {
            eventLoop().execute(this::readNext);
        }
    }

    /** Passes the next bytes, or the end of the stream, to the handlers if they are reading. */
    private void readNext() {
        if (!reads || !open) {
            return;
        }
        byte[] next = received.poll();
        if (next != null) {
            reads = false;
            pipeline().fireChannelRead(Unpooled.wrappedBuffer(next));
            pipeline().fireChannelReadComplete();
        } else if (inputEnded) {
            unsafe().close(voidPromise());
        }
    }

    /** Returns where to split a packet, or 0. */
    private int split(byte[] packet) {
        return sockets.random().oneIn(SPLIT_ONE_IN) ? sockets.random().nextInt(packet.length) : 0;
    }

    // ---- sending ----

    @Override
    protected void doWrite(ChannelOutboundBuffer in) {
        WireWriter packet = new WireWriter();
        for (Object message = in.current(); message != null; message = in.current()) {
            ByteBuf bytes = (ByteBuf) message;
            byte[] copy = new byte[bytes.readableBytes()];
            bytes.readBytes(copy);
            packet.writeBytes(copy, 0, copy.length);
            in.remove();
        }
        Connection to = connection;
        if (to != null && packet.size() > 0 && sockets.owner().onSend(to.port(), packet.size())) {
            send(to, packet.toByteArray());
        }
    }

    /** Sends the bytes. Between members, the second part of a packet can arrive later. Clients need whole frames. */
    private void send(Connection to, byte[] bytes) {
        int first = to.port() == Network.CLIENT_PORT ? 0 : split(bytes);
        if (first > 0) {
            to.send(sockets.owner(), Arrays.copyOf(bytes, first));
        }
        byte[] rest = first == 0 ? bytes : Arrays.copyOfRange(bytes, first, bytes.length);
        to.sendLong(sockets.owner(), rest, sockets.owner().transmissionNanos());
    }

    @Override
    public void onCongestion(boolean congested) {
        ChannelOutboundBuffer buffer = unsafe().outboundBuffer();
        if (buffer != null) {
            sockets.owner().handle(() -> buffer.setUserDefinedWritability(1, !congested));
        }
    }

    @Override
    protected void doShutdownOutput() {
        outputEnded = true;
        if (connection != null) {
            connection.finishOutput(sockets.owner());
        }
    }

    /**
     * Closes the connection. If the operating system has unread bytes, it resets the connection, and the
     * peer can lose the last bytes.
     */
    @Override
    protected void doClose() {
        open = false;
        Connection from = connection;
        if (from == null) {
            return;
        }
        if (received.isEmpty() && !from.isUnderWayTo(sockets.owner())) {
            from.finish(sockets.owner());
        } else {
            from.close(sockets.owner());
        }
    }

    @Override
    protected void doDisconnect() {
        doClose();
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException("only listening sockets can be bound");
    }

    // ---- state ----

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new Unsafe();
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimEventLoop;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    public SocketChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open && connection != null;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return connection == null ? null : sockets.addressOf(sockets.owner().address(), EPHEMERAL_PORT);
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        if (connection == null) {
            return null;
        }
        int other = connection.other(sockets.owner()).address();
        return sockets.addressOf(other, EPHEMERAL_PORT + other);
    }

    @Override
    public @Nullable ServerSocketChannel parent() {
        return null;
    }

    @Override
    public InetSocketAddress localAddress() {
        return (InetSocketAddress) super.localAddress();
    }

    @Override
    public InetSocketAddress remoteAddress() {
        return (InetSocketAddress) super.remoteAddress();
    }

    @Override
    public boolean isInputShutdown() {
        return inputEnded || !open;
    }

    @Override
    public boolean isOutputShutdown() {
        return outputEnded || !open;
    }

    @Override
    public boolean isShutdown() {
        return isInputShutdown() && isOutputShutdown();
    }

    @Override
    public ChannelFuture shutdownOutput() {
        return shutdownOutput(newPromise());
    }

    @Override
    public ChannelFuture shutdownOutput(ChannelPromise promise) {
        ((AbstractUnsafe) unsafe()).shutdownOutput(promise);
        return promise;
    }

    @Override
    public ChannelFuture shutdownInput() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdownInput(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdown() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ChannelFuture shutdown(ChannelPromise promise) {
        throw new UnsupportedOperationException();
    }
}
