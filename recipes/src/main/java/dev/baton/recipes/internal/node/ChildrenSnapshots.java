package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.mirror.TreeMirrorDriver;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Mirrors the children of a znode and combines the changes into immutable snapshots. The parent need not exist.
 *
 * <p>A snapshot is delayed until no read is in flight, so it usually contains all changes that happened together. A
 * child that is replaced in one transaction is never missing. While disconnected, the last snapshot is marked as not
 * current, as are snapshots from a read-only server.
 */
public final class ChildrenSnapshots implements AutoCloseable {
    /** The number of pending changes after which a snapshot is published without waiting for the reads in flight. */
    private static final int CHANGES_MAX = 256;

    /** Snapshots with at least this many children are built on a worker thread, so that they do not delay pings. */
    private static final int LARGE = 1_000;

    private static final byte[] NO_DATA = {};

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final TreeMirrorDriver mirror;
    private final Consumer<Snapshot> listener;
    private final CompletableFuture<Snapshot> ready = new CompletableFuture<>();

    /**
     * The paths that have changed since the last snapshot that included them, each mapped to whether its data has
     * changed.
     */
    private final Map<String, Boolean> changed = new HashMap<>();

    private int changes;

    /** Whether a worker is building the next snapshot. Changes accumulate meanwhile. */
    private boolean building;
    /** Whether the last snapshot included all the children known to the connected server. */
    private boolean complete;

    private Snapshot snapshot = new Snapshot(Collections.emptyNavigableMap(), false, Set.of());

    private boolean closed;

    /** A child znode with its data and stat. */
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
     * A snapshot of all children.
     *
     * @param entries the children, sorted by name; immutable
     * @param current whether the client is connected to a server with a quorum, and has read everything since
     *     connecting
     * @param departed the names of the children that were changed and then deleted since the previous snapshot, so that
     *     no snapshot showed the change
     */
    public record Snapshot(NavigableMap<String, Entry> entries, boolean current, Set<String> departed) {}

    private ChildrenSnapshots(BatonClient client, String path, boolean withData, Consumer<Snapshot> listener) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        this.listener = listener;
        this.mirror = TreeMirrorDriver.ofChildren(client, path, withData, new Collector());
    }

    /**
     * Starts tracking the children of a znode.
     *
     * @param withData false for entries with no data and an all-zero stat
     * @param listener receives each snapshot, in order, on the event loop
     */
    public static ChildrenSnapshots start(
            BatonClient client, String path, boolean withData, Consumer<Snapshot> listener) {
        ChildrenSnapshots children = new ChildrenSnapshots(client, path, withData, listener);
        children.context.runOnLoop(children.mirror::start);
        return children;
    }

    /**
     * Returns a future that completes with the first complete snapshot. It fails when the client is closed or a server
     * rejects its credentials.
     */
    public CompletableFuture<Snapshot> ready() {
        return Futures.copyOf(ready);
    }

    /** Returns the paths that the client was not permitted to read: children, or the znode itself. */
    public List<String> denied() {
        return mirror.denied();
    }

    /** Stops tracking the children. The listener receives no further snapshots. */
    @Override
    public void close() {
        context.runOnLoop(() -> {
            closed = true;
            ready.cancel(false);
            mirror.close();
        });
    }

    private void tell(Snapshot next, boolean isComplete) {
        if (!closed) {
            listener.accept(next);
            if (isComplete) {
                ready.complete(next);
            }
        }
    }

    /** The new state of a child; {@code node} is null if the child was deleted. */
    private record Change(String path, @Nullable NodeData node, boolean ofData) {}

    private static Snapshot withChanges(Snapshot before, List<Change> changes, boolean current) {
        NavigableMap<String, Entry> entries = new TreeMap<>(before.entries());
        Set<String> departed = new HashSet<>();
        for (Change change : changes) {
            String name = ZnodePath.name(change.path());
            NodeData node = change.node();
            if (node != null) {
                byte[] data = node.data();
                entries.put(name, new Entry(name, data == null ? NO_DATA : data, node.stat()));
            } else if (entries.remove(name) != null && change.ofData()) {
                departed.add(name);
            }
        }
        return new Snapshot(Collections.unmodifiableNavigableMap(entries), current, Set.copyOf(departed));
    }

    private final class Collector implements TreeMirrorDriver.Observer {
        @Override
        public void changed(StreamItem.Change change) {
            changes++;
            if (change.type() == StreamItem.ChangeType.DELETED) {
                changed.putIfAbsent(change.path(), false);
            } else {
                changed.put(change.path(), change.type() == StreamItem.ChangeType.DATA_CHANGED);
            }
        }

        @Override
        public void stepped() {
            if (building) {
                return;
            }
            Freshness.Level level = mirror.freshness().level();
            if (level == Freshness.Level.LIVE) {
                if (mirror.isSettled() ? !changed.isEmpty() || !complete : changes >= CHANGES_MAX) {
                    complete = mirror.isSettled();
                    publishChanges();
                }
            } else if (complete) {
                complete = false;
                changed.replaceAll((child, ofData) -> false);
                publish(new Snapshot(snapshot.entries(), false, Set.of()));
            }
            if (level == Freshness.Level.ENDED) {
                context.execute(() -> ready.completeExceptionally(
                        new ClientClosedException(Failures.context("follow", path, client), Applied.NO)));
            }
        }

        /** Publishes a new snapshot with the changes to all children that the mirror is not currently reading. */
        private void publishChanges() {
            List<Change> settled = new ArrayList<>();
            changed.entrySet()
                    .removeIf(child -> !mirror.isReading(child.getKey())
                            && settled.add(new Change(child.getKey(), mirror.node(child.getKey()), child.getValue())));
            changes = 0;
            Snapshot before = snapshot;
            boolean current = complete && client.state() != ConnectionState.READ_ONLY;
            if (before.entries().size() + settled.size() < LARGE) {
                publish(withChanges(before, settled, current));
                return;
            }
            building = true;
            context.offload(() -> withChanges(before, settled, current)).thenAccept(next -> {
                building = false;
                publish(next);
                stepped();
            });
        }

        private void publish(Snapshot next) {
            snapshot = next;
            boolean isComplete = complete;
            context.execute(() -> tell(next, isComplete));
        }
    }
}
