package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.node.Batches;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import dev.baton.recipes.queue.QueueWriter.Entry;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Finds the names of items whose put has succeeded although its reply was lost. The receipt of the put has its zxid,
 * which is the czxid of the items. Confined to the event loop.
 */
final class ItemFinder {
    private static final SafeLogger LOG = SafeLogger.of(WorkQueue.class);
    private static final int READS_AT_ONCE = 32;
    private static final String GONE = "gone-";

    private record Item(String name, NodeData node) {}

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;

    /** The zxids that the next search looks for. The puts of one reconnection share a search. */
    private NavigableSet<Long> wanted = new TreeSet<>();

    private CompletableFuture<List<Item>> nextSearch = new CompletableFuture<>();
    private boolean searching;

    ItemFinder(BatonClient client, String path) {
        this.context = RecipeContext.of(client);
        this.client = client;
        this.path = path;
    }

    /**
     * Returns the ids of the items that one transaction has created. An item that has left the queue gets an id that no
     * znode has, because nothing records its name. The future never fails, since the put has succeeded.
     */
    CompletableFuture<List<String>> idsOf(List<Entry> entries, long zxid) {
        CompletableFuture<List<Item>> search = nextSearch;
        wanted.add(zxid);
        searchIfIdle();
        return search.handle((found, error) -> {
            List<String> ids = new ArrayList<>();
            for (int i = 0; i < entries.size(); i++) {
                ids.add(entries.get(i).prefix() + GONE + Long.toHexString(zxid) + "-" + i);
            }
            if (error == null) {
                List<Item> own = found.stream()
                        .filter(item -> item.node().stat().czxid() == zxid)
                        .toList();
                fillIn(ids, entries, own);
            } else {
                LOG.warn("a put has succeeded, but its items cannot be removed by their ids path={}", path, error);
            }
            return ids;
        });
    }

    /**
     * Replaces the ids of the items that are left, which are given newest first. The transaction has numbered its items
     * consecutively, but any of them may be gone, so their contents must show where the numbers began.
     */
    private static void fillIn(List<String> ids, List<Entry> entries, List<Item> left) {
        if (left.isEmpty()) {
            return;
        }
        long newest = sequenceOf(left.get(0).name());
        IntStream.iterate(entries.size() - 1, last -> last >= 0, last -> last - 1)
                .mapToLong(last -> newest - last)
                .filter(first -> left.stream().allMatch(item -> matches(item, entries, first)))
                .findFirst()
                .ifPresent(first ->
                        left.forEach(item -> ids.set((int) (sequenceOf(item.name()) - first), item.name())));
    }

    private static boolean matches(Item item, List<Entry> entries, long firstSequence) {
        int index = (int) (sequenceOf(item.name()) - firstSequence);
        return index >= 0
                && item.name().startsWith(entries.get(index).prefix())
                && Arrays.equals(item.node().data(), entries.get(index).data());
    }

    private void searchIfIdle() {
        if (searching || wanted.isEmpty()) {
            return;
        }
        searching = true;
        NavigableSet<Long> zxids = wanted;
        CompletableFuture<List<Item>> result = nextSearch;
        wanted = new TreeSet<>();
        nextSearch = new CompletableFuture<>();
        result.whenComplete((found, error) -> {
            searching = false;
            searchIfIdle();
        });
        Futures.forward(
                QueueLayout.names(client, path)
                        .thenCompose(names -> context.offload(() -> newestFirst(names)))
                        .thenCompose(names -> read(names, 0, zxids, new ArrayList<>())),
                result);
    }

    private static List<String> newestFirst(List<String> names) {
        return names.stream()
                .filter(name -> name.matches(QueueLayout.PREFIX + ".*[0-9]{10}"))
                .sorted(Comparator.comparingLong(ItemFinder::sequenceOf).reversed())
                .toList();
    }

    /** Reads items until one is older than all wanted ones, and collects the wanted ones. */
    private CompletableFuture<List<Item>> read(
            List<String> names, int from, NavigableSet<Long> zxids, List<Item> found) {
        int to = Math.min(names.size(), from + READS_AT_ONCE);
        return Batches.readChildren(
                        client,
                        path,
                        names.subList(from, to),
                        (item, node) -> Optional.of(new Item(ZnodePath.name(item), node)))
                .thenCompose(items -> {
                    boolean passed = false;
                    for (Item item : items) {
                        long czxid = item.node().stat().czxid();
                        passed |= czxid < zxids.first();
                        if (zxids.contains(czxid)) {
                            found.add(item);
                        }
                    }
                    return passed || to == names.size()
                            ? CompletableFuture.completedFuture(found)
                            : read(names, to, zxids, found);
                });
    }

    private static long sequenceOf(String name) {
        return Long.parseLong(QueueLayout.sequenceOf(name));
    }
}
