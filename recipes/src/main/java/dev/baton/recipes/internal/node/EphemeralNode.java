package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.DeleteOptions;
import dev.baton.client.Transaction;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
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
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Maintains an ephemeral znode and its data across sessions by driving an {@link EphemeralNodeMachine}.
 *
 * <p>It sends the state machine's commands as requests, and feeds it replies, watch events and session changes.
 * Confined to the event loop, except for {@link #start} and the getters.
 */
public final class EphemeralNode implements MaintainedNode {
    private static final SafeLogger LOG = SafeLogger.of(EphemeralNode.class);
    private static final CreateOptions EPHEMERAL = CreateOptions.of(CreateMode.EPHEMERAL);
    private static final CreateOptions SEQUENTIAL = CreateOptions.of(CreateMode.EPHEMERAL_SEQUENTIAL);

    private final RecipeContext context;
    private final BatonClient client;
    private final Listener listener;
    private final FailureLog failures;
    private final CompletableFuture<Void> established = new CompletableFuture<>();
    private final CompletableFuture<Void> finished = new CompletableFuture<>();
    private final List<Pending> pending = new ArrayList<>();
    private byte[] desired;

    private final Commands commands = new Commands();
    private final EphemeralNodeMachine machine;
    private final Map<Integer, Timer> pauses = new HashMap<>(4);
    private boolean started;
    private boolean closing;
    private @Nullable ListenerRegistration states;
    private @Nullable ListenerRegistration watch;

    // published to other threads
    private volatile String path;
    private volatile boolean present;
    private volatile long czxid;
    private volatile @Nullable Absence absence;
    private volatile @Nullable Throwable refusal;

    private record Pending(byte[] data, CompletableFuture<Void> done) {}

    /**
     * A client's started {@code EphemeralNode}s by server path. Those for the same path take turns maintaining the
     * znode, in list order.
     */
    private static final class Turns {
        final Map<String, List<EphemeralNode>> byPath = new HashMap<>();
    }

    private EphemeralNode(
            BatonClient client,
            String path,
            byte[] data,
            Listener listener,
            Function<NodeCommands, EphemeralNodeMachine> machine) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        this.desired = data;
        this.listener = listener;
        this.failures = new FailureLog(LOG, path);
        this.machine = machine.apply(commands);
    }

    /**
     * Returns an ephemeral znode, which the client maintains once {@link #start} is called.
     *
     * @param takesOver whether to replace a znode that already exists at startup
     */
    public static EphemeralNode of(BatonClient client, String path, byte[] data, boolean takesOver, Listener listener) {
        return new EphemeralNode(
                client, path, data, listener, out -> new EphemeralNodeMachine(out, path, data, takesOver, false));
    }

    /** Returns an ephemeral znode that is expected to be short-lived, and that no other client creates. */
    public static EphemeralNode brief(BatonClient client, String path, byte[] data, Listener listener) {
        return new EphemeralNode(
                client, path, data, listener, out -> new EphemeralNodeMachine(out, path, data, false, true));
    }

    /** Returns an ephemeral sequential znode. */
    public static EphemeralNode sequential(BatonClient client, String path, byte[] data, Listener listener) {
        UUID id = UUID.randomUUID();
        return new EphemeralNode(
                client, path, data, listener, out -> EphemeralNodeMachine.sequential(out, path, data, id));
    }

    @Override
    public EphemeralNode start() {
        tell(events -> {
            if (!started) {
                started = true;
                if (events.isSequential()) {
                    maintain();
                } else {
                    awaitTurn();
                }
            }
        });
        return this;
    }

    /**
     * Waits until this client's earlier {@code EphemeralNode}s for the same path have finished. Each recognizes its
     * znode by the owning session, so two instances in one session would overwrite and delete each other's znode.
     */
    private void awaitTurn() {
        Map<String, List<EphemeralNode>> byPath = context.shared(Turns.class, Turns::new).byPath;
        String key = context.serverPath(path);
        List<EphemeralNode> line = byPath.computeIfAbsent(key, absent -> new ArrayList<>(1));
        if (line.isEmpty()) {
            maintain();
        } else if (line.stream().anyMatch(earlier -> !earlier.closing)) {
            LOG.warn(
                    "another recipe of this client already maintains the znode, so this one waits until it is closed."
                            + " Give each its own id or path. path={}",
                    path);
            commands.absent(Absence.TAKEN);
        }
        line.add(this);
        finished.thenRun(() -> {
            line.remove(this);
            if (line.isEmpty()) {
                byPath.remove(key);
            } else {
                EphemeralNode next = line.get(0);
                next.tell(events -> next.maintain());
            }
        });
    }

    private void maintain() {
        if (states == null) {
            states = context.addStateListener(change -> tell(Sessions.eventOf(change)));
            Sessions.firstEventOf(client).accept(machine);
        }
    }

    @Override
    public String path() {
        return path;
    }

    @Override
    public CompletableFuture<Void> established() {
        return established;
    }

    @Override
    public boolean isPresent() {
        return present;
    }

    @Override
    public long czxid() {
        return czxid;
    }

    /** Returns the error with which the server is rejecting the znode; null if it is not. */
    public @Nullable Throwable refused() {
        return !present && absence == Absence.REFUSED ? refusal() : null;
    }

    @Override
    public CompletableFuture<Void> updateAsync(byte[] data) {
        context.checkOnLoop();
        CompletableFuture<Void> done = new CompletableFuture<>();
        desired = data;
        // Forget the cancelled updates that this one supersedes, or they would pile up during an outage.
        while (!pending.isEmpty() && pending.get(pending.size() - 1).done().isDone()) {
            pending.remove(pending.size() - 1);
        }
        pending.add(new Pending(data, done));
        tell(events -> events.setData(desired));
        if (finished.isDone()) {
            failPending();
        }
        return done;
    }

    private void adoptEdit(byte[] data) {
        desired = data;
        pending.replaceAll(one -> new Pending(data, one.done()));
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        return closeAsync(null);
    }

    /**
     * Like {@link #closeAsync()}, but writes final data just before the deletion. Watchers see it unless a connection
     * is lost.
     */
    public CompletableFuture<Void> closeAsync(byte @Nullable [] finalData) {
        tell(events -> {
            closing = true;
            events.stop(finalData);
        });
        return Futures.copyOf(finished);
    }

    /** Returns a future that completes when the znode is no longer maintained, including when the client is closed. */
    public CompletableFuture<Void> finished() {
        return Futures.copyOf(finished);
    }

    private Throwable refusal() {
        Throwable last = refusal;
        return last == null ? new IllegalStateException("the server rejected a request for " + path) : last;
    }

    /** Removes and returns the pending updates up to the one with this data, which supersedes the earlier ones. */
    private List<Pending> takeUpTo(byte[] data) {
        List<Pending> reached = new ArrayList<>();
        for (int i = pending.size() - 1; i >= 0; i--) {
            if (Arrays.equals(pending.get(i).data(), data)) {
                List<Pending> head = pending.subList(0, i + 1);
                reached.addAll(head);
                head.clear();
                break;
            }
        }
        return reached;
    }

    /** Queues an event for the state machine, behind any pending events. */
    private void tell(Consumer<? super EphemeralNodeMachine> event) {
        context.execute(() -> {
            try {
                if (!finished.isDone()) {
                    event.accept(machine);
                }
            } catch (Throwable e) {
                // User code threw an exception, for example while a request was being sent. That request will never get
                // a reply.
                LOG.warn("stopped maintaining a znode after an error path={}", path, e);
                refusal = e;
                end();
            }
        });
    }

    private void end() {
        present = false;
        close(states);
        close(watch);
        pauses.values().forEach(Timer::cancel);
        finished.complete(null);
        failPending();
    }

    private static void close(@Nullable ListenerRegistration registration) {
        if (registration != null) {
            registration.close();
        }
    }

    private void failPending() {
        List<Pending> left = List.copyOf(pending);
        pending.clear();
        Throwable end = client.state().isFinal()
                ? new ClientClosedException(Failures.context("announce", path, client), Applied.NO)
                : new CancellationException("the znode " + path + " is no longer maintained");
        // Report an unknown outcome, because an update may have been sent before the client was closed.
        left.forEach(one -> one.done().completeExceptionally(Failures.afterUnknownWrite(end)));
        established.completeExceptionally(end);
    }

    /** Executes the commands of the state machine, on the event loop. */
    private final class Commands implements NodeCommands {
        @Override
        public void watch(int ticket, String target) {

            var added =
                    client.addWatchAsync(target, AddWatchMode.PERSISTENT, event -> tell(EphemeralNodeMachine::changed));
            onReply(ticket, added, (events, registration) -> {
                close(watch);
                watch = registration;
                events.watching(ticket);
            });
            added.thenAccept(registration -> context.execute(() -> {
                if (finished.isDone()) {
                    registration.close();
                }
            }));
        }

        @Override
        public void read(int ticket, String target, boolean sync) {
            onReply(
                    ticket,
                    NodeWatch.readConfirmedAsync(client, target, sync),
                    (events, node) -> events.seen(ticket, node));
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
            long session = client.sessionId();
            deleted.whenComplete((nothing, error) -> {
                // The state machine deletes the znode only when it stops, and does not retry if the server rejects the
                // delete. So keep retrying here, in the background.
                if (error != null && Failures.failureOf(error) == NodeFailure.REFUSED && !Failures.isFinal(error)) {
                    RejectedDeletion.retry(
                            client, session, "an ephemeral znode", target, error, () -> deleteIfOwned(target, session));
                }
            });
            onReply(ticket, deleted, (events, nothing) -> events.done(ticket, NodeSnapshot.MISSING));
        }

        /** Deletes the znode, unless it has been replaced since this object last saw it. */
        private CompletableFuture<Void> deleteIfOwned(String target, long session) {
            return client.existsAsync(target)
                    .thenCompose(found -> found.filter(
                                    stat -> stat.ephemeralOwner() == session && (czxid == 0 || stat.czxid() == czxid))
                            .map(stat -> client.deleteAsync(target, DeleteOptions.DEFAULT.withVersion(stat.version())))
                            .orElseGet(() -> CompletableFuture.completedFuture(null)));
        }

        @Override
        public void replace(int ticket, String target, byte[] data, int version, int firstVersion) {
            var replaced = replaceAsync(target, data, version, firstVersion)
                    // If the server rejects the writes that raise the new znode's version, for example because of its
                    // ACL, retry the transaction with just the delete and the create.
                    .exceptionallyCompose(
                            error -> CallbackFuture.unwrapped(error) instanceof ServerErrorException rejection
                                            && rejection.opIndex() > 1
                                    ? replaceAsync(target, data, version, 0)
                                    : CompletableFuture.failedFuture(error));
            onReply(ticket, replaced, (events, stat) -> events.done(ticket, NodeSnapshot.of(stat)));
        }

        private CompletableFuture<Stat> replaceAsync(String target, byte[] data, int version, int firstVersion) {
            Transaction steps = client.transaction().delete(target, version);
            // A new znode starts at version 0, so write it repeatedly in the same transaction to reach the desired
            // version. Readers see only the last write, so the earlier writes need no data.
            for (int i = 0; i <= firstVersion; i++) {
                byte[] content = i == firstVersion ? data : new byte[0];
                steps = i == 0 ? steps.create(target, content, EPHEMERAL) : steps.setData(target, content);
            }
            return steps.commitAsync()
                    .thenApply(result -> firstVersion == 0 ? result.created(1).stat() : result.stat(1 + firstVersion));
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
                NodeFailure failure = Failures.failureOf(cause);
                if (Failures.isFinal(cause)) {
                    events.clientClosed();
                } else {
                    failures.failed("cannot create, update or delete an ephemeral znode", cause);
                    refusal = failure == NodeFailure.REFUSED ? cause : refusal;
                    events.failed(ticket, failure);
                }
            }));
        }

        @Override
        public void pause(int ticket, int attempt) {
            Runnable over = () -> tell(events -> {
                pauses.remove(ticket);
                events.backoffElapsed(ticket);
            });
            pauses.put(ticket, context.scheduleNanos(Requests.backoffNanos(attempt), over));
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

        /** Calls the listener and logs any exception, so that a failing listener cannot stop the state machine. */
        private void report(Runnable call) {
            try {
                call.run();
            } catch (Throwable e) {
                LOG.warn("a recipe failed to handle a change of its znode path={}", path, e);
            }
        }

        @Override
        public void finished() {
            end();
        }
    }
}
