package dev.baton.testing;

import dev.baton.server.BatonServer;
import dev.baton.server.internal.FaultHooks;
import dev.baton.server.options.ServerOptions;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.ServerChannel;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.SocketAddress;
import java.nio.channels.FileChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Injects faults into one embedded server. Network and disk faults persist across restarts until {@link #heal()} is
 * called. Thread-safe. The servers' event loops never take this object's lock.
 */
final class ServerFaults extends FaultHooks {
    private final long id;
    private final Map<Integer, ServerFaults> membersByPort;
    private final DiskFaults disk = new DiskFaults();
    private final Set<Long> notTo = ConcurrentHashMap.newKeySet();
    private final Set<Long> notFrom = ConcurrentHashMap.newKeySet();
    private final Set<FaultyLink> links = ConcurrentHashMap.newKeySet();
    private final Set<Channel> clients = ConcurrentHashMap.newKeySet();
    private final List<String> threadNames = new ArrayList<>();
    private volatile long delayNanos;
    private volatile boolean isolatedFromClients;

    /** The server's event loop, or null while the server is not running. */
    private @Nullable Executor eventLoop;

    private @Nullable CountDownLatch paused;

    /**
     * Creates the fault injector for one server.
     *
     * @param id the server's id
     * @param membersByPort the fault injectors of all members, keyed by election port and quorum port; empty for a
     *     standalone server
     */
    ServerFaults(long id, Map<Integer, ServerFaults> membersByPort) {
        this.id = id;
        this.membersByPort = membersByPort;
    }

    /** Starts the server to which the faults apply. */
    BatonServer start(ServerOptions options) {
        return install(() -> BatonServer.start(options));
    }

    /**
     * Blocks the event loop until {@link #resume()} is called or the server stops, simulating a long process pause.
     * Connections stay open, but the server does not respond. Returns once the event loop is blocked.
     *
     * @throws IllegalStateException if the server is not running
     */
    synchronized void pause() {
        if (eventLoop == null) {
            throw new IllegalStateException("cannot pause a server that is not running");
        }
        if (paused == null) {
            CountDownLatch begin = new CountDownLatch(1);
            CountDownLatch end = new CountDownLatch(1);
            paused = end;
            eventLoop.execute(() -> {
                begin.countDown();
                await(end);
            });
            await(begin);
        }
    }

    private static void await(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Resumes the server after {@link #pause()}. */
    synchronized void resume() {
        if (paused != null) {
            paused.countDown();
            paused = null;
        }
    }

    synchronized boolean isPaused() {
        return paused != null;
    }

    /**
     * Drops messages between this server and another member. New connections between them fail, too.
     *
     * @param to whether to drop messages to the member
     * @param from whether to drop messages from the member
     */
    void cut(long member, boolean to, boolean from) {
        requireSameNetty(from ? "isolateFromMembers" : "dropMessagesTo");
        if (to) {
            notTo.add(member);
        }
        if (from) {
            notFrom.add(member);
        }
    }

    /** Returns whether this server's messages currently reach another member. */
    boolean reaches(ServerFaults other) {
        return !notTo.contains(other.id) && !other.notFrom.contains(id);
    }

    /** Returns whether messages pass between this server and another member in both directions. */
    boolean isConnectedWith(ServerFaults other) {
        return reaches(other) && other.reaches(this);
    }

    /** Delays all messages between this server and the other members, in both directions. */
    void delay(Duration delay) {
        requireSameNetty("delayMessages");
        delayNanos = delay.toNanos();
    }

    long delayNanos() {
        return delayNanos;
    }

    /** Closes all client connections, and closes new ones immediately. A paused server closes them when it resumes. */
    synchronized void isolateFromClients() {
        requireSameNetty("isolateFromClients");
        isolatedFromClients = true;
        if (eventLoop != null) {
            CompletableFuture<Void> closed =
                    CompletableFuture.runAsync(() -> clients.forEach(Channel::close), eventLoop);
            if (paused == null) {
                closed.join();
            }
        }
    }

    /**
     * The published kit contains the server with a relocated Netty. If {@code baton-server} precedes it on the class path,
     * {@link #onChannel} overrides nothing, and network faults would have no effect.
     */
    private static void requireSameNetty(String fault) {
        try {
            FaultHooks.class.getMethod("onChannel", Channel.class);
        } catch (NoSuchMethodException e) {
            throw new FaultNotSupportedException(
                    fault,
                    "baton-server ahead of baton-testing on the class path",
                    "List baton-testing first among the dependencies, or remove baton-server, which it contains.");
        }
    }

    DiskFaults disk() {
        return disk;
    }

    /** Clears all faults, including {@link #pause()}. */
    void heal() {
        resume();
        disk.heal();
        notTo.clear();
        notFrom.clear();
        delayNanos = 0;
        isolatedFromClients = false;
        links.forEach(FaultyLink::closeIfHealed);
    }

    /**
     * Returns the name of the server's main thread for each time it was started. In a log shared by several members,
     * the name shows which of them wrote a line.
     */
    synchronized List<String> threadNames() {
        return List.copyOf(threadNames);
    }

    @Override
    public FileChannel onFile(FileChannel file) {
        return new FaultyFile(file, disk);
    }

    @Override
    public void onChannel(Channel channel) {
        channel.pipeline().addLast(channel instanceof ServerChannel ? new Accepting() : new Connecting());
    }

    @Override
    public synchronized void onStart(Executor started) {
        eventLoop = started;
        threadNames.add(
                CompletableFuture.supplyAsync(() -> Thread.currentThread().getName(), started)
                        .join());
        disk.serverRuns(true);
    }

    @Override
    public synchronized void onEnd() {
        resume();
        disk.serverRuns(false);
        eventLoop = null;
    }

    private @Nullable ServerFaults memberAt(SocketAddress address) {
        return membersByPort.get(((InetSocketAddress) address).getPort());
    }

    /** Tracks accepted client connections, or closes them while the server is isolated. */
    private final class Accepting extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            Channel accepted = (Channel) message;
            if (memberAt(ctx.channel().localAddress()) == null) {
                if (isolatedFromClients) {
                    // Use closeForcibly(), because close() needs an event loop and the channel has none yet.
                    accepted.unsafe().closeForcibly();
                    return;
                }
                clients.add(accepted);
                accepted.closeFuture().addListener(closed -> clients.remove(accepted));
            }
            ctx.fireChannelRead(accepted);
        }
    }

    /** Identifies the target of an outgoing connection by its port, and adds a {@link FaultyLink} to the connection. */
    private final class Connecting extends ChannelOutboundHandlerAdapter {
        @Override
        public void connect(ChannelHandlerContext ctx, SocketAddress remote, SocketAddress local, ChannelPromise made) {
            ServerFaults called = memberAt(remote);
            if (called != null) {
                if (!isConnectedWith(called)) {
                    made.setFailure(new NoRouteToHostException("No route to host"));
                    return;
                }
                FaultyLink link = new FaultyLink(ctx.channel(), ServerFaults.this, called);
                ctx.pipeline().addAfter(ctx.name(), null, link);
                for (ServerFaults end : List.of(ServerFaults.this, called)) {
                    end.links.add(link);
                    ctx.channel().closeFuture().addListener(closed -> end.links.remove(link));
                }
            }
            ctx.connect(remote, local, made);
        }
    }
}
