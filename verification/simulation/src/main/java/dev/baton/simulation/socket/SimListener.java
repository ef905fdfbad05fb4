package dev.baton.simulation.socket;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AbstractServerChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** A listening socket on the simulated network. */
final class SimListener extends AbstractServerChannel {
    private final SimSockets sockets;
    private final Queue<SimSocket> waiting = new ArrayDeque<>();
    private final ChannelConfig config = new DefaultChannelConfig(this) {
        /** Accepts, and ignores, the options of real sockets too. */
        @Override
        public <T> boolean setOption(ChannelOption<T> option, T value) {
            super.setOption(option, value);
            return true;
        }

        @Override
        public ByteBufAllocator getAllocator() {
            return HeapAllocator.INSTANCE;
        }
    };
    private @Nullable InetSocketAddress bound;
    private boolean open = true;
    private boolean reads;

    SimListener(SimSockets sockets) {
        this.sockets = sockets;
    }

    /** Queues a connection until the server reads from this socket. */
    void accept(SimSocket socket) {
        waiting.add(socket);
        acceptNext();
    }

    private void acceptNext() {
        if (reads && !waiting.isEmpty()) {
            reads = false;
            pipeline().fireChannelRead(waiting.remove());
            pipeline().fireChannelReadComplete();
        }
    }

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return open;
    }

    @Override
    public boolean isActive() {
        return open && bound != null;
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return loop instanceof SimEventLoop;
    }

    @Override
    protected @Nullable SocketAddress localAddress0() {
        return bound;
    }

    @Override
    protected void doBind(SocketAddress address) {
        InetSocketAddress wanted = (InetSocketAddress) address;
        bound = wanted;
        sockets.listen(wanted.getPort(), this);
    }

    @Override
    protected void doClose() {
        open = false;
        if (bound != null) {
            sockets.closeListener(bound.getPort());
        }
    }

    @Override
    protected void doBeginRead() {
        reads = true;
        if (!waiting.isEmpty()) {
            eventLoop().execute(this::acceptNext);
        }
    }
}
