package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.data.AddWatchMode;
import dev.baton.data.CreateMode;
import dev.baton.data.Stat;
import dev.baton.recipes.internal.statemachine.NodeCommands.Absence;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.recipes.internal.statemachine.NodeSnapshot;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a TTL znode. No session owns it, so it survives for its TTL after the client has stopped.
 *
 * <p>In each round, the client reads the znode and creates or writes it if necessary. It then writes a child, which
 * renews the child's TTL and so keeps the parent alive without notifying the parent's watchers. A round starts after
 * each connection, after each change, when there is new data, and after half the TTL. All steps are safe to repeat, so
 * a lost reply simply starts another round.
 */
public final class TtlNode extends SessionTask implements MaintainedNode {
    private static final SafeLogger LOG = SafeLogger.of(TtlNode.class);
    private static final int CONFLICTS_AT_ONCE_MAX = 3;
    private static final byte[] NOTHING = {};

    private final String child;
    private final Duration refreshInterval;
    private final CreateOptions options;
    private final Listener listener;
    private final FailureLog failureLog;

    private final CompletableFuture<Void> established = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    private final Deque<Update> pending = new ArrayDeque<>();
    private Update wanted;
    private @Nullable Update stored;
    private @Nullable ListenerRegistration watch;
    private Timer refresh = Timer.NONE;
    private long watchedSession;
    private boolean started;
    private boolean roundDue;
    private boolean inRound;
    private boolean reading;
    private boolean refused;
    private int conflicts;

    /**
     * The czxid of the znode to which this client wrote its data. If another client later writes to that znode, this
     * client keeps the new data; otherwise two clients that maintain the same znode would overwrite each other forever.
     */
    private long storedIn;
    /**
     * The znode's mzxid when it was last known to hold this client's data. If the znode has different data but its
     * mzxid is no higher than this value, the data comes from a restored backup rather than from another client.
     */
    private long storedAt;

    // published to other threads
    private volatile boolean present;
    private volatile long czxid;

    private record Update(byte[] data, CompletableFuture<Void> done) {}

