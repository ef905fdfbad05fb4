package dev.baton.server.net;

import dev.baton.wire.host.LookupFailure;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves host names without blocking the event loop. A name is resolved on every use, because an orchestrator can
 * change its address.
 *
 * <p>An unresponsive resolver does not hold up connections to known hosts: after a short wait, or if no name server is
 * reachable, the caller gets the last known address. But if the resolver answers that the name does not exist, the
 * caller gets none, since the last address may now belong to another member. Concurrent requests for the same name
 * share one lookup.
 */
public final class NameLookup {
    private static final Logger LOG = LoggerFactory.getLogger(NameLookup.class);

    /**
     * How long to wait for the resolver before falling back to the last known address. A healthy resolver answers much
     * sooner, and an election must not wait for a broken one.
     */
    private static final long ANSWER_MILLIS_MAX = 250;

    /** Resolves a host name to an address. */
    public interface Resolver {
        InetAddress resolve(String host) throws UnknownHostException;
    }

    private final ServerEventLoop eventLoop;
    private final Executor blocking;
    private final Resolver resolver;
    private final Map<String, List<Caller>> lookups = new HashMap<>();
    private final Map<String, InetAddress> lastAddresses = new HashMap<>();

    /** The names whose last lookup reached no name server. */
    private final Set<String> undecided = new HashSet<>();

    /** A caller waiting for the result of a lookup. */
    private static final class Caller {
        private final int port;
        private @Nullable Consumer<@Nullable InetSocketAddress> found;

        Caller(int port, Consumer<@Nullable InetSocketAddress> found) {
            this.port = port;
            this.found = found;
        }

        boolean isWaiting() {
            return found != null;
        }

        /** Delivers the result to the caller. Only the first call has an effect. */
        void answer(@Nullable InetAddress address) {
            Consumer<@Nullable InetSocketAddress> waiting = found;
            if (waiting != null) {
                found = null;
                waiting.accept(address == null ? null : new InetSocketAddress(address, port));
            }
        }
    }

    /** @param blocking runs blocking tasks, each on its own thread; it may drop them after the server has stopped */
    public NameLookup(ServerEventLoop eventLoop, Executor blocking) {
        this(eventLoop, blocking, InetAddress::getByName);
    }

    /** @param resolver resolves host names; it is called on the {@code blocking} executor */
    public NameLookup(ServerEventLoop eventLoop, Executor blocking, Resolver resolver) {
        this.eventLoop = eventLoop;
        this.blocking = blocking;
        this.resolver = resolver;
    }

    /**
     * Looks up the address of an endpoint. Must be called on the event loop. If the endpoint contains no name, the
     * consumer runs before this method returns.
     *
     * @param found receives the address once, on the event loop, or null if the name has no address
     */
    public void find(Endpoint endpoint, Consumer<@Nullable InetSocketAddress> found) {
        if (endpoint.isEverywhere()) {
            found.accept(new InetSocketAddress(endpoint.port()));
            return;
        }
        byte[] literal = NetUtil.createByteArrayFromIpAddressString(endpoint.host());
        if (literal != null) {
            found.accept(address(endpoint, literal));
            return;
        }
        String host = endpoint.host();
        Caller caller = new Caller(endpoint.port(), found);
        List<Caller> callers = lookups.get(host);
        if (callers == null) {
            callers = new ArrayList<>();
            lookups.put(host, callers);
            blocking.execute(() -> lookUp(host));
        }
        callers.add(caller);
        eventLoop.executor().schedule(() -> answerFromMemory(host, caller), ANSWER_MILLIS_MAX, TimeUnit.MILLISECONDS);
    }

    private static InetSocketAddress address(Endpoint endpoint, byte[] literal) {
        try {
            return new InetSocketAddress(InetAddress.getByAddress(endpoint.host(), literal), endpoint.port());
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(endpoint.toString(), e);
        }
    }

    private void answerFromMemory(String host, Caller caller) {
        InetAddress last = lastAddresses.get(host);
        if (last != null && caller.isWaiting()) {
            LOG.warn("the resolver is not responding, using the last known address host={} address={}", host, last);
            caller.answer(last);
        }
    }

    /** Resolves a host name on a worker thread, since the resolver may block. */
    private void lookUp(String host) {
        try {
            InetAddress address = resolver.resolve(host);
            eventLoop.executor().execute(() -> {
                undecided.remove(host);
                lastAddresses.put(host, address);
                answerAll(host, address);
            });
        } catch (UnknownHostException e) {
            LOG.debug("cannot resolve a host name host={}", host, e);
            LookupFailure failure = LookupFailure.of(host, e, resolver::resolve);
            eventLoop
                    .executor()
                    .execute(() -> answerAll(host, isUndecided(host, failure) ? lastAddresses.get(host) : null));
        }
    }

    /**
     * Returns whether a lookup failed only because no name server answered, so the last known address may still be
     * valid.
     */
    private boolean isUndecided(String host, LookupFailure failure) {
        if (failure == LookupFailure.REPEATED) {
            return undecided.contains(host);
        }
        if (failure == LookupFailure.NO_SUCH_NAME) {
            undecided.remove(host);
            return false;
        }
        if (undecided.add(host)) {
            LOG.warn(
                    "no name server is responding, using the last known address host={} address={}",
                    host,
                    lastAddresses.get(host));
        }
        return true;
    }

    private void answerAll(String host, @Nullable InetAddress address) {
        List<Caller> callers = lookups.remove(host);
        if (callers != null) {
            callers.forEach(caller -> caller.answer(address));
        }
    }
}
