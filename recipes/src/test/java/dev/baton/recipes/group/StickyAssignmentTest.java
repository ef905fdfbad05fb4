package dev.baton.recipes.group;

import static dev.baton.recipes.Seeds.SEEDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Tests with random members that {@link StickyAssignment} assigns all partitions evenly, and moves no more than
 * necessary.
 */
class StickyAssignmentTest {
    private static SortedSet<String> partitions(int count) {
        SortedSet<String> names = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            names.add("p" + i);
        }
        return names;
    }

    private static SortedSet<String> members(Random random) {
        SortedSet<String> members = new TreeSet<>();
        int count = 1 + random.nextInt(6);
        for (int i = 0; i < count; i++) {
            members.add("m" + random.nextInt(8));
        }
        return members;
    }

    private static int moved(SortedMap<String, String> before, SortedMap<String, String> after) {
        int moved = 0;
        for (var entry : after.entrySet()) {
            moved += entry.getValue().equals(before.get(entry.getKey())) ? 0 : 1;
        }
        return moved;
    }

    private static int count(SortedMap<String, String> assignment, String member) {
        return (int) assignment.values().stream().filter(member::equals).count();
    }

    @Test
    void allPartitionsAreAssignedEvenly() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            SortedSet<String> partitions = partitions(random.nextInt(40));
            SortedMap<String, String> now = new TreeMap<>();
            for (int round = 0; round < 6; round++) {
                SortedSet<String> members = members(random);
                now = StickyAssignment.divide(now, members, partitions);
                assertThat(now.keySet()).as("seed %d", seed).isEqualTo(partitions);
                double exact = (double) partitions.size() / members.size();
                for (String member : members) {
                    assertThat((double) count(now, member))
                            .as("seed %d %s", seed, members)
                            .isBetween(exact - 0.9999, exact + 0.9999);
                }
            }
        }
    }

    /**
     * Compares the number of moved partitions with the theoretical minimum, which follows from the unassigned
     * partitions and from how far members are above or below their share.
     */
    @Test
    void noMorePartitionsMoveThanNecessary() {
        for (long seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            SortedSet<String> partitions = partitions(1 + random.nextInt(30));
            SortedMap<String, String> before = StickyAssignment.divide(new TreeMap<>(), members(random), partitions);
            SortedSet<String> members = members(random);
            SortedMap<String, String> after = StickyAssignment.divide(before, members, partitions);
            int low = partitions.size() / members.size();
            int high = (partitions.size() + members.size() - 1) / members.size();
            int homeless = 0;
            int above = 0;
            int below = 0;
            for (String owner : before.values()) {
                homeless += members.contains(owner) ? 0 : 1;
            }
            for (String member : members) {
                above += Math.max(0, count(before, member) - high);
                below += Math.max(0, low - count(before, member));
            }
            int least = Math.max(homeless + above, below);
            assertThat(moved(before, after)).as("seed %d %s", seed, before).isEqualTo(least);
            assertThat(StickyAssignment.divide(after, members, partitions)).isEqualTo(after);
        }
    }

    @Test
    void withoutMembersNoPartitionIsAssigned() {
        assertThat(StickyAssignment.divide(new TreeMap<>(), new TreeSet<>(), partitions(3)))
                .isEmpty();
    }
}
