package dev.baton.simulation.recipe;

import dev.baton.server.tree.Znode;
import dev.baton.simulation.context.ViolationError;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the items of a queue: no item that was definitely added is lost, none is delivered twice, and none is
 * delivered that was never added.
 */
final class QueueChecker implements RecipeChecker {
    private static final long FIRST = 0x5EED_0000_0000_0000L;

    private final RecipeWorkloads recipeWorkloads;
    private final String path;
    private final Set<Long> begun = new HashSet<>();
    private final Set<Long> put = new LinkedHashSet<>();
    private final Set<Long> refused = new HashSet<>();
    private final Set<Long> gone = new HashSet<>();
    private final Set<Long> acknowledged = new LinkedHashSet<>();
    private final Set<Long> uncertain = new HashSet<>();
    private final Map<Long, Long> newestToken = new HashMap<>();
    private final Map<Long, Instant> dueTimes = new HashMap<>();
    private long takesUnresolved;
    private long next = FIRST;

    QueueChecker(RecipeWorkloads recipeWorkloads, String path) {
        this.recipeWorkloads = recipeWorkloads;
        this.path = path;
    }

    /** Returns a new item, which the caller is about to add. */
    long begin() {
        begun.add(++next);
        return next;
    }

    /** Records the time before which the queue must not return the item. */
    void notBefore(long item, Instant due) {
        dueTimes.merge(item, due, (one, other) -> one.isAfter(other) ? one : other);
    }

    boolean isDue(long item, Instant now) {
        return !now.isBefore(dueTimes.getOrDefault(item, now));
    }

    /** Returns whether the queue is empty, apart from the given znodes and the items that are delayed by a day. */
    boolean holdsOnlyItemsDueAfterTheRun(Set<String> except) {
        Instant horizon = Instant.ofEpochMilli(System.currentTimeMillis()).plus(Duration.ofHours(12));
        return itemsIn(path, except).stream().noneMatch(item -> isDue(item, horizon));
    }

    void put(long item) {
        put.add(item);
    }

    void refused(long item) {
        refused.add(item);
    }

    /** Records the start of a take, which may remove an item without a reply. */
    void takeBegun() {
        takesUnresolved++;
    }

    /** Records that a take has completed, with or without an item, and so has not silently removed one. */
    void takeResolved() {
        takesUnresolved--;
    }

    /** Records that an item was taken and removed. */
    void taken(long item) {
        ViolationError.unless(
                begun.contains(item) && !refused.contains(item),
                "RECIPE",
                "item %s was delivered but never added",
                item);
        ViolationError.unless(gone.add(item), "RECIPE", "item %s was delivered twice", item);
    }

    /** Records that a request with an unknown outcome may have removed an item. */
    void uncertain(long item) {
        uncertain.add(item);
    }

    /** Records that a participant begins to work on an item, which stays in the queue until the work is done. */
    void claimed(long item, long token) {
        ViolationError.unless(
                begun.contains(item) && !refused.contains(item),
                "RECIPE",
                "item %s was delivered but never added",
                item);
        long before = newestToken.getOrDefault(item, 0L);
        ViolationError.unless(
                !gone.contains(item) || token < before,
                "RECIPE",
                "item %s was delivered with fencing token %x after it was acknowledged with token %x",
                item,
                token,
                before);
        newestToken.put(item, Math.max(before, token));
    }

    /** Returns whether the item was delivered earlier with a different fencing token. */
    boolean wasClaimed(long item, long token) {
        Long before = newestToken.get(item);
        return before != null && before != token;
    }

    /** Records that the work on an item is done. */
    void acknowledged(long item) {
        ViolationError.unless(gone.add(item), "RECIPE", "item %s was acknowledged twice", item);
        acknowledged.add(item);
    }

    static byte[] bytes(long item) {
        return ByteBuffer.allocate(Long.BYTES).putLong(item).array();
    }

    static long number(byte[] data) {
        return ByteBuffer.wrap(data).getLong();
    }

    @Override
    public void finish() {
        finish(List.of(path));
    }

    /** Checks the final result, given the parent znodes of the remaining items. */
    void finish(List<String> parents) {
        Map<Long, Integer> left = new HashMap<>();
        parents.forEach(parent -> itemsIn(parent, Set.of()).forEach(item -> left.merge(item, 1, Integer::sum)));
        left.forEach((item, times) -> ViolationError.unless(times == 1, "RECIPE", "item %s is stored twice", item));
        acknowledged.forEach(item -> ViolationError.unless(
                !left.containsKey(item),
                "RECIPE",
                "item %s was acknowledged, but is still queued or is a dead letter",
                item));
        List<Long> lost = put.stream()
                .filter(item -> !gone.contains(item) && !uncertain.contains(item) && !left.containsKey(item))
                .toList();
        ViolationError.unless(
                lost.size() <= takesUnresolved,
                "RECIPE",
                "items %s were lost, but only %s takes had an unknown outcome",
                lost,
                takesUnresolved);
    }

    private List<Long> itemsIn(String parent, Set<String> except) {
        List<Long> items = new ArrayList<>();
        Znode queue = recipeWorkloads.historyChecker.tree().find(parent);
        if (queue != null) {
            queue.forEachChild(child -> {
                byte[] data = child.data();
                if (data != null && data.length >= Long.BYTES && !except.contains(child.name())) {
                    // A simple queue stores the bare item in its znode. Other queues wrap it in additional bytes.
                    items.add(numberIn(data));
                }
            });
        }
        return items;
    }

    private long numberIn(byte[] data) {
        for (int from = 0; from + Long.BYTES <= data.length; from++) {
            long number = ByteBuffer.wrap(data, from, Long.BYTES).getLong();
            if (begun.contains(number)) {
                return number;
            }
        }
        throw new ViolationError("RECIPE", "a znode in the queue contains no known item");
    }
}
