package dev.baton.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.NodeData;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.ClientHooks;
import dev.baton.data.AddWatchMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class ChildrenCacheTest {
    private static final Stat STAT = new Stat(1, 1, 0, 0, 0, 0, 0, 0, 0, 1, 1);

    @Test
    void aCacheWithoutDataReadsNoChild() {
        AtomicReference<Watcher> watcher = new AtomicReference<>();
        BatonClient client = mock(BatonClient.class);
        when(ClientHooks.onEventLoop(client)).thenReturn(client);
        when(client.state()).thenReturn(ConnectionState.CONNECTED);
        when(client.sessionId()).thenReturn(1L);
        when(ClientHooks.addListener(client, any())).thenReturn(() -> {});
        when(client.addWatchAsync(any(), any(AddWatchMode.class), any())).thenAnswer(call -> {
            watcher.set(call.getArgument(2));
            ListenerRegistration registration = () -> {};
            return CompletableFuture.completedFuture(registration);
        });
        when(client.getChildrenAsync("/a"))
                .thenReturn(CompletableFuture.completedFuture(new NodeChildren(List.of("b", "c"), STAT)));
        when(client.existsAsync("/a/c")).thenReturn(CompletableFuture.completedFuture(Optional.empty()));
        List<Set<String>> received = new ArrayList<>();
        try (ChildrenCache children = ChildrenCache.startWithoutData(
                client, "/a", snapshot -> received.add(snapshot.entries().keySet()))) {
            assertThat(children.ready()).isCompleted();
            watcher.get().onEvent(new WatchedEvent(WatchEventType.NODE_CREATED, "/a/d", 2));
            watcher.get().onEvent(new WatchedEvent(WatchEventType.NODE_DATA_CHANGED, "/a/b", 3));
            watcher.get().onEvent(new WatchedEvent(WatchEventType.NODE_DELETED, "/a/c", 4));
        }
        assertThat(received).containsExactly(Set.of("b", "c"), Set.of("b", "c", "d"), Set.of("b", "d"));
        verify(client, never()).getDataAsync(any());
    }

    /** The request for the names succeeds each time, but that must not reset the pause. */
    @Test
    void aThrottledCacheMakesGrowingPauses() {
        AtomicInteger reads = new AtomicInteger();
        ListenerRegistration registration = () -> {};
        BatonClient client = mock(BatonClient.class);
        when(ClientHooks.onEventLoop(client)).thenReturn(client);
        when(client.state()).thenReturn(ConnectionState.CONNECTED);
        when(client.sessionId()).thenReturn(1L);
        when(ClientHooks.addListener(client, any())).thenReturn(registration);
        when(client.addWatchAsync(any(), any(AddWatchMode.class), any()))
                .thenReturn(CompletableFuture.completedFuture(registration));
        when(client.getChildrenAsync("/a"))
                .thenReturn(CompletableFuture.completedFuture(new NodeChildren(List.of("b"), STAT)));
        when(client.getDataAsync("/a/b")).thenAnswer(call -> {
            reads.incrementAndGet();
            return CompletableFuture.failedFuture(
                    ServerErrorException.of(ErrorCode.THROTTLED_OP, new ErrorContext("get", "/a/b", 0)));
        });
        long startNanos = System.nanoTime();
        try (ChildrenCache children = ChildrenCache.start(client, "/a", snapshot -> {})) {
            await().atMost(Duration.ofSeconds(30)).until(() -> reads.get() >= 8);
            assertThat(children.ready()).isNotDone();
        }
        // seven pauses, each at least half of its full length, which doubles from 20 ms on
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofMillis(1_200));
    }

    /** The znode is deleted and created again in one transaction, as when another client registers the same instance. */
    @Test
    void aChildThatIsReplacedIsNeverMissing() {
        AtomicReference<Watcher> watcher = new AtomicReference<>();
        Deque<CompletableFuture<NodeData>> replies = new ArrayDeque<>();
        BatonClient client = mock(BatonClient.class);
        when(ClientHooks.onEventLoop(client)).thenReturn(client);
        when(client.state()).thenReturn(ConnectionState.CONNECTED);
        when(client.sessionId()).thenReturn(1L);
        when(ClientHooks.addListener(client, any())).thenReturn(() -> {});
        when(client.addWatchAsync(any(), any(AddWatchMode.class), any())).thenAnswer(call -> {
            watcher.set(call.getArgument(2));
            ListenerRegistration registration = () -> {};
            return CompletableFuture.completedFuture(registration);
        });
        when(client.getChildrenAsync("/a"))
                .thenReturn(CompletableFuture.completedFuture(new NodeChildren(List.of("b"), STAT)));
        when(client.getDataAsync("/a/b")).thenAnswer(call -> {
            replies.add(new CompletableFuture<>());
            return replies.getLast();
        });
        List<Set<String>> received = new ArrayList<>();
        try (ChildrenCache children = ChildrenCache.start(
                client, "/a", snapshot -> received.add(snapshot.entries().keySet()))) {
            replies.remove().complete(new NodeData(new byte[] {1}, STAT));
            watcher.get().onEvent(new WatchedEvent(WatchEventType.NODE_DELETED, "/a/b", 2));
            watcher.get().onEvent(new WatchedEvent(WatchEventType.NODE_CREATED, "/a/b", 2));
            replies.remove().complete(new NodeData(new byte[] {2}, STAT));
            assertThat(children.snapshot().entries().get("b").data()).containsExactly(2);
        }
        assertThat(received).isNotEmpty().allMatch(names -> names.equals(Set.of("b")));
    }
}
