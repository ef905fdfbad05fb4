package dev.baton.recipes.internal.node;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.internal.mirror.TreeMirrorDriver;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Combines the changes of the client's copy of children into immutable snapshots. The parent need not exist.
 *
 * <p>A snapshot waits until no read is in flight, so it usually contains all changes that happened together. A child
 * that one transaction replaces is never missing. Without a connection, the last snapshot is marked as not current.
 */
public final class ChildrenSnapshots implements AutoCloseable {
    /** After so many changes, a snapshot no longer waits for the reads. */
    private static final int CHANGES_MAX = 256;

    private static final byte[] NO_DATA = {};

    private final BatonClient client;
    private final String path;
    private final TreeMirrorDriver mirror;
    private final Consumer<Snapshot> listener;
    private final SerialExecutor serial = new SerialExecutor();
    private final CompletableFuture<Snapshot> ready = new CompletableFuture<>();

    // The lock of the mirror guards these. The map has the paths that have changed since their last snapshot, and says
    // whether the data have changed.
    private final Map<String, Boolean> changed = new HashMap<>();
    private int changes;
    private Snapshot snapshot = new Snapshot(Collections.emptyNavigableMap(), false, Set.of());

    private volatile boolean closed;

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
     * @param departed names of the children that were deleted since the previous snapshot, after a change that no
     *     snapshot has reported
     */
    public record Snapshot(NavigableMap<String, Entry> entries, boolean current, Set<String> departed) {}

    private ChildrenSnapshots(BatonClient client, String path, boolean withData, Consumer<Snapshot> listener) {
        this.client = client;
        this.path = path;
        this.listener = listener;
        this.mirror = TreeMirrorDriver.ofChildren(client, path, withData, new Collector());
    }

    /**
     * Starts to follow the children of a znode.
     *
     * @param withData false for entries without data, and with a stat of zeros
     * @param listener receives each snapshot, one at a time, in order; it must not run code of the user
     */
    public static ChildrenSnapshots start(
            BatonClient client, String path, boolean withData, Consumer<Snapshot> listener) {
        ChildrenSnapshots children = new ChildrenSnapshots(client, path, withData, listener);
        children.mirror.start();
        return children;
    }

    /**
     * Returns a future that completes with the first current snapshot. It fails when the client is closed or a server
     * rejects its credentials.
     */
    public CompletableFuture<Snapshot> ready() {
        return ready.copy();
    }

    /** Stops following the znode. The listener receives no further snapshots. */
    @Override
    public void close() {
        closed = true;
        ready.cancel(false);
        mirror.close();
    }

    private void tell(Snapshot next) {
        if (!closed) {
            listener.accept(next);
            if (next.current()) {
                ready.complete(next);
            }
        }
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
            Freshness.Level level = mirror.freshness().level();
            if (level == Freshness.Level.LIVE) {
                if (mirror.isSettled() ? !changed.isEmpty() || !snapshot.current() : changes >= CHANGES_MAX) {
                    publish(withChanges());
                }
            } else if (snapshot.current()) {
                changed.replaceAll((child, ofData) -> false);
                publish(new Snapshot(snapshot.entries(), false, Set.of()));
            }
            if (level == Freshness.Level.ENDED) {
                serial.enqueue(() -> ready.completeExceptionally(
                        new ClientClosedException(RecipeUtils.context("follow", path, client), Applied.NO)));
            }
        }

        /** Returns the last snapshot with the changes of all children that the mirror does not read now. */
        private Snapshot withChanges() {
            NavigableMap<String, Entry> entries = new TreeMap<>(snapshot.entries());
            Set<String> departed = new HashSet<>();
            changed.forEach((child, ofData) -> {
                if (mirror.isReading(child)) {
                    return;
                }
                String name = ZnodePath.name(child);
                NodeData node = mirror.node(child);
                if (node != null) {
                    byte[] data = node.data();
                    entries.put(name, new Entry(name, data == null ? NO_DATA : data, node.stat()));
                } else if (entries.remove(name) != null && ofData) {
                    departed.add(name);
                }
            });
            changed.keySet().removeIf(child -> !mirror.isReading(child));
            changes = 0;
            return new Snapshot(
                    Collections.unmodifiableNavigableMap(entries), mirror.isSettled(), Set.copyOf(departed));
        }

        private void publish(Snapshot next) {
            snapshot = next;
            serial.enqueue(() -> tell(next));
        }

        @Override
        public void deliver() {
            serial.drain();
        }
    }
}
