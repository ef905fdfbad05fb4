package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.DeleteOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.recipes.internal.statemachine.EphemeralNodeMachine;
import dev.baton.recipes.internal.statemachine.NodeCommands;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps an ephemeral znode and its data across sessions, by an {@link EphemeralNodeMachine}.
 *
 * <p>This class drives the machine: it sends the commands as requests, and passes on replies, watch events and session
 * changes. It handles one event at a time, on the thread that delivers it: mostly the event loop.
 */
public final class EphemeralNode implements MaintainedNode {
    private static final Logger LOG = SafeLogger.of(EphemeralNode.class);
    private static final CreateOptions EPHEMERAL = CreateOptions.of(CreateMode.EPHEMERAL);
    private static final CreateOptions SEQUENTIAL = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);

    private final BatonClient client;
    private final Listener listener;
    private final SerialExecutor serial = new SerialExecutor();
    private final CompletableFuture<Void> established = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final List<Pending> pending = new ArrayList<>(); // guarded by itself
    private byte[] desired; // guarded by pending

    // only tasks of serial use these
    private final EphemeralNodeMachine machine;
    private final Map<Integer, ScheduledFuture<?>> pauses = new HashMap<>(4);
    private @Nullable ListenerRegistration states;
    private @Nullable ListenerRegistration watch;

    // only tasks of serial write these
    private volatile String path;
    private volatile boolean present;
    private volatile long czxid;
    private volatile @Nullable Absence absence;
    private volatile @Nullable Throwable refusal;

    private record Pending(byte[] data, CompletableFuture<Void> done) {}

    private EphemeralNode(
            BatonClient client,
            String path,
            byte[] data,
            Listener listener,
            Function<NodeCommands, EphemeralNodeMachine> machine) {
        this.client = ClientHooks.onEventLoop(client);
        this.path = path;
        this.desired = data;
        this.listener = listener;
        this.machine = machine.apply(new Commands());
    }

    /**
     * Returns an ephemeral znode, which the client keeps after {@link #start}.
     *
     * @param takesOver as in {@link EphemeralNodeMachine}
     */
    public static EphemeralNode of(BatonClient client, String path, byte[] data, boolean takesOver, Listener listener) {
        return new EphemeralNode(
                client, path, data, listener, out -> new EphemeralNodeMachine(out, path, data, takesOver, false));
    }

    /** Does the same for a znode that probably exists for a short time only, and that no other client creates. */
    public static EphemeralNode brief(BatonClient client, String path, byte[] data, Listener listener) {
        return new EphemeralNode(
                client, path, data, listener, out -> new EphemeralNodeMachine(out, path, data, false, true));
    }

    /** Does the same for a znode whose name ends in a number from the server. */
    public static EphemeralNode sequential(BatonClient client, String path, byte[] data, Listener listener) {
        UUID id = UUID.randomUUID();
        return new EphemeralNode(
                client, path, data, listener, out -> EphemeralNodeMachine.sequential(out, path, data, id));
    }

    @Override
    public EphemeralNode start() {
        tell(events -> {
            if (states == null) {
                states = ClientHooks.addListener(client, change -> tell(RecipeUtils.eventOf(change)));
                RecipeUtils.firstEventOf(client).accept(events);
            }
        });
        return this;
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public CompletableFuture<Void> established() {
        return established.copy();
    }

    @Override
    public boolean isPresent() {
        return present;
    }

    @Override
    public long czxid() {
        return czxid;
    }

    /** Returns why the server refuses the znode; null if it does not. */
    public @Nullable Throwable refused() {
        return !present && absence == Absence.REFUSED ? refusal() : null;
    }

    @Override
    public CompletableFuture<Void> updateAsync(byte[] data) {
        CompletableFuture<Void> done = prepareAsync(data);
        writePrepared();
        return done;
    }

    /**
     * Does the same as {@link #updateAsync}, but only {@link #writePrepared()} begins to write. So the caller may hold
     * a lock, which {@code writePrepared} does not allow.
     */
    public CompletableFuture<Void> prepareAsync(byte[] data) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        synchronized (pending) {
            desired = data;
            pending.add(new Pending(data, done));
        }
        return done;
    }

    /** Begins to write prepared data. */
    public void writePrepared() {
        tell(events -> events.setData(desired()));
        if (finished.isDone()) {
            failPending();
        }
    }

    /** Returns the newest data, which can be newer than the update that the event was made for. */
    private byte[] desired() {
        synchronized (pending) {
            return desired;
        }
    }

    private void adoptEdit(byte[] data) {
        synchronized (pending) {
            desired = data;
            pending.replaceAll(one -> new Pending(data, one.done()));
        }
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return closeAsync(null);
    }

    /** Does the same as {@link #closeAsync()}, and writes final data right before the deletion. Watchers see them, unless connections break. */
    public CompletableFuture<Void> closeAsync(byte @Nullable [] finalData) {
        tell(events -> events.stop(finalData));
        return finished.copy();
    }

    private Throwable refusal() {
        Throwable last = refusal;
        return last == null ? new IllegalStateException("refused: " + path) : last;
    }

    /** Removes and returns the updates up to these data: later data have replaced those of earlier ones. */
    private List<Pending> takeUpTo(byte[] data) {
        List<Pending> reached = new ArrayList<>();
        synchronized (pending) {
            for (int i = pending.size() - 1; i >= 0; i--) {
                if (Arrays.equals(pending.get(i).data(), data)) {
                    List<Pending> head = pending.subList(0, i + 1);
                    reached.addAll(head);
                    head.clear();
                    break;
                }
            }
        }
        return reached;
    }

    /** Passes an event to the machine, after all earlier ones. */
    private void tell(Consumer<? super EphemeralNodeMachine> event) {
        serial.execute(() -> {
            try {
                if (!finished.isDone()) {
                    event.accept(machine);
                }
            } catch (Throwable e) {
                // Code of the user threw, for example for a request. No reply to that request will come.
                LOG.warn("the client no longer keeps a znode path={}", path, e);
                refusal = e;
                end();
            }
        });
    }

    private void end() {
        present = false;
        close(states);
        close(watch);
        pauses.values().forEach(RecipeUtils::cancel);
        finished.complete(null);
        failPending();
    }

    private static void close(@Nullable ListenerRegistration registration) {
        if (registration != null) {
            registration.close();
        }
    }

    private void failPending() {
        List<Pending> left;
        synchronized (pending) {
            left = List.copyOf(pending);
            pending.clear();
        }
        Throwable end = client.state().isFinal()
                ? new ClientClosedException(RecipeUtils.context("announce", path, client), Applied.NO)
                : new CancellationException("no longer announced: " + path);
        left.forEach(one -> one.done().completeExceptionally(end));
        established.completeExceptionally(end);
    }

    /** Executes the commands of the machine, which calls it in tasks of {@link #serial}. */
    private final class Commands implements NodeCommands {
        @Override
        public void watch(int ticket, String target) {
            // The event enters the queue twice. So it cannot overtake a reply that arrived while the request was sent.
            var added = client.addWatchAsync(
                    target,
                    AddWatchMode.PERSISTENT,
                    event -> serial.execute(() -> tell(EphemeralNodeMachine::changed)));
            onReply(ticket, added, (events, registration) -> {
                close(watch);
                watch = registration;
                events.watching(ticket);
            });
            added.thenAccept(registration -> serial.execute(() -> {
                if (finished.isDone()) {
                    registration.close();
                }
            }));
        }

        @Override
        public void read(int ticket, String target, boolean sync) {
            onReply(ticket, NodeWatch.readDataAsync(client, target, sync), (events, node) -> events.seen(ticket, node));
        }

        @Override
        public void list(int ticket, String target, boolean sync) {
            onReply(
                    ticket,
                    NodeWatch.readChildrenAsync(client, target, sync),
                    (events, node) -> events.seen(ticket, node));
        }

        @Override
        public void create(int ticket, String target, byte[] data) {
            onCreated(ticket, client.createAsync(target, data, EPHEMERAL.withParents()));
        }

        @Override
        public void createSequential(int ticket, String prefix, byte[] data, Consumer<String> named) {
            onReply(ticket, client.createAsync(prefix, data, SEQUENTIAL.withParents()), (events, created) -> {
                named.accept(created.path());
                events.done(ticket, NodeSnapshot.of(created.stat()));
            });
        }

        @Override
        public void write(int ticket, String target, byte[] data, int version) {
            var written = client.setDataAsync(target, data, version);
            onReply(ticket, written, (events, stat) -> events.done(ticket, NodeSnapshot.of(stat)));
        }

        @Override
        public void delete(int ticket, String target, int version) {
            var deleted = client.deleteAsync(target, DeleteOptions.DEFAULT.withVersion(version));
            onReply(ticket, deleted, (events, nothing) -> events.done(ticket, NodeSnapshot.MISSING));
        }

        @Override
        public void replace(int ticket, String target, byte[] data, int version) {
            Transaction both = client.transaction().delete(target, version).create(target, data, EPHEMERAL);
            onCreated(ticket, both.commitAsync().thenApply(result -> result.created(1)));
        }

        private void onCreated(int ticket, CompletableFuture<CreateResult> request) {
            onReply(ticket, request, (events, created) -> events.done(ticket, NodeSnapshot.of(created.stat())));
        }

        private <T> void onReply(
                int ticket, CompletableFuture<T> request, BiConsumer<EphemeralNodeMachine, T> success) {
            request.whenComplete((value, error) -> tell(events -> {
                if (error == null) {
                    success.accept(events, value);
                    return;
                }
                Throwable cause = CallbackFuture.unwrapped(error);
                NodeFailure failure = RecipeUtils.failureOf(cause);
                if (RecipeUtils.isFinal(cause)) {
                    events.clientClosed();
                } else {
                    refusal = failure == NodeFailure.REFUSED ? cause : refusal;
                    events.failed(ticket, failure);
                }
            }));
        }

        @Override
        public void pause(int ticket, int attempt) {
            Runnable over = () -> tell(events -> {
                pauses.remove(ticket);
                events.pauseOver(ticket);
            });
            pauses.put(ticket, RecipeTimer.afterNanos(RecipeTimer.pauseNanos(attempt), over));
        }

        @Override
        public byte @Nullable [] edited(byte @Nullable [] own, byte[] found) {
            return listener.edited(own, found, EphemeralNode.this::adoptEdit);
        }

        @Override
        public void named(String wholePath) {
            path = wholePath;
        }

        @Override
        public void present(NodeSnapshot snapshot) {
            LOG.debug("present path={} {}", path, snapshot);
            czxid = snapshot.czxid();
            present = true;
            established.complete(null);
            takeUpTo(snapshot.bytes()).forEach(one -> one.done().complete(null));
            report(() -> listener.present(snapshot.czxid()));
        }

        @Override
        public void absent(Absence reason) {
            LOG.debug("absent path={} reason={}", path, reason);
            present = false;
            absence = reason;
            if (reason == Absence.REFUSED) {
                established.completeExceptionally(refusal());
            }
            report(() -> listener.absent(reason));
        }

        @Override
        public void declined(byte[] data, byte @Nullable [] kept) {
            report(() -> listener.declined(data, kept));
            takeUpTo(data).forEach(one -> one.done().completeExceptionally(refusal()));
        }

        /** Calls the listener. Its exception does not end the machine. */
        private void report(Runnable call) {
            try {
                call.run();
            } catch (Throwable e) {
                LOG.warn("a recipe threw an exception path={}", path, e);
            }
        }

        @Override
        public void finished() {
            end();
        }
    }
}
