package dev.baton.server.net.peer;

import dev.baton.server.net.Endpoint;
import dev.baton.server.net.ListeningSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The listening sockets of one port: one for each address of this member. */
final class PortSockets {
    private final PeerNetwork network;
    private final Supplier<ListeningSocket> factory;

    /**
     * The sockets by endpoint. Set first by the thread that starts the server and later by the event loop. The map is
     * replaced, never modified.
     */
    private volatile Map<Endpoint, ListeningSocket> sockets = Map.of();

    private boolean accepting;

    PortSockets(PeerNetwork network, Supplier<ListeningSocket> factory) {
        this.network = network;
        this.factory = factory;
    }

    /**
     * Binds the endpoints, on the thread that starts the server. The future fails only if all of them fail. Otherwise
     * each failed socket logs a warning and retries every second.
     */
    CompletableFuture<Void> bind(List<Endpoint> endpoints) {
        Map<Endpoint, ListeningSocket> created = new LinkedHashMap<>();
        endpoints.forEach(where -> created.put(where, factory.get()));
        sockets = created;
        List<CompletableFuture<?>> results = new ArrayList<>();
        created.forEach((where, socket) -> results.add(socket.bind(where)));
        return CompletableFuture.allOf(results.toArray(CompletableFuture<?>[]::new))
                .exceptionallyCompose(cause -> {
                    if (results.stream().allMatch(CompletableFuture::isCompletedExceptionally)) {
                        return CompletableFuture.failedFuture(cause);
                    }
                    return CompletableFuture.runAsync(() -> listenAt(endpoints), network.eventLoop.executor());
                });
    }

    /** Releases all addresses after {@link #bind}. */
    CompletableFuture<Void> unbind() {
        return CompletableFuture.allOf(
                sockets.values().stream().map(ListeningSocket::unbind).toArray(CompletableFuture<?>[]::new));
    }

    /** Starts accepting connections, including on addresses that are added later. */
    void accept() {
        accepting = true;
        sockets.values().forEach(ListeningSocket::accept);
    }

    /** Changes the endpoints on which this port listens. Sockets whose endpoint is unchanged keep listening. */
    void listenAt(List<Endpoint> endpoints) {
        if (network.isClosed()) {
            return;
        }
        Map<Endpoint, ListeningSocket> before = new LinkedHashMap<>(sockets);
        Map<Endpoint, ListeningSocket> after = new LinkedHashMap<>(sockets);
        after.keySet().retainAll(endpoints);
        before.keySet().removeAll(endpoints);
        // Move obsolete sockets to the new endpoints instead of opening new ones. A moving socket releases its old
        // address first, which could otherwise conflict with a new address on the same port.
        Queue<ListeningSocket> unused = new ArrayDeque<>(before.values());
        endpoints.forEach(
                where -> after.computeIfAbsent(where, key -> unused.isEmpty() ? factory.get() : unused.remove()));
        unused.forEach(ListeningSocket::close);
        sockets = after;
        if (accepting) {
            accept();
        }
        after.forEach((where, socket) -> socket.listenAt(where, network.names()));
    }

    void close() {
        sockets.values().forEach(ListeningSocket::close);
    }
}
