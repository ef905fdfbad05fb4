package dev.baton.client;

import dev.baton.client.internal.Arguments;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * A batch of reads that {@link BatonClient#multiRead(ReadBatch)} sends in one request. Each read succeeds or fails
 * independently. Instances are immutable: adding a read returns a new batch.
 *
 * <p>Recent releases of Apache ZooKeeper reject a batch of more than 1,000 reads ({@code zookeeper.multiRead.maxOps}).
 */
public final class ReadBatch {
    /** The empty batch, from which all others are built. */
    public static final ReadBatch EMPTY = new ReadBatch(List.of());

    private final List<Item> items;

    private ReadBatch(List<Item> items) {
        this.items = items;
    }

    /** Adds a read of a znode's data. Its result is a {@link ReadResult.Data}. */
    public ReadBatch getData(String path) {
        return plus(new Item(Arguments.anyPath(path), false));
    }

    /** Adds a read of the names of a znode's children. Its result is a {@link ReadResult.ChildNames}. */
    public ReadBatch getChildren(String path) {
        return plus(new Item(Arguments.anyPath(path), true));
    }

    /** Returns the number of reads. */
    public int size() {
        return items.size();
    }

    List<Item> items() {
        return items;
    }

    private ReadBatch plus(Item item) {
        List<Item> longer = new ArrayList<>(items.size() + 1);
        longer.addAll(items);
        longer.add(item);
        return new ReadBatch(Collections.unmodifiableList(longer));
    }

    record Item(String path, boolean children) {}
}
