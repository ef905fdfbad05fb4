package dev.baton.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.NodeData;
import dev.baton.client.error.Applied;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.stream.Freshness;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/**
 * Checks the near cache against a model of a client and a server, with seeded random choices. Changes can happen at any
 * time, replies and events arrive in the server's order, connections can break at any step, and sessions can expire.
 *
 * <p>A result must never show an older state of a znode than an earlier result did. While no request is in flight, a
 * hit must match the tree. At the end, the cache must equal the tree.
 */
class NearCacheSimTest {
    private static final int SEEDS =
            Integer.getInteger("baton.near.seeds", Boolean.getBoolean("baton.extended") ? 200 : 50);
    private static final String ROOT = "/r";
    private static final List<String> PATHS = List.of("/r", "/r/a", "/r/b", "/r/a/c", "/r-not");
    private static final long ABSENT = -1;

    @Test
    void resultsNeverGoBackAndAtRestTheCacheIsTheTree() {
        long base = Long.getLong("baton.seed", 1);
        Totals totals = new Totals();
        for (int i = 0; i < SEEDS; i++) {
            try {
                new World(base + i, totals).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + (base + i) + ": " + e.getMessage(), e);
            }
        }
        // Make sure that the random runs have actually exercised the difficult cases.
        assertThat(totals.hits).isGreaterThan(10 * SEEDS);
        assertThat(totals.requests).isGreaterThan(10 * SEEDS);
        assertThat(totals.breaks).isGreaterThan(SEEDS);
        assertThat(totals.losses).isGreaterThan(SEEDS / 2);
    }

    private static final class Totals {
        int hits;
        int requests;
        int breaks;
        int losses;
    }

    private record Node(long czxid, long mzxid, int version) {
        Stat stat() {
            return new Stat(czxid, mzxid, 0, 0, version, 0, 0, 0, 0, 0, czxid);
        }

        byte[] data() {
            return String.valueOf(mzxid).getBytes(StandardCharsets.US_ASCII);
        }
    }

    /** A client request: how the server executes it, and how it fails if there is no reply. */
    private record Request(Supplier<Runnable> serve, Runnable expire) {}

    private static final class World implements NearCache.Source {
        final Random random;
        final Totals totals;
        final TreeMap<String, Node> tree = new TreeMap<>();
        /** The successive states of each path: an mzxid, or a special value for an absent znode. */
        final Map<String, List<Long>> history = new HashMap<>();
        /** The index in the history of the newest state that a read has returned. */
        final Map<String, Integer> shown = new HashMap<>();

        final Deque<Request> toServer = new ArrayDeque<>();
        /** Requests that the server has executed and whose replies are in flight. */
        final Deque<Request> inFlight = new ArrayDeque<>();

        final Deque<Runnable> toClient = new ArrayDeque<>();
        final List<ConnectionStateListener> listeners = new ArrayList<>();
        final List<Watcher> watchers = new ArrayList<>();
        ConnectionState state = ConnectionState.CONNECTING;
        long session;
        long zxid = 1;
        int open;
        NearCache cache;

        World(long seed, Totals totals) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            this.totals = totals;
            PATHS.forEach(path -> history.put(path, new ArrayList<>(List.of(ABSENT))));
        }

        void run() {
            if (random.nextBoolean()) {
                connect(true);
            }
            cache = NearCache.on(this, ROOT, 1 << 20).start();
            int steps = 200 + random.nextInt(400);
            for (int i = 0; i < steps; i++) {
                switch (random.nextInt(14)) {
                    case 0 -> mutate();
                    case 1, 2, 3, 4, 5 -> read(randomPath());
                    case 6, 7, 8 -> serve();
                    case 9, 10, 11, 12 -> deliver();
                    default -> disturb();
                }
            }
            settle();
        }

        void disturb() {
            if (random.nextInt(state.isConnected() ? 5 : 2) > 0) {
                return;
            }
            if (state.isConnected()) {
                breakConnection();
            } else {
                connect(state == ConnectionState.CONNECTING);
            }
        }

        void settle() {
            if (!state.isConnected()) {
                connect(state == ConnectionState.CONNECTING);
            }
            drain();
            assertThat(open).as("reads without a result").isZero();
            assertThat(cache.freshness().level()).isEqualTo(Freshness.Level.LIVE);
            for (String path : PATHS.subList(0, PATHS.size() - 1)) {
                read(path);
                drain();
                int before = totals.requests;
                Optional<CachedNode> known = cache.getAsync(path).join();
                assertThat(totals.requests).as("a second read is a hit").isEqualTo(before);
                assertThat(stateOf(known)).as(path).isEqualTo(now(path));
                assertThat(stateOf(cache.getStale(path))).as(path).isEqualTo(now(path));
            }
        }

        void drain() {
            while (!toServer.isEmpty() || !toClient.isEmpty()) {
                serve();
                deliver();
            }
        }

        // ---- the reader ----

        void read(String path) {
            if (!path.startsWith(ROOT + "/") && !path.equals(ROOT)) {
                return;
            }
            int floor = shown.getOrDefault(path, 0);
            int before = totals.requests;
            boolean quiet = toClient.isEmpty() && inFlight.isEmpty() && state.isConnected();
            CompletableFuture<Optional<CachedNode>> result = cache.getAsync(path);
            boolean hit = totals.requests == before;
            open++;
            if (hit) {
                totals.hits++;
                assertThat(result).isDone();
                if (quiet) {
                    assertThat(stateOf(result.join()))
                            .as("a hit with nothing under way: " + path)
                            .isEqualTo(now(path));
                }
            }
            result.whenComplete((node, error) -> {
                open--;
                if (error == null) {
                    check(path, floor, node);
                } else {
                    assertThat(error).isInstanceOf(BatonException.class);
                }
            });
        }

        /**
         * Checks that the result is a state of the tree, and no older than the result of any read that completed before
         * this one began.
         */
        void check(String path, int floor, Optional<CachedNode> node) {
            List<Long> states = history.get(path);
            long found = stateOf(node);
            int index = floor;
            while (index < states.size() && states.get(index) != found) {
                index++;
            }
            assertThat(index)
                    .as(path + " went back to " + found + "; states " + states + " from " + floor)
                    .isLessThan(states.size());
            node.ifPresent(each -> assertThat(new String(each.data(), StandardCharsets.US_ASCII))
                    .isEqualTo(String.valueOf(each.stat().mzxid())));
            shown.merge(path, index, Math::max);
        }

        static long stateOf(Optional<CachedNode> node) {
            return node.map(each -> each.stat().mzxid()).orElse(ABSENT);
        }

        long now(String path) {
            Node node = tree.get(path);
            return node == null ? ABSENT : node.mzxid();
        }

        String randomPath() {
            return PATHS.get(random.nextInt(PATHS.size()));
        }

        // ---- the server ----

        void mutate() {
            String path = randomPath();
            Node node = tree.get(path);
            zxid++;
            WatchEventType type;
            if (node == null) {
                tree.put(path, new Node(zxid, zxid, 0));
                type = WatchEventType.NODE_CREATED;
            } else if (random.nextInt(3) == 0) {
                tree.remove(path);
                type = WatchEventType.NODE_DELETED;
            } else {
                tree.put(path, new Node(node.czxid(), zxid, node.version() + 1));
                type = WatchEventType.NODE_DATA_CHANGED;
            }
            history.get(path).add(now(path));
            boolean below = path.equals(ROOT) || path.startsWith(ROOT + "/");
            if (state.isConnected() && below && !watchers.isEmpty()) {
                List<Watcher> told = List.copyOf(watchers);
                WatchedEvent event = new WatchedEvent(type, path, zxid);
                toClient.add(() -> told.forEach(watcher -> watcher.onEvent(event)));
            }
        }

        void serve() {
            if (!state.isConnected() || toServer.isEmpty()) {
                return;
            }
            Request request = toServer.poll();
            Runnable answer = request.serve().get();
            inFlight.add(request);
            toClient.add(() -> {
                inFlight.remove();
                answer.run();
            });
        }

        void deliver() {
            Runnable next = toClient.poll();
            if (next != null) {
                next.run();
            }
        }

        // ---- the client ----

        /**
         * Breaks the connection. Replies and events in flight are lost. The client retries unanswered reads in order.
         */
        void breakConnection() {
            totals.breaks++;
            toClient.clear();
            List<Request> again = new ArrayList<>(inFlight);
            inFlight.clear();
            for (int i = again.size() - 1; i >= 0; i--) {
                toServer.addFirst(again.get(i));
            }
            change(ConnectionState.SUSPENDED, ConnectionStateReason.CONNECTION_BROKEN, session);
            if (random.nextInt(3) == 0) {
                totals.losses++;
                watchers.clear();
                long lost = session;
                session = 0;
                change(ConnectionState.LOST, ConnectionStateReason.EXPIRED_LOCALLY, lost);
                List<Request> expired = new ArrayList<>(toServer);
                toServer.clear();
                expired.forEach(request -> request.expire().run());
                change(ConnectionState.CONNECTING, ConnectionStateReason.NEW_SESSION_SOUGHT, 0);
            }
        }

        void connect(boolean anew) {
            long before = session;
            session = anew ? zxid << 8 | 1 : session;
            change(
                    ConnectionState.CONNECTED,
                    anew ? ConnectionStateReason.SESSION_OPENED : ConnectionStateReason.SESSION_RESUMED,
                    before);
        }

        void change(ConnectionState next, ConnectionStateReason reason, long oldSession) {
            ConnectionStateChange change = new ConnectionStateChange(state, next, reason, "", oldSession, session);
            state = next;
            List.copyOf(listeners).forEach(listener -> listener.onStateChange(change));
        }

        <T> CompletableFuture<T> ask(Supplier<Runnable> serve, CompletableFuture<T> result) {
            totals.requests++;
            ErrorContext context = new ErrorContext("sim", null, zxid);
            toServer.add(new Request(
                    serve,
                    () -> result.completeExceptionally(new SessionExpiredException(context, Applied.NO, "lost"))));
            return result;
        }

        @Override
        public CompletableFuture<NodeData> getDataAsync(String path) {
            CompletableFuture<NodeData> result = new CompletableFuture<>();
            return ask(
                    () -> {
                        Node node = tree.get(path);
                        return () -> {
                            if (node == null) {
                                result.completeExceptionally(noNode(path));
                            } else {
                                result.complete(new NodeData(node.data(), node.stat()));
                            }
                        };
                    },
                    result);
        }

        private NoNodeException noNode(String path) {
            return (NoNodeException)
                    ServerErrorException.of(ErrorCode.NO_NODE, new ErrorContext("getData", path, zxid));
        }

        @Override
        public ListenerRegistration addAuthListener(Runnable listener) {
            return () -> {};
        }

        @Override
        public CompletableFuture<ListenerRegistration> watchBelowAsync(String path, Watcher watcher) {
            CompletableFuture<ListenerRegistration> result = new CompletableFuture<>();
            return ask(
                    () -> {
                        watchers.add(watcher);
                        return () -> result.complete(() -> watchers.remove(watcher));
                    },
                    result);
        }

        @Override
        public ListenerRegistration addStateListener(ConnectionStateListener listener) {
            listeners.add(listener);
            return () -> listeners.remove(listener);
        }

        @Override
        public boolean isConnected() {
            return state.isConnected();
        }

        @Override
        public long lastZxid() {
            return zxid;
        }

        @Override
        public <T> CompletableFuture<T> forUser(CompletableFuture<T> result) {
            return result;
        }

        @Override
        public <T> T await(String path, CompletableFuture<T> future) {
            return future.join();
        }

        @Override
        public void later(Runnable what) {
            toClient.add(what);
        }
    }
}
