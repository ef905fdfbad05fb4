package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.CreateResult;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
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
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a znode with a time to live. No session owns it, so it exists for that time after the client has stopped.
 *
 * <p>In each round, the client reads the znode, and creates or writes it if necessary. Then it writes a child, which
 * renews the time to live of the child and so keeps the znode. Watchers of the znode get no event. A round begins after
 * each connection and each change, for new data, and after half of the time to live. The client can repeat all steps,
 * so it begins another round after a lost reply.
 */
public final class TtlNode extends SessionTask implements MaintainedNode {
    private static final Logger LOG = SafeLogger.of(TtlNode.class);
    private static final int CONFLICTS_AT_ONCE_MAX = 3;
    private static final byte[] NOTHING = {};

    private final String child;
    private final Duration refreshInterval;
    private final CreateOptions options;
    private final Listener listener;
    private final AtomicBoolean started = new AtomicBoolean();
    private final CompletableFuture<Void> established = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    // only tasks of serial use these
    private final Deque<Update> pending = new ArrayDeque<>();
    private Update wanted;
    private @Nullable Update stored;
    private @Nullable ListenerRegistration watch;
    private @Nullable ScheduledFuture<?> refresh;
    private long watchedSession;
    private boolean roundDue;
    private boolean inRound;
    private boolean reading;
    private boolean refused;
    private int conflicts;

    /**
     * The czxid of the znode that got the stored data. Later data of other clients stay there. Otherwise two clients
     * that keep the same znode would overwrite each other for ever.
     */
    private long storedIn;

    // only tasks of serial write these
    private volatile boolean present;
    private volatile long czxid;

    private record Update(byte[] data, CompletableFuture<Void> done) {}

    /** @param ttl the time to live of the znode and its child */
    public TtlNode(BatonClient client, String path, byte[] data, Duration ttl, Listener listener) {
        super(client, "announce", path, new SerialExecutor());
        this.child = ZnodePath.child(path, "touch"); // the name that Curator uses
        this.refreshInterval = ttl.dividedBy(2);
        this.options = CreateOptions.of(CreateMode.PERSISTENT_WITH_TTL).withTtl(ttl);
        this.listener = listener;
        this.wanted = new Update(data, CompletableFuture.completedFuture(null));
    }

    @Override
    public TtlNode start() {
        if (!started.getAndSet(true)) {
            tell(this::refresh);
            begin();
        }
        return this;
    }

    private void refresh() {
        roundDue = true;
        refresh = RecipeTimer.after(refreshInterval, () -> tell(this::refresh));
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

    @Override
    public CompletableFuture<Void> updateAsync(byte[] data) {
        Update update = new Update(data, new CompletableFuture<>());
        tell(() -> {
            pending.add(update);
            wanted = update;
            roundDue = true;
        });
        serial.execute(() -> {
            if (isEnded()) {
                RecipeUtils.forward(ended, update.done());
            }
        });
        return RecipeUtils.unwrapFailures(update.done());
    }

    @Override
    public CompletableFuture<Void> closeAsync() {
        tell(() -> stop(new CancellationException("no longer announced: " + path)));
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
            absent(Absence.SUSPENDED); // no session owns the znode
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
        // The event enters the queue twice. So it cannot overtake a reply that arrived while the read was sent.
        var added = client.addWatchAsync(
                path, AddWatchMode.PERSISTENT, event -> serial.execute(() -> tell(() -> roundDue |= !reading)));
        added.whenComplete((registration, error) -> serial.execute(() -> {
            if (error != null) {
                watchedSession = 0; // the next round tries again
            } else {
                closeWatch(); // that of an earlier session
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
        } else if (node.holds(update.data()) || (update.equals(stored) && storedIn == node.czxid())) {
            stored(update, node.czxid());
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
        stored(update, stat.czxid());
        roundDone();
    }

    private void written(Update update, Stat stat) {
        stored(update, stat.czxid());
        touch();
    }

    /** Completes an update before the round ends, because other clients can write the znode meanwhile. */
    private void stored(Update update, long in) {
        stored = update;
        storedIn = in;
        while (!update.done().isDone() && !pending.isEmpty()) {
            pending.remove().done().complete(null); // later data replace those of earlier updates
        }
    }

    private void touch() {
        onReply(client.setDataAsync(child, NOTHING, BatonClient.ANY_VERSION), stat -> roundDone(), error -> {
            if (RecipeUtils.failureOf(error) == NodeFailure.CONFLICT) {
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
        // another client can have created another znode at this path
        if (isUp() && (!present || czxid != storedIn)) {
            czxid = storedIn;
            present = true;
            established.complete(null);
            listener.present(storedIn);
        }
    }

    /** @param update the data of the request; null if it had none */
    private void failed(@Nullable Update update, Throwable error) {
        inRound = false;
        reading = false;
        roundDue = true;
        NodeFailure failure = RecipeUtils.failureOf(error);
        if (failure == NodeFailure.REFUSED && (update == null || update.equals(wanted))) {
            refused(update != null, error);
        }
        boolean atOnce = failure == NodeFailure.CONFLICT || failure == NodeFailure.OUTCOME_UNKNOWN;
        if (!atOnce || ++conflicts > CONFLICTS_AT_ONCE_MAX) {
            backOff();
        }
    }

    /** Continues with the former data if the server refuses only new ones. Otherwise reports the znode as absent. */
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
        if (RecipeUtils.isFinal(error)) {
            listener.absent(Absence.CLIENT_CLOSED);
        } else {
            LOG.warn("the client no longer keeps a znode path={}", path, error);
        }
    }

    private void stop(Throwable cause) {
        end();
        present = false;
        closeWatch();
        RecipeUtils.cancel(refresh);
        failPending(cause);
        established.completeExceptionally(cause);
        ended.completeExceptionally(cause);
    }

    private void failPending(Throwable cause) {
        while (!pending.isEmpty()) {
            pending.remove().done().completeExceptionally(cause);
        }
    }

    private void closeWatch() {
        if (watch != null) {
            watch.close();
            watch = null;
        }
    }
}
