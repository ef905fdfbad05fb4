package dev.baton.client.internal.mirror;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.NoAuthException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.ResponseTooLargeException;
import dev.baton.client.error.ServerErrorException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.ExponentialBackoff;
import dev.baton.client.internal.FailureLog;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.mirror.TreeCopy;
import dev.baton.client.mirror.TreeMirror;
import dev.baton.client.mirror.TreeMirrorInput;
import dev.baton.client.mirror.TreeMirrorOutput;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.data.AddWatchMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link TreeMirror} against a client. Every step holds a lock. Nearly all steps run on the client's event loop,
 * so inputs arrive in server order. Listeners run on the callback thread, without the lock.
 */
public final class TreeMirrorDriver implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(TreeMirrorDriver.class);
    private static final int READS_AT_A_TIME = 512;
    private static final ExponentialBackoff BACKOFF =
            new ExponentialBackoff(Duration.ofMillis(20), Duration.ofMillis(1_280));

    private final RecipeContext context;
    private final BatonClient client;
    private final String root;
    private final TreeMirror.Scope scope;
    private final TreeMirror mirror;
    private final FailureLog failureLog;
    private final @Nullable Observer observer;
    private final List<Subscription> subscriptions = new ArrayList<>();
    private final ReentrantLock lock = new ReentrantLock();
    private final Deque<TreeMirrorOutput.Ask> pendingReads = new ArrayDeque<>();
    private final EventFutures<Void> readyFutures = new EventFutures<>(this::observeReady);
    /**
     * Completes after the initial load. If it fails with a permission error, it is replaced by a new future, so that
     * callers can wait again after adding credentials.
     */
    private volatile CompletableFuture<Void> ready = new CompletableFuture<>();

    private final AtomicBoolean started = new AtomicBoolean();
    private int reading;
    private int failures;

    private boolean retrying;
    private boolean watching;
    private boolean watchRequested;
    private long watchEpoch;
    private boolean closed;
    private volatile Freshness freshness = new Freshness(Freshness.Level.STALE, Instant.now(), 0);
    private volatile @Nullable ListenerRegistration states;
    private volatile ListenerRegistration credentials = () -> {};
    private @Nullable ListenerRegistration watch;

    /** Receives the items. The methods are called one at a time. */
    public interface Listener {
        /** Called once with the current state: one change per znode, followed by {@code Resynced}. */
        void begin(List<StreamItem> state);

        /** Called for each subsequent item. */
        void item(StreamItem item);

        /** Called when the cache is closed. */
        void ended();
    }

    /**
     * Observes the cached tree on behalf of a recipe, bypassing the callback thread. Its methods must be fast and must
     * not run user code.
     */
    public interface Observer {
        /** Called for each change to the cached tree, with the lock held. */
        void changed(StreamItem.Change change);

        /**
         * Called after the mirror has handled an input, and when the driver is closed. It runs with the driver's lock
         * held, so it may read the cached tree but must not call out to other code.
         */
        void stepped();
    }

    /** A registered listener. All fields except {@code closed} are guarded by the driver's lock. */
    private final class Subscription implements ListenerRegistration {
        final Listener listener;
        final Executor thread;
        boolean begun;
        volatile boolean closed;

        Subscription(Listener listener, Executor thread) {
            this.listener = listener;
            this.thread = thread;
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
            } else if (item instanceof StreamItem.Resynced) {
                begin();
            }
        }

        /** Calls the listener on its thread, unless its registration has been closed by then. */
        private void tell(Runnable call) {
            thread.execute(() -> {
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
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.root = Arguments.anyPath(root);
        this.scope = scope;
        this.mirror = new TreeMirror(root, scope);
        this.observer = observer;
        this.failureLog = new FailureLog(LOG, root);
    }

    /** Creates a driver that mirrors a znode and all its descendants. */
    public static TreeMirrorDriver ofSubtree(BatonClient client, String root, boolean withData) {
        return new TreeMirrorDriver(
                client, root, withData ? TreeMirror.Scope.SUBTREE : TreeMirror.Scope.SUBTREE_STATS, null);
    }

    /** Creates a driver that mirrors the children of a znode, either with their data or as names only. */
    public static TreeMirrorDriver ofChildren(BatonClient client, String root, boolean withData, Observer observer) {
        return new TreeMirrorDriver(
                client, root, withData ? TreeMirror.Scope.CHILDREN : TreeMirror.Scope.CHILD_NAMES, observer);
    }

    /** Starts the mirror, unless it has already been started or closed. */
    public void start() {
        if (started.get() || started.getAndSet(true)) {
            return;
        }
        ListenerRegistration listening = context.addStateListener(this::stateChanged);
        states = listening;
        credentials = context.addAuthListener(this::again);
        if (freshness.level() == Freshness.Level.ENDED) {
            listening.close();
            credentials.close();
        } else if (client.state().isFinal()) {
            close();
        } else if (client.state().isConnected()) {
            step(new TreeMirrorInput.Up(false));
        }
    }

    public CompletableFuture<Void> ready() {
        return readyFutures.get();
    }

    private CompletableFuture<Void> observeReady() {
        start();
        return context.observe(ready);
    }

    /** Returns whether the initial load finished within the timeout, or false if the driver is closed first. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        try {
            return context.awaitCompletion(this::ready, timeout);
        } catch (CancellationException e) {
            return false;
        }
    }

    /** Adds a listener, which is first called when the initial load has finished, on the callback thread. */
    public ListenerRegistration addListener(Listener listener) {
        return add(new Subscription(listener, context::callback));
    }

    /** Adds a listener that runs on the user's executor. */
    public ListenerRegistration addListener(Listener listener, Executor executor) {
        return add(new Subscription(listener, context.callbacksOn(executor)));
    }

    private ListenerRegistration add(Subscription added) {
        Listener listener = added.listener;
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

    /** Runs a query against the mirror. Returns null until the initial load has finished. */
    public <T> @Nullable T look(Function<TreeMirror, T> question) {
        start();
        lock.lock();
        try {
            return mirror.isSyncedOnce() ? question.apply(mirror) : null;
        } finally {
            lock.unlock();
        }
    }

    /** Runs an action with the driver's lock held, so that the mirror cannot change in the meantime. */
    private void underLock(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /** Returns a znode, or null if it does not exist or the initial load has not finished. */
    public @Nullable NodeData node(String path) {
        TreeCopy.Node node = look(copy -> copy.nodes().get(path));
        return node == null ? null : new NodeData(node.data(), node.stat());
    }

    /** Delegates to {@link TreeMirror#isReading}. Must be called on the event loop. */
    public boolean isReading(String path) {
        return mirror.isReading(path);
    }

    /** Delegates to {@link TreeMirror#isSettled}. Must be called on the event loop. */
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
            lock.unlock();
        }
        ListenerRegistration listening = states;
        if (listening != null) {
            listening.close();
        }
        credentials.close();
        ListenerRegistration watched = watch;
        if (watched != null) {
            watched.close();
        }
        ready.cancel(false);
    }

    private void stateChanged(ConnectionStateChange change) {
        ConnectionState now = change.state();
        if (now.isConnected()) {
            step(new TreeMirrorInput.Up(!change.opensNewSession() && watching));
        } else if (now != ConnectionState.CONNECTING) {
            if (now == ConnectionState.LOST) {
                // The watch was lost with the session, and any addWatch request still in flight will fail.
                watching = false;
            }
            step(new TreeMirrorInput.Down());
            if (now.isFinal()) {
                close();
            }
        }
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
                    case RETRY -> retryLater();
                    case YIELD -> context.scheduleNanos(0, () -> step(new TreeMirrorInput.Resume()));
                }
            }
            stepped();
            startReads();
        } finally {
            lock.unlock();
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

    private void retryLater() {
        if (!mirror.isSyncedOnce()
                && !mirror.denied().isEmpty()
                && mirror.nodes().isEmpty()) {
            CompletableFuture<Void> refused = ready;
            ready = new CompletableFuture<>();
            refused.completeExceptionally(notPermitted(mirror.denied().first()));
        }
        // Schedule at most one retry. Adding credentials starts another resync, which may fail while a retry is already
        // pending.
        if (!retrying) {
            retrying = true;
            context.scheduleNanos(BACKOFF.pauseNanos(++failures), this::retry);
        }
    }

    private void retry() {
        underLock(() -> retrying = false);
        if (freshness.level() != Freshness.Level.LIVE) {
            again();
        }
    }

    private BatonException notPermitted(String path) {
        return ServerErrorException.of(ErrorCode.NO_AUTH, new ErrorContext("cache", path, client.lastZxid()));
    }

    /**
     * Throws a {@link NoAuthException} if a path is missing from the cached tree because the client is not permitted to
     * read it or one of its ancestors.
     */
    public void requireReadable(String path) {
        underLock(() -> {
            if (!mirror.denied().isEmpty() && !mirror.nodes().containsKey(path)) {
                for (int end = path.length(); end >= 0; end = path.lastIndexOf('/', end - 1)) {
                    String ancestor = end == 0 ? ZnodePath.ROOT : path.substring(0, end);
                    if (mirror.denied().contains(ancestor)) {
                        BatonException error = notPermitted(ancestor);
                        error.fillInStackTrace();
                        throw error;
                    }
                }
            }
        });
    }

    /** Returns the paths that the client was not permitted to read. */
    public List<String> denied() {
        List<String> paths = new ArrayList<>();
        underLock(() -> paths.addAll(mirror.denied()));
        return List.copyOf(paths);
    }

    private void again() {
        if (client.state().isConnected()) {
            step(new TreeMirrorInput.Up(watching));
        }
    }

    /**
     * Adds the watch, unless a request for it is already in flight. The client retries that request itself after a
     * connection loss.
     */
    private void requestWatch(long epoch) {
        watchEpoch = epoch;
        if (watchRequested) {
            return;
        }
        if (watching) {
            context.execute(() -> step(new TreeMirrorInput.Watching(watchEpoch, watching)));
            return;
        }
        watchRequested = true;
        client.addWatchAsync(root, AddWatchMode.PERSISTENT_RECURSIVE, this::onEvent)
                .whenComplete(this::watchAnswered);
    }

    private void watchAnswered(@Nullable ListenerRegistration registration, @Nullable Throwable error) {
        if (error != null) {
            failureLog.failed("cannot watch a subtree; its cache or view is out of date until a retry succeeds", error);
        }
        lock.lock();
        try {
            watchRequested = false;
            watching = error == null;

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
        boolean denied = error instanceof NoAuthException;
        boolean failed = error != null && !denied && !countsAsMissing(ask, error);
        if (failed && error != null) {
            failureLog.failed("cannot read a subtree; its cache or view is out of date until a retry succeeds", error);
        }
        if (denied && !isDenied(ask.path())) {
            LOG.warn(
                    "the client is not permitted to read a znode, so it and its descendants are missing from a cache"
                            + " or view; add credentials or change the ACL path={}",
                    ask.path());
        }
        lock.lock();
        try {
            reading--;
            step(new TreeMirrorInput.Answer(ask, stat, data, names, client.lastZxid(), failed, denied));
        } finally {
            lock.unlock();
        }
    }

    private boolean isDenied(String path) {
        lock.lock();
        try {
            return mirror.denied().contains(path);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Returns whether to treat a failed read as a missing znode. Besides a znode that does not exist, this applies to a
     * child whose data exceeds the frame limit, if only the root's children are mirrored. An oversized child list is
     * still a failure.
     */
    private boolean countsAsMissing(TreeMirrorOutput.Ask ask, Throwable error) {
        if (scope.isChildren()
                && error instanceof ResponseTooLargeException
                && ask.what() != TreeMirrorOutput.What.CHILDREN) {
            LOG.warn("cannot read a child znode because it exceeds maxFrameBytes path={}", ask.path(), error);
            return true;
        }
        return error instanceof NoNodeException;
    }
}
