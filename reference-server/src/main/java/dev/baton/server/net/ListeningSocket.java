package dev.baton.server.net;

import com.google.errorprone.annotations.CheckReturnValue;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A listening socket whose address can change while the server runs. Accepted connections stay open when the socket
 * moves. Confined to the event loop unless noted otherwise.
 *
 * <p>The socket does one step at a time: it releases an address, looks up a name, or binds an address. After each step
 * it compares its address with the latest requested one, so it skips addresses that have been superseded.
 */
public final class ListeningSocket {
    private static final Logger LOG = LoggerFactory.getLogger(ListeningSocket.class);
    private static final InetSocketAddress NOWHERE = InetSocketAddress.createUnresolved("0.0.0.0", 0);
    private static final long RETRY_MILLIS = 1_000;

    private final ServerEventLoop eventLoop;
    private final String name;
    private final ServerBootstrap bootstrap;
    private final long retryMillis;
    private volatile InetSocketAddress address = NOWHERE;

    /** The address that the socket should move to, or null if no move was ever requested. */
    private @Nullable Endpoint wanted;

    /** The current address with the actual port, or null while the socket is not listening. */
    private @Nullable Endpoint current;

    private @Nullable Channel channel;
    private @Nullable NameLookup names;
    private @Nullable Future<?> retry;

    /** Whether {@link #bind} has succeeded. The socket does not move until then. */
    private boolean started;

    private boolean busy;
    private boolean warned;
    private volatile boolean closed;

    /**
     * @param name what the socket is used for, as shown in the log
     * @param bootstrap configures accepted connections
     */
    public ListeningSocket(ServerEventLoop eventLoop, String name, ServerBootstrap bootstrap) {
        this(eventLoop, name, bootstrap, RETRY_MILLIS);
    }

    ListeningSocket(ServerEventLoop eventLoop, String name, ServerBootstrap bootstrap, long retryMillis) {
        this.eventLoop = eventLoop;
        this.name = name;
        this.bootstrap = bootstrap.handler(new AcceptFailureHandler(name));
        this.retryMillis = retryMillis;
    }

    /**
     * Binds the address. Called on the thread that starts the server, since resolving the name can block. If
     * {@link #move} was called before, the socket moves as soon as it listens.
     *
     * @return a future that completes with the actual address once the socket is listening, or fails with an
     *     {@link IOException}, which is a {@link BindException} unless the name cannot be resolved
     */
    @CheckReturnValue
    public CompletableFuture<InetSocketAddress> bind(Endpoint where) {
        InetSocketAddress found;
        try {
            found = where.lookUp();
        } catch (IOException e) {
            return CompletableFuture.failedFuture(new IOException(cannotListen(where, e), e));
        }
        CompletableFuture<InetSocketAddress> outcome = new CompletableFuture<>();
        eventLoop
                .executor()
                .execute(() -> bootstrap.bind(found).addListener((ChannelFuture made) -> {
                    if (made.isSuccess()) {
                        started = true;
                        outcome.complete(listening(where, made.channel()));
                        if (closed) { // by a reconfiguration that the server applied while it started
                            close();
                        }
                        pursue();
                    } else {
                        // Netty's native transport does not use the JDK's type for this error.
                        outcome.completeExceptionally(
                                new BindException(cannotListen(where, made.cause())).initCause(made.cause()));
                    }
                }));
        return outcome;
    }

    private static String cannotListen(Endpoint where, Throwable cause) {
        return "Cannot listen on " + where + ": " + cause;
    }

    private InetSocketAddress listening(Endpoint where, Channel bound) {
        channel = bound;
        address = (InetSocketAddress) bound.localAddress();
        current = new Endpoint(where.host(), address.getPort());
        return address;
    }

    /**
     * Starts accepting connections. This is needed only if the bootstrap turns {@link ChannelOption#AUTO_READ} off, in
     * which case new connections wait in the operating system's backlog until then.
     */
    public void accept() {
        bootstrap.option(ChannelOption.AUTO_READ, true);
        Channel bound = channel;
        if (bound != null) {
            bound.config().setAutoRead(true);
        }
    }

    /** Unbinds the socket. The future completes once it is no longer listening. */
    @CheckReturnValue
    public CompletableFuture<Void> unbind() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        eventLoop.executor().execute(() -> {
            started = false;
            Channel old = takeChannel();
            if (old == null) {
                done.complete(null);
            } else {
                old.close().addListener(ended -> done.complete(null));
            }
        });
        return done;
    }

    private @Nullable Channel takeChannel() {
        Channel old = channel;
        channel = null;
        current = null;
        return old;
    }

    /** Returns the current address, or the last one if the socket is not listening. Thread-safe. */
    public InetSocketAddress address() {
        return address;
    }

    /** Returns the port of {@link #address()}, or -1 if the socket has never been bound or is closed. Thread-safe. */
    public int port() {
        return closed || address.equals(NOWHERE) ? -1 : address.getPort();
    }

    /**
     * Moves the socket to another address. If it cannot bind the address, it retries every second and resolves the name
     * each time. Meanwhile it accepts no connections.
     */
    public void move(Endpoint where, NameLookup lookup) {
        if (closed || where.equals(wanted)) {
            return;
        }
        wanted = where;
        names = lookup;
        warned = false;
        if (retry != null) {
            retry.cancel(false);
            retry = null;
            busy = false;
        }
        pursue();
    }

    /** Like {@link #move}, for a socket that has not been bound by {@link #bind}. */
    public void listenAt(Endpoint where, NameLookup lookup) {
        started = true;
        move(where, lookup);
    }

    /** Takes the next step toward the requested address, unless one is in progress. */
    private void pursue() {
        Endpoint where = wanted;
        NameLookup lookup = names;
        if (closed || busy || !started || where == null || lookup == null || where.equals(current)) {
            return;
        }
        busy = true;
        Channel old = takeChannel();
        if (old == null) {
            lookup.find(where, found -> listen(where, found));
        } else {
            old.close().addListener(done -> next());
        }
    }

    private void next() {
        busy = false;
        pursue();
    }

    private void listen(Endpoint where, @Nullable InetSocketAddress found) {
        if (closed || !where.equals(wanted)) {
            next();
        } else if (found == null) {
            tryLater(where, "the host name cannot be resolved");
        } else {
            bootstrap.bind(found).addListener((ChannelFuture made) -> {
                if (!made.isSuccess()) {
                    tryLater(where, String.valueOf(made.cause()));
                } else if (closed) {
                    made.channel().close();
                } else {
                    LOG.info("listening at a new address port={} address={}", name, listening(where, made.channel()));
                    next();
                }
            });
        }
    }

    private void tryLater(Endpoint where, String why) {
        if (closed || !where.equals(wanted)) {
            next();
            return;
        }
        if (!warned) {
            warned = true;
            LOG.warn("cannot listen at the new address, will retry port={} address={} cause={}", name, where, why);
        }
        retry = eventLoop
                .executor()
                .schedule(
                        () -> {
                            retry = null;
                            next();
                        },
                        retryMillis,
                        TimeUnit.MILLISECONDS);
    }

    /** Stops accepting connections. */
    public void close() {
        closed = true;
        Channel old = takeChannel();
        if (old != null) {
            old.close();
        }
    }
}
