package dev.baton.recipes.internal.node;

import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.mockStatic;
import static org.mockito.Mockito.withSettings;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateResult;
import dev.baton.client.NodeChildren;
import dev.baton.client.NodeData;
import dev.baton.client.Transaction;
import dev.baton.client.TransactionResult;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.error.OverloadedException;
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
import dev.baton.recipes.internal.node.NodeWorld.Op;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.mockito.MockedStatic;
import org.mockito.invocation.InvocationOnMock;

/**
 * Connects code that uses a {@link BatonClient} to a simulated client in a {@link NodeWorld}. The simulation decides
 * when requests arrive and when backoffs elapse. A timeout fires only if the test says so.
 */
final class SimulatedClients implements BeforeEachCallback, AfterEachCallback {
    /** The attempt number used for the backoff after losing a race to another client. */
    static final int CONTENTION = 0;

    private static final ErrorContext CONTEXT = new ErrorContext("test", NodeWorld.PATH, 0);

    private MockedStatic<?> contexts;
    private MockedStatic<?> pauses;

    /** The client that the code under test used last. Any timer that it requests belongs to this client. */
    private Client acting;

    @Override
    public void beforeEach(ExtensionContext context) {
        contexts = mockStatic(
                RecipeContext.class,
                withSettings()
                        .stubOnly()
                        .defaultAnswer(call ->
                                call.getMethod().getName().equals("of") ? acting.context : call.callRealMethod()));
        pauses = mockStatic(Requests.class, withSettings().stubOnly().defaultAnswer(SimulatedClients::pause));
    }

    @Override
    public void afterEach(ExtensionContext context) {
        pauses.close();
        contexts.close();
    }

    /** Makes each backoff last as many nanoseconds as the attempt number. */
    private static Object pause(InvocationOnMock call) throws Throwable {
        return switch (call.getMethod().getName()) {
            case "backoffNanos" -> (long) call.<Integer>getArgument(0);
            case "contentionNanos" -> (long) CONTENTION;
            default -> call.callRealMethod();
        };
    }

    /**
     * Connects a client, and starts the code under test with it. The client counts as finished when that code removes
     * its state listener.
     */
    <T> Started<T> start(NodeWorld world, Function<BatonClient, T> code) {
        Client client = new Client(world.connect());
        acting = client;
        List<T> result = new ArrayList<>();
        client.act(() -> result.add(code.apply(client.client)));
        return new Started<>(client, client.side, result.get(0));
    }

    record Started<T>(Client client, NodeWorld.Side side, T result) {}

    final class Client implements SessionEvents {
        final NodeWorld.Side side;
        private final BatonClient client =
                mock(BatonClient.class, withSettings().stubOnly().defaultAnswer(this::answer));
        private final RecipeContext context =
                mock(RecipeContext.class, withSettings().stubOnly().defaultAnswer(this::answerContext));
        private final LoopTasks loop = new LoopTasks();
        private ConnectionStateListener listener;
        private Runnable timeout;
        private boolean syncSent;

        /** The watches that the code has not closed. */
        int watches;

        int syncs;

        /** The number of syncs that required a quorum, and so cost a write. */
        int quorumSyncs;

        private Client(NodeWorld.Side side) {
            this.side = side;
            side.events = this;
        }

        void timeOut() {
            side.tell("times out", () -> act(timeout));
        }

        void act(Runnable event) {
            acting = this;
            loop.run(event);
        }

        private Object answerContext(InvocationOnMock call) {
            switch (call.getMethod().getName()) {
                case "client", "clientForCall" -> {
                    return client;
                }
                case "execute" -> act(call.getArgument(0));
                case "runOnLoop" -> {
                    if (loop.isCurrent()) {
                        call.<Runnable>getArgument(0).run();
                    } else {
                        act(call.getArgument(0));
                    }
                }
                case "addAuthListener" -> {
                    return (ListenerRegistration) () -> {};
                }
                case "addStateListener" -> {
                    listener = call.getArgument(0);
                    return (ListenerRegistration) side::finished;
                }
                case "quorumSync" -> {
                    quorumSyncs++;
                    return client.syncAsync(call.getArgument(0));
                }
                case "scheduleNanos" -> {
                    boolean[] cancelled = {false};
                    side.after(
                            call.<Long>getArgument(0).intValue(),
                            () -> act(cancelled[0] ? () -> {} : call.getArgument(1)));
                    return (Timer) () -> cancelled[0] = true;
                }
                case "schedule" -> timeout = call.getArgument(1);
                case "onTimeout" -> timeout = call.getArgument(2);
                default -> {
                    /* The remaining methods only check the calling thread, so they can do nothing here. */
                }
            }
            return call.getMethod().getReturnType() == Timer.class ? (Timer) () -> {} : null;
        }

