package dev.baton.recipes.group;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Distributes partitions evenly among members, moving as few as possible.
 *
 * <p>Each member gets an equal share, rounded down. The remaining partitions go to the members that currently have the
 * most, one each. A member keeps its existing partitions up to its share.
 */
final class StickyAssignment {
    private StickyAssignment() {}

    /**
     * Calculates a new assignment.
     *
     * @param before the old assignment; partitions and members that no longer exist are ignored
     * @param members the ids of all members
     * @param partitions all partitions
     * @return the member for each partition; empty if there are no members
     */
    static SortedMap<String, String> divide(
            SortedMap<String, String> before, SortedSet<String> members, SortedSet<String> partitions) {
        SortedMap<String, String> after = new TreeMap<>();
        if (members.isEmpty()) {
            return after;
        }
        SortedMap<String, Integer> shares = shares(before, members, partitions);
        List<String> unassigned = new ArrayList<>();
        for (String partition : partitions) {
            @Nullable String owner = before.get(partition);
            if (owner != null && shares.getOrDefault(owner, 0) > 0) {
                after.put(partition, owner);
                shares.merge(owner, -1, Integer::sum);
            } else {
                unassigned.add(partition);
            }
        }
        for (String partition : unassigned) {
            String mostMissing = mostMissing(shares);
            after.put(partition, mostMissing);
            shares.merge(mostMissing, -1, Integer::sum);
        }
        return after;
    }

    /** Calculates the number of partitions for each member. */
    static SortedMap<String, Integer> shares(
            SortedMap<String, String> before, SortedSet<String> members, SortedSet<String> partitions) {
        SortedMap<String, Integer> present = new TreeMap<>();
        for (String partition : partitions) {
            @Nullable String owner = before.get(partition);
            if (owner != null && members.contains(owner)) {
                present.merge(owner, 1, Integer::sum);
            }
        }
        List<String> mostFirst = new ArrayList<>(members);
        mostFirst.sort(Comparator.comparingInt(member -> -present.getOrDefault(member, 0)));
        SortedMap<String, Integer> shares = new TreeMap<>();
        int larger = partitions.size() % members.size();
        for (int i = 0; i < mostFirst.size(); i++) {
            shares.put(mostFirst.get(i), partitions.size() / members.size() + (i < larger ? 1 : 0));
        }
        return shares;
    }

    private static String mostMissing(SortedMap<String, Integer> missing) {
        String mostMissing = missing.firstKey();
        for (var member : missing.entrySet()) {
            if (member.getValue() > missing.getOrDefault(mostMissing, 0)) {
                mostMissing = member.getKey();
            }
        }
        return mostMissing;
    }
}
