package dev.baton.server.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.auth.Identities;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.LiveHeap;
import dev.baton.server.tree.NameHash;
import dev.baton.wire.io.WireWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares random registrations with a map of maps. */
@Isolated("It measures the heap of the process.")
class WatchTableTest {
    /**
     * The number of random steps. One growth and one shrink phase take 10,000; {@code -Dbaton.full=true} runs 40,000.
     */
    private static final int STEPS = Boolean.getBoolean("baton.full") ? 40_000 : 10_000;

    private record Nobody() implements Watcher.Sink {
        @Override
        public Identities identities() {
            return Identities.ofAddress(IpAddress.of(new byte[4]));
        }

        @Override
        public long sessionId() {
            return 0;
        }

        @Override
        public void event(WireWriter frame) {}
    }

    private final NameHash hashing = new DataTree().hashing();
    private final WatchTable table = new WatchTable(hashing);
    private final Map<String, Map<Watcher, Integer>> model = new HashMap<>();
    private final List<Watcher> watchers = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void holdsWhatAMapOfMapsHolds(long seed) {
        Random random = new Random(seed);
        for (int i = 0; i < STEPS; i++) {
            // The phases grow and shrink in turn, so that the tables resize both ways.
            boolean grow = i / 5_000 % 2 == 0;
            step(random, grow ? 80 : 20);
            if (i % 1_000 == 0) {
                compare();
            }
        }
        new ArrayList<>(watchers).forEach(this::close);
        compare();
        assertThat(table.pathCount()).isZero();
    }

    @Test
    void theRemainingWatchesSurviveWhenMostAreRemoved() {
        Random random = new Random(1);
        for (int round = 0; round < 5; round++) {
            for (int i = 0; i < 3_000; i++) {
                step(random, 100);
            }
            while (!watchers.isEmpty() && table.pathCount() > 20) {
                close(watchers.get(0));
                compare();
            }
        }
    }

    @Test
    @Tag("extended")
    void theHeapReturnsToItsLevelWhileOneWatchRemains() {
        Watcher first = table.addWatcher(new Nobody());
        Watcher second = table.addWatcher(new Nobody());
        long before = LiveHeap.bytes();
        for (int i = 0; i < 100_000; i++) {
            table.add("/p" + i, first, WatchModes.DATA);
            table.add("/p" + i, second, WatchModes.DATA);
        }
        table.add("/last", first, WatchModes.DATA);

        table.removeWatcher(second);
        for (int i = 0; i < 100_000; i++) {
            table.remove("/p" + i, first, WatchModes.DATA);
        }

        assertThat(LiveHeap.bytes() - before).isLessThan(750_000);
        assertThat(table.bits("/last", first)).isEqualTo(WatchModes.DATA);
    }

    private void step(Random random, int growPercent) {
        if (watchers.size() < 2 || random.nextInt(100) == 0) {
            watchers.add(table.addWatcher(new Nobody()));
        }
        Watcher watcher = watchers.get(random.nextInt(watchers.size()));
        String path = "/p" + random.nextInt(random.nextBoolean() ? 5 : 3_000);
        int bits = 1 + random.nextInt(15);
        if (random.nextInt(500) == 0) {
            close(watcher);
        } else if (random.nextInt(100) < growPercent) {
            table.add(path, watcher, bits);
            model.computeIfAbsent(path, key -> new HashMap<>()).merge(watcher, bits, (x, y) -> x | y);
        } else {
            Map<Watcher, Integer> at = model.getOrDefault(path, new HashMap<>());
            int present = at.getOrDefault(watcher, 0);
            assertThat(table.remove(path, watcher, bits)).isEqualTo(present & bits);
            if ((present & ~bits) == 0) {
                at.remove(watcher);
            } else {
                at.put(watcher, present & ~bits);
            }
        }
    }

    private void close(Watcher watcher) {
        table.removeWatcher(watcher);
        watchers.remove(watcher);
        model.values().forEach(at -> at.remove(watcher));
    }

    private void compare() {
        model.values().removeIf(Map::isEmpty);
        Map<String, Map<Watcher, Integer>> actual = new HashMap<>();
        table.forEach((path, entry, watcher, bits) ->
                actual.computeIfAbsent(path, key -> new HashMap<>()).put(watcher, bits));
        assertThat(actual).isEqualTo(model);
        assertThat(table.pathCount()).isEqualTo(model.size());
        assertThat(table.dataCount()).isEqualTo(count(WatchModes.DATA_TABLE));
        assertThat(table.childCount()).isEqualTo(count(WatchModes.CHILD_TABLE));
        assertThat(table.recursiveCount()).isEqualTo(count(WatchModes.RECURSIVE));
        model.forEach((path, at) -> at.forEach((watcher, bits) -> {
            assertThat(table.bits(path, watcher)).isEqualTo(bits);
            String longer = path + "/child";
            assertThat(table.find(longer, path.length(), hashing.of(path))).isEqualTo(table.find(path));
        }));
    }

    private int count(int modes) {
        int count = 0;
        for (Map<Watcher, Integer> at : model.values()) {
            for (int bits : at.values()) {
                count += (bits & modes) == 0 ? 0 : 1;
            }
        }
        return count;
    }
}
