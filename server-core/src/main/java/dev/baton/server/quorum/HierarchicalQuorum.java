package dev.baton.server.quorum;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongPredicate;

/**
 * A quorum that consists of a majority of the groups, each represented by a majority of its weight. Groups with zero
 * total weight do not count.
 *
 * @param groups the weights of the voters in each group. No voter may be in two groups, and at least one group must
 *     have weight
 * @protocol quorum-wire.md#9-config-text
 */
public record HierarchicalQuorum(SortedMap<Long, SortedMap<Long, Long>> groups) implements QuorumVerifier {
    public HierarchicalQuorum {
        SortedMap<Long, SortedMap<Long, Long>> copy = new TreeMap<>();
        SortedSet<Long> seen = new TreeSet<>();
        boolean anyWeight = false;
        for (var group : groups.entrySet()) {
            for (long sid : group.getValue().keySet()) {
                if (!seen.add(sid)) {
                    throw new IllegalArgumentException("voter " + sid + " is in two groups");
                }
            }
            anyWeight |= sum(group.getValue()) > 0;
            copy.put(group.getKey(), Collections.unmodifiableSortedMap(new TreeMap<>(group.getValue())));
        }
        if (!anyWeight) {
            throw new IllegalArgumentException("at least one voter needs a weight above zero");
        }
        groups = Collections.unmodifiableSortedMap(copy);
    }

    @Override
    public SortedSet<Long> voters() {
        SortedSet<Long> all = new TreeSet<>();
        groups.values().forEach(group -> all.addAll(group.keySet()));
        return Collections.unmodifiableSortedSet(all);
    }

    @Override
    public long weight(long sid) {
        for (SortedMap<Long, Long> group : groups.values()) {
            Long weight = group.get(sid);
            if (weight != null) {
                return weight;
            }
        }
        return 0;
    }

    @Override
    public boolean isQuorum(LongPredicate agrees) {
        int counted = 0;
        int won = 0;
        for (SortedMap<Long, Long> group : groups.values()) {
            if (sum(group) == 0) {
                continue;
            }
            counted++;
            if (isMajority(group, agrees)) {
                won++;
            }
        }
        return won > counted / 2;
    }

    /** Returns whether the agreeing voters hold more than half of the total weight. */
    private static boolean isMajority(Map<Long, Long> weights, LongPredicate agrees) {
        long agreed = 0;
        long total = 0;
        for (Map.Entry<Long, Long> voter : weights.entrySet()) {
            total += voter.getValue();
            if (agrees.test(voter.getKey())) {
                agreed += voter.getValue();
            }
        }
        return agreed > total / 2;
    }

    /** Returns the total weight. Rejects negative weights, and sums that do not fit into a {@code long}. */
    private static long sum(Map<Long, Long> weights) {
        long total = 0;
        for (Map.Entry<Long, Long> voter : weights.entrySet()) {
            if (voter.getValue() < 0) {
                throw new IllegalArgumentException("voter " + voter.getKey() + " has weight " + voter.getValue());
            }
            total = Math.addExact(total, voter.getValue());
        }
        return total;
    }
}
