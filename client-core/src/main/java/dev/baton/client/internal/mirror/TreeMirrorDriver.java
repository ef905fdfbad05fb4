package dev.baton.client.internal.mirror;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.ResponseTooLargeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.mirror.TreeCopy;
import dev.baton.client.mirror.TreeMirror;
import dev.baton.client.mirror.TreeMirrorInput;
import dev.baton.client.mirror.TreeMirrorOutput;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.data.AddWatchMode;
import dev.baton.data.Stat;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Runs a {@link TreeMirror} with a client. Each step holds a lock. Nearly all steps run on the event loop of the client,
 * so the inputs have the order of the server. Listeners run on the callback thread, without the lock.
 */
public final class TreeMirrorDriver implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(TreeMirrorDriver.class);
    private static final int READS_AT_A_TIME = 512;
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(20), Duration.ofMillis(1_280));

    private final BatonClient client;
    private final String root;
    private final TreeMirror.Scope scope;
    private final TreeMirror mirror;
    private final @Nullable Observer observer;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<TreeMirrorOutput.Ask> pendingReads = new ArrayDeque<>();
    private final CompletableFuture<Void> ready = new CompletableFuture<>();
    private final AtomicBoolean started = new AtomicBoolean();
    private int reading;
    private int failures;
    private boolean watchedBefore;
    private boolean watching;
    private boolean watchRequested;
    private long watchEpoch;
    private boolean closed;
    private volatile Freshness freshness = new Freshness(Freshness.Level.STALE, Instant.now(), 0);
    private volatile @Nullable ListenerRegistration states;
    private @Nullable ListenerRegistration watch;

    /** Receives the items. All methods run on the callback thread, one at a time. */
    public interface Listener {
        /** Receives the present state, once: a change for each znode, and then the end of the comparison. */
        void begin(List<StreamItem> state);

        /** Receives each further item. */
        void item(StreamItem item);

        /** The cache was closed. */
        void ended();
    }

    /**
     * Follows the copy for a recipe, without the callback thread. The methods must be fast and run no code of the user.
     */
    public interface Observer {
        /** Receives a change of the copy, under the lock. */
        void changed(StreamItem.Change change);

        /** Runs after each step and after the end, under the lock. It can read the copy, but must call no other code. */
        void stepped();

        /** Runs after {@link #stepped}, without the lock. */
        void deliver();
    }

    /** A listener. The lock guards its fields, except for {@code closed}. */
    private final class Subscription implements ListenerRegistration {
        final Listener listener;
        boolean begun;
        volatile boolean closed;

        Subscription(Listener listener) {
            this.listener = listener;
        }

        void begin() {
            begun = true;
            List<StreamItem> state = new ArrayList<>(mirror.nodes().size() + 1);
            mirror.nodes()
                    .forEach((path, node) -> state.add(new StreamItem.Change(
                            StreamItem.ChangeType.PRESENT, path, node.stat().mzxid(), node.stat(), node.data())));
            state.add(new StreamItem.Resynced(0, mirror.zxid()));
            tell(() -> listener.begin(state));
        }

        void item(StreamItem item) {
            if (begun) {
                tell(() -> listener.item(item));
            } else if (item.kind() == StreamItem.Kind.RESYNCED) {
                begin();
            }
        }

        /** Calls the listener on the callback thread, unless the registration was closed before. */
        private void tell(Runnable call) {
            ClientHooks.runCallback(client, () -> {
                if (!closed) {
                    call.run();
                }
            });
        }

        @Override
        public void close() {
            closed = true;
            underLock(() -> subscriptions.remove(this));
        }
    }

    private TreeMirrorDriver(BatonClient client, String root, TreeMirror.Scope scope, @Nullable Observer observer) {
        this.client = ClientHooks.onEventLoop(client);
        this.root = root;
        this.scope = scope;
        this.mirror = new TreeMirror(root, scope);
        this.observer = observer;
    }

    /** Returns a copy of a znode and all its descendants. */
    public static TreeMirrorDriver ofSubtree(BatonClient client, String root, boolean withData) {
        return new TreeMirrorDriver(
                client, root, withData ? TreeMirror.Scope.SUBTREE : TreeMirror.Scope.SUBTREE_STATS, null);
    }

    /** Returns a copy of the children of a znode. Without data, it has only their names. */
    public static TreeMirrorDriver ofChildren(BatonClient client, String root, boolean withData, Observer observer) {
        return new TreeMirrorDriver(
                client, root, withData ? TreeMirror.Scope.CHILDREN : TreeMirror.Scope.CHILD_NAMES, observer);
    }

    /** Starts the mirror, unless it was started or closed before. */
    public void start() {
        if (started.get() || started.getAndSet(true)) {
            return;
        }
        ListenerRegistration listening = ClientHooks.addListener(client, this::stateChanged);
        states = listening;
        if (freshness.level() == Freshness.Level.ENDED) {
            listening.close();
        } else if (client.state().isFinal()) {
            close();
        } else if (isUp(client.state())) {
            step(new TreeMirrorInput.Up(false));
        }
    }

    public CompletableFuture<Void> ready() {
        start();
        return CallbackFuture.of(ready.copy(), task -> ClientHooks.runCallback(client, task), unused -> {});
    }

    /** Returns whether the copy was complete in time. The result is false if the driver is closed before. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        if (ClientHooks.isCallbackThread(client)) {
            throw new IllegalStateException("blocking call on the client's callback thread; use ready()");
        }
        start();
        try {
            ready.get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | CancellationException e) {
            return false;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException refusal) {
                throw refusal;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Adds a listener. Its first call comes when the copy is complete. */
    public ListenerRegistration addListener(Listener listener) {
        Subscription added = new Subscription(listener);
        underLock(() -> {
            if (closed) {
                added.tell(() -> listener.begin(List.of()));
                added.tell(listener::ended);
                return;
            }
            subscriptions.add(added);
            if (mirror.isSyncedOnce()) {
                added.begin();
            }
        });
        start();
        return added;
    }

    public Freshness freshness() {
        return freshness;
    }

    /** Reads from the copy. Returns null before the copy is complete for the first time. */
    public <T> @Nullable T look(Function<TreeMirror, T> question) {
        start();
        lock.lock();
        try {
            return mirror.isSyncedOnce() ? question.apply(mirror) : null;
        } finally {
            lock.unlock();
        }
    }

    /** Runs an action between two steps. */
    private void underLock(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /** Returns a znode; null if it does not exist, or before the copy is complete for the first time. */
    public @Nullable NodeData node(String path) {
        TreeCopy.Node node = look(copy -> copy.nodes().get(path));
        return node == null ? null : new NodeData(node.data(), node.stat());
    }

    /** Does the same as {@link TreeMirror#isReading}. Only {@link Observer#stepped} may call it. */
    public boolean isReading(String path) {
        return mirror.isReading(path);
    }

    /** Does the same as {@link TreeMirror#isSettled}. Only {@link Observer#stepped} may call it. */
    public boolean isSettled() {
        return mirror.isSettled();
    }

    @Override
    public void close() {
        lock.lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            pendingReads.clear();
            freshness = new Freshness(Freshness.Level.ENDED, Instant.now(), mirror.zxid());
            subscriptions.forEach(each -> each.tell(each.listener::ended));
            subscriptions.clear();
            stepped();
        } finally {
            unlockAndDeliver();
        }
        ListenerRegistration listening = states;
        if (listening != null) {
            listening.close();
        }
        ListenerRegistration watched = watch;
        if (watched != null) {
            watched.close();
        }
        ready.cancel(false);
    }

    private void stateChanged(ConnectionStateChange change) {
        ConnectionState now = change.state();
        if (isUp(now)) {
            step(new TreeMirrorInput.Up(!change.opensNewSession() && watching));
        } else if (now != ConnectionState.CONNECTING) {
            if (now == ConnectionState.LOST) {
                // The watches have ended with the session. A request for a watch that is in flight fails.
                watching = false;
            }
            step(new TreeMirrorInput.Down());
            if (now.isFinal()) {
                close();
            }
        }
    }

    /** Returns whether the copy can be live. Recipes do not trust a server that is cut off from its ensemble. */
    private boolean isUp(ConnectionState state) {
        return scope.isChildren() ? state == ConnectionState.CONNECTED : state.isConnected();
    }

    private void onEvent(WatchedEvent event) {
        step(new TreeMirrorInput.Event(event.type(), event.path(), event.zxid()));
    }

    private void step(TreeMirrorInput input) {
        lock.lock();
        try {
            if (closed) {
                return;
            }
            List<TreeMirrorOutput> out = new ArrayList<>();
            mirror.step(input, out);
            for (TreeMirrorOutput output : out) {
                switch (output.kind()) {
                    case WATCH -> requestWatch(((TreeMirrorOutput.Watch) output).epoch());
                    case ASK -> pendingReads.addLast((TreeMirrorOutput.Ask) output);
                    case EMIT -> emit(((TreeMirrorOutput.Emit) output).item());
                    case LEVEL -> levelChanged(((TreeMirrorOutput.Level) output).level());
                    case RETRY ->
                        ClientHooks.runOnEventLoop(
                                client, this::again, Duration.ofNanos(BACKOFF.pauseNanos(++failures)));
                }
            }
            stepped();
            startReads();
        } finally {
            unlockAndDeliver();
        }
    }

    private void emit(StreamItem item) {
        subscriptions.forEach(each -> each.item(item));
        if (observer != null && item instanceof StreamItem.Change change) {
            observer.changed(change);
        }
    }

    private void stepped() {
        if (observer != null) {
            observer.stepped();
        }
    }

    private void unlockAndDeliver() {
        lock.unlock();
        if (observer != null && !lock.isHeldByCurrentThread()) {
            observer.deliver();
        }
    }

    private void levelChanged(Freshness.Level level) {
        if (level == Freshness.Level.STALE) {
            pendingReads.clear();
        }
        freshness = new Freshness(level, Instant.now(), mirror.zxid());
        if (level == Freshness.Level.LIVE) {
            failures = 0;
            ready.complete(null);
        }
    }

    private void again() {
        if (isUp(client.state())) {
            step(new TreeMirrorInput.Up(watching));
        }
    }

    /**
     * Requests the watch, unless a request for it is in flight. After a broken connection, the client repeats that
     * request itself.
     *
     * <p>A local session can begin on a member that lags. So the watch of each later session follows a sync. Otherwise
     * old events and replies would take the copy back in time.
     */
    private void requestWatch(long epoch) {
        watchEpoch = epoch;
        if (watchRequested) {
            return;
        }
        if (watching) {
            client.syncAsync(root)
                    .whenComplete((done, error) -> step(new TreeMirrorInput.Watching(watchEpoch, error == null)));
            return;
        }
        watchRequested = true;
        CompletableFuture<ListenerRegistration> added =
                watchedBefore ? client.syncAsync(root).thenCompose(done -> addWatch()) : addWatch();
        added.whenComplete(this::watchAnswered);
    }

    private CompletableFuture<ListenerRegistration> addWatch() {
        return client.addWatchAsync(root, AddWatchMode.PERSISTENT_RECURSIVE, this::onEvent);
    }

    private void watchAnswered(@Nullable ListenerRegistration registration, @Nullable Throwable error) {
        lock.lock();
        try {
            watchRequested = false;
            watching = error == null;
            watchedBefore |= watching;
            watch = registration;
            if (closed && registration != null) {
                registration.close();
            }
        } finally {
            lock.unlock();
        }
        step(new TreeMirrorInput.Watching(watchEpoch, error == null));
    }

    private void startReads() {
        while (reading < READS_AT_A_TIME) {
            TreeMirrorOutput.Ask ask = pendingReads.pollFirst();
            if (ask == null) {
                return;
            }
            reading++;
            read(ask);
        }
    }

    private void read(TreeMirrorOutput.Ask ask) {
        switch (ask.what()) {
            case STAT ->
                client.existsAsync(ask.path())
                        .whenComplete((stat, error) ->
                                answered(ask, stat == null ? null : stat.orElse(null), null, List.of(), error));
            case DATA ->
                client.getDataAsync(ask.path())
                        .whenComplete((node, error) -> answered(
                                ask,
                                node == null ? null : node.stat(),
                                node == null ? null : node.data(),
                                List.of(),
                                error));
            case CHILDREN ->
                client.getChildrenAsync(ask.path())
                        .whenComplete((children, error) -> answered(
                                ask,
                                children == null ? null : children.stat(),
                                null,
                                children == null ? List.of() : children.names(),
                                error));
        }
    }

    private void answered(
            TreeMirrorOutput.Ask ask,
            @Nullable Stat stat,
            byte @Nullable [] data,
            List<String> names,
            @Nullable Throwable error) {
        boolean failed = error != null && !countsAsMissing(ask, error);
        boolean closing = error instanceof ClientClosedException;
        if (failed && !closing && error instanceof BatonException known && isUp(client.state())) {
            LOG.warn("a cache cannot read and tries again: {}", known.getMessage());
        }
        lock.lock();
        try {
            reading--;
            step(new TreeMirrorInput.Answer(ask, stat, data, names, client.lastZxid(), failed));
        } finally {
            unlockAndDeliver();
        }
    }

    /** Returns whether the copy continues without the znode. A copy of children cannot do without their list. */
    private boolean countsAsMissing(TreeMirrorOutput.Ask ask, Throwable error) {
        if (!scope.isChildren()) {
            return error instanceof NoNodeException || error instanceof NoAuthException;
        }
        boolean unreadable = error instanceof NoAuthException || error instanceof ResponseTooLargeException;
        if (unreadable && ask.what() != TreeMirrorOutput.What.CHILDREN) {
            LOG.warn("the client cannot read a child path={}", ask.path(), error);
            return true;
        }
        return error instanceof NoNodeException;
    }
}
