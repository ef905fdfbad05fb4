package dev.baton.recipes.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeChildren;
import dev.baton.client.NodeData;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ConnectionStateReason;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.LoopTasks;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import dev.baton.recipes.internal.node.ChildrenSnapshots.Snapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.mockito.MockedStatic;
import org.mockito.invocation.InvocationOnMock;

/** Answers the requests of a children snapshot one by one. Each test lists all expected requests in order. */
class ChildrenSnapshotsTest {
    private static final ListenerRegistration REGISTRATION = () -> {};

    private record Request(String text, CompletableFuture<Object> reply) {}

    private final Deque<Request> requests = new ArrayDeque<>();
    private final List<Snapshot> snapshots = new ArrayList<>();
    private final List<Duration> pauses = new ArrayList<>();
    private final BatonClient client = mock(BatonClient.class, this::call);
    private ConnectionState state = ConnectionState.CONNECTED;
    private MockedStatic<RecipeContext> contexts;
    private final LoopTasks loop = new LoopTasks();
    private ConnectionStateListener states;
    private Watcher watcher;
    private Runnable afterPause;

    @BeforeEach
    void replaceContext() {
        RecipeContext context = mock(RecipeContext.class, call -> {
            switch (call.getMethod().getName()) {
                case "client" -> {
                    return client;
                }
                case "execute", "runOnLoop" -> loop.run(call.getArgument(0));
                case "addStateListener" -> states = call.getArgument(0);
                case "scheduleNanos" -> {
                    pauses.add(Duration.ofNanos(call.getArgument(0)));
                    afterPause = () -> loop.run(call.getArgument(1));
                    return Timer.NONE;
                }
                default -> {
                    /* these tests add no credentials */
                }
            }
            return call.getMethod().getReturnType() == void.class ? null : REGISTRATION;
        });
        contexts = mockStatic(RecipeContext.class, call -> context);
    }

    @AfterEach
    void noRequestIsLeft() {
        contexts.close();
        assertThat(requests).isEmpty();
    }

    private Object call(InvocationOnMock call) {
        String name = call.getMethod().getName();
        if (!name.endsWith("Async")) {
            return name.equals("state") ? state : (Object) 0L;
        }
        if (name.equals("addWatchAsync")) {
            watcher = call.getArgument(2);
        }
        requests.add(new Request(name.replace("Async", " ") + call.getArgument(0), new CompletableFuture<>()));
        return requests.getLast().reply();
    }

    private void reply(String request, Object value) {
        Request next = requests.remove();
        assertThat(next.text()).isEqualTo(request);
        if (value instanceof ErrorCode code) {
            next.reply().completeExceptionally(ServerErrorException.of(code, new ErrorContext("get", "/a", 0)));
        } else {
            next.reply().complete(value);
        }
    }

    private ChildrenSnapshots start(boolean withData, String... names) {
        ChildrenSnapshots children = ChildrenSnapshots.start(client, "/a", withData, snapshots::add);
        reply("addWatch /a", REGISTRATION);
        listed(names);
        return children;
    }

    private void listed(String... names) {
        reply("getChildren /a", new NodeChildren(List.of(names), node(1).stat()));
    }

    private static NodeData node(int zxid) {
        return new NodeData(new byte[] {(byte) zxid}, new Stat(zxid, zxid, 0, 0, 0, 0, 0, 0, 1, 0, zxid));
    }

    private void event(WatchEventType type, String path, long zxid) {
        watcher.onEvent(new WatchedEvent(type, path, zxid));
    }

    private void change(ConnectionState next, long before, long after) {
        ConnectionState previous = state;
        state = next;
        states.onStateChange(
                new ConnectionStateChange(previous, next, ConnectionStateReason.CLOSED_BY_OWNER, "", before, after));
    }

    private Snapshot last() {
        return snapshots.get(snapshots.size() - 1);
    }

    private List<Set<String>> names() {
        return snapshots.stream()
                .<Set<String>>map(one -> one.entries().keySet())
                .toList();
    }

