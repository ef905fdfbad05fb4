package dev.baton.recipes.queue;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/** Associates byte array items with a priority or a due time, which the data in their znodes does not contain. */
final class ItemRanks {
    /** Keyed by identity, since arrays do not override {@code equals}. */
    private static final Map<byte[], Object> RANKS = Collections.synchronizedMap(new WeakHashMap<>());

    static final QueueOrder<byte[]> BY_PRIORITY = QueueOrder.priority(item -> (Integer) RANKS.get(item));
    static final QueueOrder<byte[]> BY_DUE_TIME = QueueOrder.dueTime(item -> (Instant) RANKS.get(item));

    private ItemRanks() {}

    static byte[] ranked(byte[] item, Object rank) {
        RANKS.put(item, rank);
        return item;
    }

    static List<byte[]> ranked(List<byte[]> items, Object rank) {
        items.forEach(item -> ranked(item, rank));
        return items;
    }
}