    /**
     * Creates an instance that has not started maintaining the znode yet.
     *
     * @param ttl the time to live of the znode and its child
     */
    public TtlNode(BatonClient client, String path, byte[] data, Duration ttl, Listener listener) {
        super(client, "announce", path);
        this.child = ZnodePath.child(path, "touch"); // the same child name as Curator uses
        this.refreshInterval = ttl.dividedBy(2);
        this.options = CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL).withTtl(ttl);
        this.listener = listener;
        this.failureLog = new FailureLog(LOG, path);
        this.wanted = new Update(data, CompletableFuture.completedFuture(null));
    }

    @Override
    public TtlNode start() {
        context.runOnLoop(() -> {
            if (!started) {
                started = true;
                tell(this::refresh);
                begin();
            }
        });
        return this;
    }

    private void refresh() {
        roundDue = true;
        refresh = context.schedule(refreshInterval, () -> tell(this::refresh));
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

    @Override
    public CompletableFuture<Void> updateAsync(byte[] data) {
        Update update = new Update(data, new CompletableFuture<>());
        tell(() -> {
            // Forget the cancelled updates that this one supersedes, or they would pile up during an outage.
            while (!pending.isEmpty() && pending.getLast().done().isDone()) {
                pending.removeLast();
            }
            pending.add(update);
            wanted = update;
            roundDue = true;
        });
        context.execute(() -> {
            if (isEnded()) {
                Futures.forward(ended, update.done());
            }
        });
        return update.done();
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        tell(() -> stop(new CancellationException("the znode " + path + " is no longer maintained")));
        return ended.exceptionally(cause -> null);
    }

    @Override
    public void sessionUp(long sessionId) {
        roundDue = true;
        super.sessionUp(sessionId);
    }

    @Override
    public void sessionDown() {
        super.sessionDown();
        absent(Absence.SUSPENDED);
    }

    @Override
    public void sessionLost(long sessionId) {
        super.sessionLost(sessionId);
        if (!isUp()) {
            // Report a suspension rather than a loss, because a TTL znode outlives the session.
            absent(Absence.SUSPENDED);
        }
    }

    @Override
    void proceed() {
        if (roundDue && !inRound) {
            roundDue = false;
            inRound = true;
            reading = true;
            if (watchedSession != session) {
                watch();
            }
            onReply(NodeWatch.readDataAsync(client, path, false), this::seen, error -> failed(null, error));
        }
    }

    private void watch() {
        watchedSession = session;

        var added = client.addWatchAsync(path, AddWatchMode.PERSISTENT, event -> tell(() -> roundDue |= !reading));
        added.whenComplete((registration, error) -> context.execute(() -> {
            if (error != null) {
                watchedSession = 0; // the next refresh of the znode retries the watch
            } else {
                closeWatch(); // close any watch left from an earlier session
                watch = registration;
            }
            if (isEnded()) {
                closeWatch();
            }
        }));
    }

    private void seen(NodeSnapshot node) {
        reading = false;
        Update update = wanted;
        if (!node.exists()) {
            absent(Absence.DELETED);
            onReply(create(update.data()), created -> created(update, created.stat()), error -> failed(update, error));
        } else if (node.holds(update.data())
                || (update.equals(stored) && storedIn == node.czxid() && node.mzxid() > storedAt)) {
            stored(update, node.czxid(), node.holds(update.data()) ? node.mzxid() : storedAt);
            touch();
        } else {
            CompletableFuture<Stat> write = client.setDataAsync(path, update.data(), node.version());
            onReply(write, stat -> written(update, stat), error -> failed(update, error));
        }
    }

    /** Creates the znode and its child in one transaction, unless parents are missing. */
    private CompletableFuture<CreateResult> create(byte[] data) {
        return client.transaction()
                .create(path, data, options)
                .create(child, NOTHING, options)
                .commitAsync()
                .thenApply(result -> result.created(0))
                .exceptionallyCompose(error -> CallbackFuture.unwrapped(error) instanceof NoNodeException
                        ? client.createAsync(path, data, options.withParents())
                                .thenCompose(made -> client.createAsync(child, NOTHING, options)
                                        .thenApply(both -> made))
                        : CompletableFuture.failedFuture(error));
    }

    private void created(Update update, Stat stat) {
        stored(update, stat.czxid(), stat.mzxid());
        roundDone();
    }

    private void written(Update update, Stat stat) {
        stored(update, stat.czxid(), stat.mzxid());
        touch();
    }

    /**
     * Records that an update has been written, and completes its future immediately. If the future waited for the TTL
     * to be renewed too, other clients would have time to overwrite the znode.
     */
    private void stored(Update update, long in, long at) {
        stored = update;
        storedIn = in;
        storedAt = at;
        boolean isPending = pending.contains(update);
        while (isPending) {
            Update first = pending.remove();
            first.done().complete(null); // newer data supersedes earlier updates
            isPending = !first.equals(update);
        }
    }

    private void touch() {
        onReply(client.setDataAsync(child, NOTHING, BatonClient.ANY_VERSION), stat -> roundDone(), error -> {
            if (Failures.failureOf(error) == NodeFailure.CONFLICT) {
                onReply(client.createAsync(child, NOTHING, options), made -> roundDone(), next -> failed(null, next));
            } else {
                failed(null, error);
            }
        });
    }

    private void roundDone() {
        inRound = false;
        refused = false;
        failures = 0;
        conflicts = 0;
        // Report the znode as present if it was absent, or if it has been replaced by another znode at the same path.
        if (isUp() && (!present || czxid != storedIn)) {
            czxid = storedIn;
            present = true;
            established.complete(null);
            listener.present(storedIn);
        }
    }

    /**
     * Handles a failed request.
     *
     * @param update the update that the request was writing, or null if there was none
     */
    private void failed(@Nullable Update update, Throwable error) {
        inRound = false;
        reading = false;
        roundDue = true;
        failureLog.failed("cannot create, update or renew a TTL znode", error);
        NodeFailure failure = Failures.failureOf(error);
        if (failure == NodeFailure.REFUSED && (update == null || update.equals(wanted))) {
            refused(update != null, error);
        }
        boolean atOnce = failure == NodeFailure.CONFLICT || failure == NodeFailure.OUTCOME_UNKNOWN;
        if (!atOnce || ++conflicts > CONFLICTS_AT_ONCE_MAX) {
            backOff();
        }
    }

    /**
     * Falls back to the previous data if the server rejects only the new data. Otherwise reports the znode as absent.
     */
    private void refused(boolean ofData, Throwable error) {
        failPending(error);
        Update former = stored;
        if (ofData && former != null && !Arrays.equals(former.data(), wanted.data())) {
            wanted = former;
        } else if (!refused) {
            refused = true;
            present = false;
            established.completeExceptionally(error);
            listener.absent(Absence.REFUSED);
        }
    }

    private void absent(Absence reason) {
        if (present) {
            present = false;
            listener.absent(reason);
        }
    }

    @Override
    void fail(Throwable error) {
        stop(error);
        if (Failures.isFinal(error)) {
            listener.absent(Absence.CLIENT_CLOSED);
        } else {
            LOG.warn("stopped maintaining a znode after an error path={}", path, error);
        }
    }

    private void stop(Throwable cause) {
        end();
        present = false;
        closeWatch();
        refresh.cancel();
        failPending(cause);
        established.completeExceptionally(cause);
        ended.completeExceptionally(cause);
    }

    private void failPending(Throwable cause) {
        // Report an unknown outcome, because an update may have been sent before the client was closed.
        Throwable error = cause instanceof ClientClosedException ? Failures.afterUnknownWrite(cause) : cause;
        while (!pending.isEmpty()) {
            pending.remove().done().completeExceptionally(error);
        }
    }

    private void closeWatch() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