    @Test
    void aCopyWithoutDataReadsNoChild() {
        assertThat(start(false, "b", "c").ready()).isCompleted();
        event(WatchEventType.NODE_CREATED, "/a/d", 2);
        event(WatchEventType.NODE_DATA_CHANGED, "/a/b", 3);
        event(WatchEventType.NODE_CREATED, "/a/b/deeper", 4);
        event(WatchEventType.NODE_DELETED, "/a/c", 5);
        reply("exists /a/c", Optional.empty());
        assertThat(names()).containsExactly(Set.of("b", "c"), Set.of("b", "c", "d"), Set.of("b", "d"));
    }

    /**
     * The backoff must keep growing while reads of a child are throttled, even though listing the children succeeds
     * every time.
     */
    @Test
    void aThrottledCopyMakesGrowingPauses() {
        ChildrenSnapshots children = start(true, "b");
        for (int i = 0; i < 7; i++) {
            reply("getData /a/b", ErrorCode.THROTTLED_OP);
            afterPause.run();
            listed("b");
        }
        assertThat(children.ready()).isNotDone();
        // each backoff lasts at least half of its nominal length, which starts at 20 ms and doubles
        assertThat(pauses.stream().reduce(Duration.ZERO, Duration::plus)).isGreaterThan(Duration.ofMillis(1_200));
        reply("getData /a/b", node(1));
        assertThat(children.ready()).isCompleted();
    }

    /** A child that is deleted and recreated in one transaction must never be missing from a snapshot. */
    @Test
    void aChildThatIsReplacedIsNeverMissing() {
        start(true, "b");
        reply("getData /a/b", node(1));
        event(WatchEventType.NODE_DELETED, "/a/b", 2);
        event(WatchEventType.NODE_CREATED, "/a/b", 2);
        reply("getData /a/b", node(2));
        assertThat(last().entries().get("b").data()).containsExactly(2);

        event(WatchEventType.NODE_DELETED, "/a/b", 3);
        change(ConnectionState.SUSPENDED, 1, 1);
        assertThat(last().current()).isFalse();
        change(ConnectionState.CONNECTED, 1, 1);
        reply("getData /a/b", node(3));
        listed("b");
        reply("getData /a/b", node(3));
        assertThat(last().entries().get("b").data()).containsExactly(3);
        assertThat(names()).allMatch(names -> names.equals(Set.of("b")));
    }

    @Test
    void aChildThatChangesRightBeforeItsDeletionHasDeparted() {
        start(true, "b", "c");
        reply("getData /a/b", node(1));
        reply("getData /a/c", node(2));
        event(WatchEventType.NODE_DATA_CHANGED, "/a/b", 3);
        event(WatchEventType.NODE_DELETED, "/a/b", 4);
        event(WatchEventType.NODE_DELETED, "/a/c", 5);
        reply("getData /a/b", ErrorCode.NO_NODE);
        reply("getData /a/c", ErrorCode.NO_NODE);
        assertThat(names()).containsExactly(Set.of("b", "c"), Set.of());
        assertThat(last().departed()).containsExactly("b");
    }

    @Test
    void aNewSessionWatchesBeforeItReads() {
        start(false, "b");
        change(ConnectionState.LOST, 1, 0);
        change(ConnectionState.CONNECTED, 0, 2);
        reply("addWatch /a", ErrorCode.THROTTLED_OP);
        afterPause.run();
        assertThat(requests).hasSize(1);

        reply("addWatch /a", REGISTRATION);
        listed("b", "c");
        assertThat(last().current()).isTrue();
        assertThat(last().entries()).containsOnlyKeys("b", "c");
    }

    @Test
    void anUnreadableChildIsLeftOutButAnUnreadableListIsNotEmpty() {
        ChildrenSnapshots children = ChildrenSnapshots.start(client, "/a", true, snapshots::add);
        reply("addWatch /a", REGISTRATION);
        reply("getChildren /a", ErrorCode.NO_AUTH);
        assertThat(children.ready()).isNotDone();
        afterPause.run();
        listed("b", "c");
        reply("getData /a/b", ErrorCode.NO_AUTH);
        reply("getData /a/c", node(1));
        assertThat(names()).containsExactly(Set.of("c"));
    }
}