        private Object answer(InvocationOnMock call) {
            return switch (call.getMethod().getName()) {
                case "state" -> ConnectionState.CONNECTED;
                case "sessionId" -> side.session;
                case "lastZxid" -> 0L;
                case "syncAsync" -> {
                    syncSent = true;
                    syncs++;
                    yield CompletableFuture.completedFuture(null);
                }
                case "getDataAsync" ->
                    send(
                            syncSent ? Op.SYNC_AND_READ : Op.READ,
                            null,
                            -1,
                            node -> new NodeData(node.data(), statOf(node)));
                case "getChildrenAsync" ->
                    send(Op.LIST, null, -1, node -> new NodeChildren(node.children(), statOf(node)));
                case "createAsync" ->
                    send(
                            Op.CREATE_PERSISTENT,
                            call.getArgument(0),
                            null,
                            call.getArgument(1),
                            -1,
                            node -> new CreateResult(NodeWorld.PATH, statOf(node)));
                case "setDataAsync" ->
                    send(
                            Op.WRITE,
                            call.getArgument(0),
                            null,
                            call.getArgument(1),
                            call.<Integer>getArgument(2),
                            SimulatedClients::statOf);
                case "transaction" -> creationWithChild();
                case "addWatchAsync" -> {
                    Watcher watcher = call.getArgument(2);
                    side.watcher = () -> act(() ->
                            watcher.onEvent(new WatchedEvent(WatchEventType.NODE_DATA_CHANGED, NodeWorld.PATH, 0)));
                    yield send(Op.WATCH, null, -1, node -> {
                        watches++;
                        return (ListenerRegistration) () -> watches--;
                    });
                }
                default -> throw new UnsupportedOperationException(call.toString());
            };
        }

        /** Returns a transaction that creates the node, and then one child. */
        private Transaction creationWithChild() {
            List<Object[]> creations = new ArrayList<>();
            return mock(Transaction.class, withSettings().stubOnly().defaultAnswer(call -> {
                if (call.getMethod().getName().equals("create")) {
                    creations.add(call.getArguments());
                    return call.getMock();
                }
                return send(
                        Op.CREATE_WITH_TTL,
                        NodeWorld.PATH,
                        (String) creations.get(1)[0],
                        (byte[]) creations.get(0)[1],
                        -1,
                        node -> mock(
                                TransactionResult.class,
                                withSettings()
                                        .stubOnly()
                                        .defaultAnswer(created -> new CreateResult(NodeWorld.PATH, statOf(node)))));
            }));
        }

        private CompletableFuture<Object> send(Op op, byte[] data, int version, Function<NodeSnapshot, Object> reply) {
            return send(op, NodeWorld.PATH, null, data, version, reply);
        }

        private CompletableFuture<Object> send(
                Op op, String target, String child, byte[] data, int version, Function<NodeSnapshot, Object> reply) {
            syncSent = false;
            CompletableFuture<Object> future = new CompletableFuture<>();
            side.send(new NodeWorld.Request(
                    op,
                    target,
                    data == null ? new byte[0] : data,
                    version,
                    child,
                    (path, node) -> act(() -> {
                        if (node.exists() || op == Op.WATCH) {
                            future.complete(reply.apply(node));
                        } else {
                            future.completeExceptionally(ServerErrorException.of(ErrorCode.NO_NODE, CONTEXT));
                        }
                    }),
                    failure -> act(() -> future.completeExceptionally(errorOf(failure)))));

            return future;
        }

        @Override
        public void sessionUp(long sessionId) {
            change(ConnectionState.CONNECTED, 0, sessionId);
        }

        @Override
        public void sessionDown() {
            change(ConnectionState.SUSPENDED, side.session, side.session);
        }

        @Override
        public void sessionLost(long sessionId) {
            change(ConnectionState.LOST, sessionId, 0);
        }

        @Override
        public void clientClosed() {
            change(ConnectionState.CLOSED, side.session, 0);
        }

        private void change(ConnectionState state, long before, long after) {
            act(() -> listener.onStateChange(new ConnectionStateChange(
                    ConnectionState.CONNECTING, state, ConnectionStateReason.CLOSED_BY_OWNER, "", before, after)));
        }
    }

    private static Stat statOf(NodeSnapshot node) {
        return new Stat(node.czxid(), node.mzxid(), 0, 0, node.version(), 0, 0, node.owner(), 0, 0, 0);
    }

    private static Throwable errorOf(NodeFailure failure) {
        return switch (failure) {
            case OUTCOME_UNKNOWN -> new OutcomeUnknownException(CONTEXT, "the connection broke");
            case TRANSIENT -> new OverloadedException(CONTEXT, 1);
            case CONFLICT -> ServerErrorException.of(ErrorCode.BAD_VERSION, CONTEXT);
            case REFUSED -> ServerErrorException.of(ErrorCode.NO_AUTH, CONTEXT);
        };
    }
}
