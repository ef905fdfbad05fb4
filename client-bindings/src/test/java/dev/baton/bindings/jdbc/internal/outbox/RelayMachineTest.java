package dev.baton.bindings.jdbc.internal.outbox;

import static dev.baton.bindings.jdbc.internal.outbox.RelaySimulation.POLL;
import static dev.baton.bindings.jdbc.internal.outbox.RelaySimulation.TICK;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.bindings.jdbc.internal.outbox.RelaySimulation.Item;
import dev.baton.bindings.jdbc.internal.outbox.RelaySimulation.Queue;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** In all of these tests, the simulation fails a put that overtakes an older row which its relay has left waiting. */
class RelayMachineTest {
    private static final int ROOMY = 1_000_000;

    static LongStream seeds() {
        return LongStream.range(0, Boolean.getBoolean("baton.full") ? 500 : 10);
    }

    private static List<Item> times(int count, Supplier<Item> item) {
        return Stream.generate(item).limit(count).toList();
    }

    private static void assertArrivedWithin(Duration limit, List<Item> items) {
        assertThat(items)
                .isNotEmpty()
                .allSatisfy(item -> assertThat(item.arrived).isNotNull().isBetween(item.due, item.due.plus(limit)));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void underRandomLoadsAndFaultsEachRowArrivesOnceAndInItsTurn(long seed) {
        RelaySimulation world = new RelaySimulation(seed, 1 + (int) (seed % 3));
        Random random = world.random;
        List<Queue> queues = Stream.generate(() -> world.queue(1 + random.nextInt(300), 0, random.nextInt(200)))
                .limit(1 + random.nextInt(8))
                .toList();
        queues.get(0).quota = random.nextBoolean() ? 20 : ROOMY;
        world.databaseFailures = 0.01;
        world.lostPuts = 0.01;
        List<Item> items = new ArrayList<>();
        for (int step = 0; step < 300; step++) {
            Queue queue = queues.get(random.nextInt(queues.size()));
            for (int i = random.nextInt(20) == 0 ? random.nextInt(400) : 1; i > 0; i--) {
                int bytes = random.nextInt(random.nextInt(5) == 0 ? 1_000_000 : 100);
                Item item = random.nextBoolean()
                        ? world.put(queue, bytes)
                        : world.schedule(queue, bytes, ofMillis(random.nextInt(2_000)));
                item.neverFits = random.nextInt(50) == 0;
                items.add(item);
            }
            if (random.nextBoolean()) {
                world.wakeUp();
            }
            if (random.nextInt(100) == 0) {
                world.relays.set(0, world.new Relay()); // a restart
            }
            world.connected = random.nextInt(20) > 0;
            world.run(TICK.multipliedBy(random.nextInt(10)));
        }

        world.connected = true;
        world.databaseFailures = 0;
        world.lostPuts = 0;
        queues.forEach(queue -> {
            queue.takenPerTick = ROOMY;
            queue.quota = ROOMY;
        });
        items.removeIf(item -> item.neverFits);
        while (items.stream().anyMatch(item -> item.arrived == null)
                && world.elapsed().toMinutes() < 10) {
            world.run(POLL);
        }
        assertArrivedWithin(Duration.ofMinutes(10), items);
        assertThat(world.largestBatchBytes).isLessThanOrEqualTo(12 << 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void backlogsOfAnyKindHoldUpNoOtherQueue(long seed) {
        RelaySimulation world = new RelaySimulation(seed, 1);
        Queue full = world.queue(100, 100, world.random.nextInt(100));
        Queue forbidden = world.queue(ROOMY, 0, 0);
        forbidden.quota = 0;
        Queue busy = world.queue(ROOMY, 0, 0);
        for (Queue queue : List.of(full, forbidden, busy)) {
            int bytes = world.random.nextInt(200_000);
            times(5_000, () -> world.schedule(queue, bytes, ZERO));
        }
        world.run(ofMillis(400));

        Queue other = world.queue(ROOMY, 0, 0);
        List<Item> items = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            items.add(world.put(other, 10));
            items.add(world.schedule(other, 10, ofMillis(world.random.nextInt(100))));
            world.wakeUp();
            world.run(ofMillis(40));
        }
        world.run(POLL);
        assertArrivedWithin(ofMillis(150), items);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theRoomOfAFullQueueGoesToItsOldestRowsAndIsNotLeftUnused(long seed) {
        RelaySimulation world = new RelaySimulation(seed, 1 + (int) (seed % 3));
        Queue queue = world.queue(100, 100, 0);
        List<Item> old = times(400, () -> world.schedule(queue, 10, ZERO));
        world.run(ofSeconds(2));

        queue.takenPerTick = 0.25; // 50 a second
        List<Item> newer = new ArrayList<>();
        for (int i = 0; i < 700; i++) {
            newer.add(world.random.nextBoolean() ? world.put(queue, 10) : world.schedule(queue, 10, ZERO));
            world.wakeUp();
            world.run(ofMillis(15));
            assertThat(queue.size).isPositive();
        }
        assertArrivedWithin(ofSeconds(13), old);
        Duration last =
                old.stream().map(item -> item.arrived).max(Duration::compareTo).orElseThrow();
        assertThat(newer).noneMatch(item -> item.arrived != null && item.arrived.compareTo(last) < 0);
    }

    @Test
    void theItemsBehindAFullQueueAreReadOnlyOnceItHasRoom() {
        RelaySimulation world = new RelaySimulation(1, 1);
        Queue queue = world.queue(100, 100, 0);
        times(300, () -> world.put(queue, 100_000));
        world.run(POLL);
        assertThat(queue.reads).isLessThan(50);

        queue.reads = 0;
        world.run(ofSeconds(60));
        assertThat(queue.reads).isZero();

        queue.size -= 30;
        world.run(ofSeconds(2));
        assertThat(queue.reads).isEqualTo(30);
    }

    @Test
    void aQueueThatRefusesItemsDespiteItsRoomIsOfferedFewOfThem() {
        RelaySimulation world = new RelaySimulation(1, 1);
        Queue queue = world.queue(ROOMY, 0, 0);
        queue.quota = 0;
        List<Item> items = times(5_000, () -> world.put(queue, 10));
        world.run(ofSeconds(120));
        assertThat(queue.reads).isLessThan(BacklogMachine.SCAN_ROWS + 100); // the first batch, and then a few at a time

        queue.quota = ROOMY;
        world.run(ofSeconds(31));
        assertThat(items).allMatch(item -> item.arrived != null);
    }

    @Test
    void rowsThatCanNeverBePutBlockNoOtherRowOfTheirFullQueue() {
        RelaySimulation world = new RelaySimulation(1, 1);
        Queue queue = world.queue(10, 10, 50);
        world.put(queue, 10);
        times(1_000, () -> world.put(queue, 10)).forEach(item -> item.neverFits = true);
        List<Item> items = times(500, () -> world.put(queue, 10));
        world.run(ofSeconds(30));
        assertArrivedWithin(ofSeconds(20), items);
    }

    @Test
    void theRowsOfMoreFullQueuesThanCanBeHeldArriveToo() {
        RelaySimulation world = new RelaySimulation(1, 1);
        List<Queue> queues = Stream.generate(() -> world.queue(1, 1, 0))
                .limit(2L * BacklogMachine.HOLDS_MAX)
                .toList();
        List<Item> items = queues.stream().map(queue -> world.put(queue, 10)).toList();
        world.run(ofSeconds(3));
        queues.forEach(queue -> queue.size = 0);
        world.run(ofSeconds(10));
        assertArrivedWithin(ofSeconds(10), items);
    }

    @Test
    void rowsThatAnOperatorGivesAnotherQueueLeaveTheLineOfTheFullOne() {
        RelaySimulation world = new RelaySimulation(1, 1);
        Queue full = world.queue(1, 1, 0);
        List<Item> items = times(300, () -> world.put(full, 10));
        world.run(POLL);

        Queue renamed = world.queue(ROOMY, 0, 0);
        items.forEach(item -> item.queue = renamed);
        world.run(ofSeconds(12));
        assertArrivedWithin(ofSeconds(12), items);
    }

    @Test
    void manyFullQueuesCostFewScansAndDelayNoTask() {
        RelaySimulation world = new RelaySimulation(1, 1);
        times(BacklogMachine.HOLDS_MAX, () -> world.put(world.queue(1, 1, 0), 10));
        world.run(ofSeconds(10));

        world.scans = 0;
        world.run(ofSeconds(10));
        assertThat(world.scans).isLessThan(150);

        Queue free = world.queue(ROOMY, 0, 0);
        List<Item> tasks = times(1_000, () -> world.schedule(free, 10, ZERO));
        world.wakeUp();
        world.run(POLL);
        assertArrivedWithin(ofMillis(200), tasks);
    }

    @Test
    void aScanTakesHardlyMoreLargeItemsThanFitAndStillManySmallOnes() {
        RelaySimulation world = new RelaySimulation(1, 1);
        Queue large = world.queue(ROOMY, 0, 0);
        Queue small = world.queue(ROOMY, 0, 0);
        List<Item> tasks = times(2_000, () -> world.schedule(small, 10, ZERO));
        List<Item> items = new ArrayList<>(times(1_000, () -> world.put(large, 900_000)));
        items.addAll(times(1_000, () -> world.schedule(large, 900_000, ZERO)));
        world.run(ofSeconds(10));

        assertArrivedWithin(ofSeconds(10), items);
        assertArrivedWithin(ofMillis(500), tasks);
        assertThat(world.scannedBytes).isLessThan(3_000 * 900_000L);
    }

    @Test
    void anIdleRelayPollsOnceInEachInterval() {
        RelaySimulation world = new RelaySimulation(1, 1);
        world.put(world.queue(1, 1, 1), 10);
        world.schedule(world.queue(1, 0, 0), 10, Duration.ofDays(1));
        world.run(ofSeconds(20));

        world.rounds = 0;
        world.scans = 0;
        world.run(POLL.multipliedBy(10));
        assertThat(world.rounds).isEqualTo(10);
        assertThat(world.scans).isEqualTo(20);
    }

    @Test
    void aRelayWakesUpWhenATaskIsDueButNotForEachCommit() {
        RelaySimulation world = new RelaySimulation(1, 1);
        Queue queue = world.queue(ROOMY, 0, 0);
        Item task = world.schedule(queue, 10, ofMillis(305));
        world.run(TICK);
        assertThat(world.relays.get(0).nextWait()).isEqualTo(ofMillis(300));
        world.run(POLL);
        assertArrivedWithin(TICK, List.of(task));

        world.connected = false; // leaves only the moves
        world.rounds = 0;
        for (int i = 0; i < 100; i++) {
            world.wakeUp();
            world.run(TICK);
        }
        assertThat(world.rounds).isBetween(9, 11);
    }

    @Test
    void afterAFailureTheRelayWaitsForThePollOrACommit() {
        RelaySimulation world = new RelaySimulation(1, 1);
        Item item = world.put(world.queue(ROOMY, 0, 0), 10);
        world.databaseFailures = 1;
        world.run(ofMillis(2_500));
        assertThat(world.rounds).isEqualTo(3);

        world.databaseFailures = 0;
        world.wakeUp();
        world.run(TICK);
        assertThat(item.arrived).isNotNull();
    }

    @Test
    void aClosingRelayDeliversWhatItCanAndDoesNotWaitForAFullQueue() {
        RelaySimulation world = new RelaySimulation(1, 1);
        world.run(TICK);
        Queue queue = world.queue(ROOMY, 0, 0);
        List<Item> items = new ArrayList<>(times(250, () -> world.put(queue, 10)));
        items.addAll(times(250, () -> world.schedule(queue, 10, ZERO)));
        world.put(world.queue(1, 1, 0), 10);

        world.relays.get(0).close();

        assertArrivedWithin(ofMillis(100), items);
        assertThat(world.elapsed()).isLessThan(ofMillis(200));
    }
}
