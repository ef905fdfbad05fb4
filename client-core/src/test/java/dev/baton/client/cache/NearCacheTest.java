package dev.baton.client.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.NodeData;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.stream.Freshness.Level;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks what the simulation of the near cache does not cover: its maximum size and its statistics. */
class NearCacheTest {
    private static final int NODE_BYTES = 1_000;

    private final Served source = new Served();

    /** A source in which each znode exists. The test decides when the watch is added. */
    private static final class Served implements NearCache.Source {
        final List<CompletableFuture<ListenerRegistration>> watches = new ArrayList<>();
        final List<ConnectionStateListener> listeners = new ArrayList<>();
        final List<Runnable> later = new ArrayList<>();
        boolean connected = true;
        Watcher watcher = event -> {};
        Runnable afterReply = () -> {};

        @Override
        public CompletableFuture<NodeData> getDataAsync(String path) {
            afterReply.run();
            return CompletableFuture.completedFuture(new NodeData(new byte[NODE_BYTES], stat()));
        }

        @Override
        public ListenerRegistration addAuthListener(Runnable listener) {
            return () -> {};
        }

        @Override
        public CompletableFuture<ListenerRegistration> watchBelowAsync(String path, Watcher watcher) {
            this.watcher = watcher;
            watches.add(new CompletableFuture<>());
            return watches.get(watches.size() - 1);
        }

        @Override
        public ListenerRegistration addStateListener(ConnectionStateListener listener) {
            listeners.add(listener);
            return () -> listeners.remove(listener);
        }

        @Override
        public boolean isConnected() {
            return connected;
        }

        @Override
        public long lastZxid() {
            return 9;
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
            later.add(what);
        }

        void tell(ConnectionState from, ConnectionState to, ConnectionStateReason reason, long session) {
            connected = to.isConnected();
            List.copyOf(listeners)
                    .forEach(listener ->
                            listener.onStateChange(new ConnectionStateChange(from, to, reason, "", 1, session)));
        }

        private static Stat stat() {
            return new Stat(1, 1, 0, 0, 0, 0, 0, 0, NODE_BYTES, 0, 1);
        }
    }

    @Test
    void keepsNoMoreBytesThanItMay() throws InterruptedException {
        try (NearCache cache = NearCache.on(source, "/", 20 * NODE_BYTES).start()) {
            source.watches.get(0).complete(() -> {});
            for (int i = 0; i < 200; i++) {
                assertThat(cache.get("/n" + i)).isPresent();
            }
            assertThat(cache.size()).isBetween(1L, 20L);
        }
    }

    @Test
    void saysHowFarItCanBeTrusted() {
        NearCache cache = NearCache.on(source, "/", 1 << 20).start();
        assertThat(cache.freshness().level()).isEqualTo(Level.RESYNCING);
        source.watches.get(0).complete(() -> {});
        assertThat(cache.freshness().level()).isEqualTo(Level.LIVE);
        assertThat(cache.freshness().zxid()).isEqualTo(9);

        source.tell(ConnectionState.CONNECTED, ConnectionState.SUSPENDED, ConnectionStateReason.CONNECTION_BROKEN, 1);
        assertThat(cache.freshness().level()).isEqualTo(Level.STALE);
        source.tell(ConnectionState.SUSPENDED, ConnectionState.CONNECTED, ConnectionStateReason.SESSION_RESUMED, 1);
        assertThat(cache.freshness().level()).as("the watch continues").isEqualTo(Level.LIVE);

        source.tell(ConnectionState.CONNECTED, ConnectionState.LOST, ConnectionStateReason.EXPIRED_BY_SERVER, 0);
        assertThat(cache.freshness().level()).isEqualTo(Level.STALE);
        source.tell(ConnectionState.CONNECTING, ConnectionState.CONNECTED, ConnectionStateReason.SESSION_OPENED, 2);
        assertThat(cache.freshness().level()).as("a new watch is needed").isEqualTo(Level.RESYNCING);
        source.watches.get(1).complete(() -> {});
        assertThat(cache.freshness().level()).isEqualTo(Level.LIVE);
        cache.close();
        assertThat(cache.freshness().level()).isEqualTo(Level.ENDED);
    }

    @Test
    void oneWatchIsEnoughForACacheThatIsOpenedWhileTheClientConnects() {
        try (NearCache cache = NearCache.on(source, "/", 1 << 20).start()) {
            source.tell(ConnectionState.CONNECTING, ConnectionState.CONNECTED, ConnectionStateReason.SESSION_OPENED, 1);
            assertThat(source.watches).hasSize(1);
            source.watches.get(0).complete(() -> {});
            assertThat(cache.freshness().level()).isEqualTo(Level.LIVE);
        }
    }

    @Test
    void aWatchThatCannotBeHadIsAskedForAgainWhileTheConnectionGoesOn() {
        try (NearCache cache = NearCache.on(source, "/", 1 << 20).start()) {
            source.watches.get(0).completeExceptionally(new IllegalStateException("too late"));
            assertThat(cache.freshness().level()).isEqualTo(Level.RESYNCING);
            source.later.get(0).run();
            source.watches.get(1).complete(() -> {});
            assertThat(cache.freshness().level()).isEqualTo(Level.LIVE);
        }
    }

    @Test
    void aReplyIsNotCachedIfAnEventHasOvertakenIt() throws InterruptedException {
        try (NearCache cache =
                NearCache.on(source, "/r", NearCache.DEFAULT_BYTES_MAX).start()) {
            source.watches.get(0).complete(() -> {});
            source.afterReply =
                    () -> source.watcher.onEvent(new WatchedEvent(WatchEventType.NODE_DATA_CHANGED, "/r/x", 10));

            assertThat(cache.get("/r/x")).isPresent();

            assertThat(cache.getStale("/r/x")).isEmpty();
        }
    }
}
