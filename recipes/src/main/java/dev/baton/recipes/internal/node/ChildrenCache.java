package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.WatchedEvent;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.data.AddWatchMode;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import dev.baton.recipes.internal.statemachine.NodeFailure;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a current copy of a node's children and their data, with one persistent watch. The node need not exist.
 *
 * <p>Without a connection, the copy stays and is marked as not current. The cache adds the watch before the first read.
 * After each reconnection it reads everything again, since the watch does not report events of the disconnection. It
 * reports a snapshot only when no read is in flight. So one snapshot usually contains all changes that happened
 * together.
 */
public final class ChildrenCache implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(ChildrenCache.class);
    private static final int CHANGES_UNTOLD_MAX = 256;
    private static final int READS_AT_A_TIME = 512;

    private static final byte[] NO_DATA = {};
    private static final Stat NO_STAT = new Stat(0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0);

    private final BatonClient client;
    private final String path;
    private final boolean withData;
    private final Consumer<Snapshot> listener;
    private final SerialExecutor serial = new SerialExecutor();
    private final CompletableFuture<Snapshot> ready = new CompletableFuture<>();

    // only tasks of serial use these
    private final NavigableMap<String, Entry> entries = new TreeMap<>();
    private final Set<String> reading = new HashSet<>();
    private final Deque<String> due = new ArrayDeque<>(); // the names in reading without a request yet
    private final Set<String> changed = new HashSet<>(); // in a way that no snapshot has reported yet
    private final Set<String> parted = new HashSet<>();
    private @Nullable ListenerRegistration states;
    private @Nullable ListenerRegistration watch;
    private long watchedSession;
    private boolean up;
    private boolean listing;
    private boolean retrying;
    private boolean loaded;
    private boolean closed;
    private int untold;
    private int failures;

    private volatile Snapshot snapshot = new Snapshot(Collections.emptyNavigableMap(), false, false, Set.of());

    /** One child. */
    public record Entry(String name, byte[] data, Stat stat) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entry that
                    && name.equals(that.name)
                    && Arrays.equals(data, that.data)
                    && stat.equals(that.stat);
        }

        @Override
        public int hashCode() {
            return 31 * name.hashCode() + stat.hashCode();
        }
    }

    /**
     * All children at one moment.
     *
     * @param entries by name, in the order of names; immutable
     * @param current whether the client is connected and has read everything since then
     * @param loaded whether the client has read the children at least once
     * @param departed names of the children that were deleted since the previous snapshot, after a change that no
     *     snapshot has reported
     */
    public record Snapshot(
            NavigableMap<String, Entry> entries, boolean current, boolean loaded, Set<String> departed) {}

    private ChildrenCache(BatonClient client, String path, boolean withData, Consumer<Snapshot> listener) {
        this.client = ClientHooks.onEventLoop(client);
        this.path = path;
        this.withData = withData;
        this.listener = listener;
    }

    /**
     * Starts to follow a node.
     *
     * @param listener receives each snapshot, one at a time, in order; it must not run code of the user
     */
    public static ChildrenCache start(BatonClient client, String path, Consumer<Snapshot> listener) {
        return start(new ChildrenCache(client, path, true, listener));
    }

    /** Starts to follow only the names of the children. The entries have no data, and a stat of zeros. */
    public static ChildrenCache startWithoutData(BatonClient client, String path, Consumer<Snapshot> listener) {
        return start(new ChildrenCache(client, path, false, listener));
    }

    private static ChildrenCache start(ChildrenCache children) {
        children.serial.execute(children::begin);
        return children;
    }

    /** Returns the latest snapshot. */
    public Snapshot snapshot() {
        return snapshot;
    }

    /**
     * Returns a future that completes with the first complete snapshot. It fails when the client is closed or a server
     * rejects its credentials.
     */
    public CompletableFuture<Snapshot> ready() {
        return ready.copy();
    }

    /** Stops following the node. The listener receives no further snapshots. */
    @Override
    public void close() {
        serial.execute(() -> {
            closed = true;
            up = false;
            if (states != null) {
                states.close();
            }
            if (watch != null) {
                watch.close();
            }
            ready.cancel(false);
        });
    }

    private void begin() {
        states = ClientHooks.addListener(client, change -> serial.execute(() -> onStateChange(change)));
        ConnectionState state = client.state();
        if (state.isFinal()) {
            end();
        } else if (state == ConnectionState.CONNECTED) {
            sessionUp(client.sessionId());
        }
    }

    private void end() {
        ready.completeExceptionally(new ClientClosedException(RecipeUtils.context("follow", path, client), Applied.NO));
        sessionDown();
    }

    private void onStateChange(ConnectionStateChange change) {
        if (closed) {
            return;
        }
        switch (change.state()) {
            case CONNECTED -> sessionUp(change.newSessionId());
            case CONNECTING, SUSPENDED, READ_ONLY, LOST -> sessionDown();
            case AUTH_FAILED, CLOSED -> end();
        }
    }

    private void sessionDown() {
        up = false;
        due.forEach(reading::remove);
        due.clear();
        changed.clear();
        if (snapshot.current()) {
            tell();
        }
    }

    private void sessionUp(long session) {
        up = true;
        failures = 0;
        if (session != watchedSession) {
            watchedSession = session;
            client.addWatchAsync(path, AddWatchMode.PERSISTENT_RECURSIVE, event -> serial.execute(() -> onEvent(event)))
                    .whenComplete((registration, error) -> serial.execute(() -> watched(registration, error)));
        }
        list();
    }

    private void watched(@Nullable ListenerRegistration registration, @Nullable Throwable error) {
        if (registration == null) {
            watchedSession = 0;
            retry(error);
        } else if (closed) {
            registration.close();
        } else {
            watch = registration;
        }
    }

    private void list() {
        listing = true;
        client.getChildrenAsync(path)
                .whenComplete((children, error) -> serial.execute(() -> {
                    listing = false;
                    if (error == null) {
                        listed(children.names());
                    } else if (CallbackFuture.unwrapped(error) instanceof NoNodeException) {
                        listed(List.of());
                    } else {
                        retry(error);
                    }
                }));
    }

    private void listed(List<String> names) {
        if (closed) {
            return;
        }
        loaded = true;
        entries.keySet().retainAll(new HashSet<>(names));
        names.forEach(this::appeared);
        untold++;
        publishIfIdle();
    }

    private void onEvent(WatchedEvent event) {
        if (closed
                || !ZnodePath.parent(event.path()).equals(path)
                || event.path().equals(path)) {
            return;
        }
        String name = ZnodePath.name(event.path());
        if (event.type() == WatchEventType.NODE_DELETED) {
            if (changed.remove(name)) {
                parted.add(name);
            }
            // The same transaction can have created the child again. The reply to a read shows its whole effect.
            read(name);
            publishIfIdle();
        } else {
            if (event.type() == WatchEventType.NODE_DATA_CHANGED) {
                changed.add(name);
            } else {
                parted.remove(name);
            }
            appeared(name);
            publishIfIdle();
        }
    }

    /** Handles the name of an existing child. */
    private void appeared(String name) {
        if (withData) {
            read(name);
        } else if (up) {
            put(new Entry(name, NO_DATA, NO_STAT));
        }
    }

    /**
     * Reads a child, unless a read of it is in flight. One read at a time is enough, since a reply that comes after an
     * event shows its change.
     */
    private void read(String name) {
        if (up && reading.add(name)) {
            due.add(name);
            readDue();
        }
    }

    /**
     * Reads a few children at a time. The number of requests in flight is limited, and other users of the client need
     * some of them.
     */
    private void readDue() {
        while (!due.isEmpty() && reading.size() - due.size() < READS_AT_A_TIME) {
            request(due.remove());
        }
    }

    private void request(String name) {
        String child = ZnodePath.child(path, name);
        CompletableFuture<Optional<Entry>> read = withData
                ? client.getDataAsync(child)
                        .thenApply(node ->
                                Optional.of(new Entry(name, node.data() == null ? NO_DATA : node.data(), node.stat())))
                : client.existsAsync(child).thenApply(stat -> stat.map(found -> new Entry(name, NO_DATA, NO_STAT)));
        read.whenComplete((entry, error) -> serial.execute(() -> {
            reading.remove(name);
            readDue();
            if (error != null) {
                readFailed(name, CallbackFuture.unwrapped(error));
            } else if (entry.isPresent()) {
                put(entry.get());
            } else {
                remove(name);
            }
            publishIfIdle();
        }));
    }

    private void remove(String name) {
        if (entries.remove(name) != null) {
            untold++;
        }
    }

    private void put(Entry entry) {
        Entry former = entries.put(entry.name(), entry);
        if (!entry.equals(former)) {
            untold++;
        }
    }

    private void readFailed(String name, Throwable error) {
        if (error instanceof NoNodeException || RecipeUtils.failureOf(error) == NodeFailure.REFUSED) {
            if (!(error instanceof NoNodeException) && !RecipeUtils.isFinal(error)) {
                LOG.warn("the client cannot read a child path={} name={}", path, name, error);
            }
            if (!RecipeUtils.isFinal(error)) {
                remove(name);
            }
        } else {
            retry(error);
        }
    }

    /** Reads everything again after a while. After a broken connection, the reconnection does so. */
    private void retry(@Nullable Throwable error) {
        if (closed || !up || retrying || (error != null && RecipeUtils.isFinal(CallbackFuture.unwrapped(error)))) {
            return;
        }
        retrying = true;
        var unused = RecipeTimer.afterNanos(
                RecipeTimer.pauseNanos(++failures),
                () -> serial.execute(() -> {
                    retrying = false;
                    if (up && !closed) {
                        sessionUpAgain();
                    }
                }));
    }

    private void sessionUpAgain() {
        int before = failures;
        sessionUp(client.sessionId());
        failures = before;
    }

    private void publishIfIdle() {
        boolean atRest = reading.isEmpty() && !listing && !retrying;
        if (up && loaded && ((atRest && (untold > 0 || !snapshot.current())) || untold >= CHANGES_UNTOLD_MAX)) {
            tell();
        }
    }

    private void tell() {
        if (closed) {
            return;
        }
        untold = 0;
        boolean current = up && loaded && reading.isEmpty() && !listing;
        changed.retainAll(reading);
        snapshot = new Snapshot(
                Collections.unmodifiableNavigableMap(new TreeMap<>(entries)), current, loaded, Set.copyOf(parted));
        parted.clear();
        listener.accept(snapshot);
        if (current) {
            failures = retrying ? failures : 0;
            ready.complete(snapshot);
        }
    }
}
