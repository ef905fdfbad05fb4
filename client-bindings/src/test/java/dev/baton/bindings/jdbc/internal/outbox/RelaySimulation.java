package dev.baton.bindings.jdbc.internal.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Found;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Outcome;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Plan;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Scan;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Settlement;
import dev.baton.bindings.jdbc.internal.outbox.BacklogMachine.Turn;
import dev.baton.bindings.jdbc.internal.outbox.RelayMachine.Round;
import dev.baton.bindings.jdbc.internal.outbox.RelayMachine.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Runs the machines of relays in virtual time, on a table and on queues in memory. A round takes one tick. */
final class RelaySimulation {
    static final Duration TICK = Duration.ofMillis(5);
    static final Duration POLL = Duration.ofSeconds(1);

    private static final long BACKOFF_NANOS = Duration.ofSeconds(5).toNanos();

    final Random random;
    final List<Relay> relays = new ArrayList<>();
    boolean connected = true;
    double databaseFailures;
    double lostPuts;
    int rounds;
    int scans;
    long scannedBytes;
    long largestBatchBytes;

    /** Overflows during each run, as {@code System.nanoTime()} may. */
    private long nowNanos = Long.MAX_VALUE - POLL.toNanos();

    private final long startNanos = nowNanos;
    private final Map<String, Queue> queues = new HashMap<>();
    private final Map<Long, Item> byId = new HashMap<>();
    private final NavigableSet<Item> table =
            new TreeSet<>(Comparator.<Item>comparingLong(item -> item.place).thenComparingLong(item -> item.id));
    private final PriorityQueue<Item> tasks = new PriorityQueue<>(Comparator.comparing(item -> item.due));
    private long lastId;

    final class Queue {
        final String path = "/queue" + queues.size();
        final long line = 1 + random.nextLong(OutboxRow.RETRIES - 1);
        final int maxItems;
        int size;
        double takenPerTick;

        /** The size at which the server refuses items, although the queue has room. */
        int quota = Integer.MAX_VALUE;

        /** The items that a relay has read for this queue, whether it has taken them or not. */
        int reads;

        Queue(int maxItems) {
            this.maxItems = maxItems;
        }
    }

    static final class Item {
        Queue queue;
        int bytes;
        boolean neverFits;
        Duration due;
        Duration arrived;
        long id;

        /** A line, or for a retry, the end of its backoff after the last line. */
        long place;
    }

    final class Relay {
        final RelayMachine machine = new RelayMachine(POLL.toNanos(), nowNanos);

        /** The ids of the rows that this relay has left in the line of each queue. */
        private final Map<Queue, NavigableSet<Long>> leftWaiting = new HashMap<>();

        private void step() {
            if (machine.next(nowNanos, connected) instanceof Round round) {
                rounds++;
                if (random.nextDouble() < databaseFailures) {
                    if (round.relaysBatch()) { // after the machine has given out its scans
                        machine.backlog.scans(machine.backlog.nextTurn(nowNanos), 1, nowNanos);
                    }
                    machine.failed(nowNanos);
                    return;
                }
                if (round.relaysBatch()) {
                    relayBatch();
                }
                if (round.movesTasks()) {
                    moveTasks(round);
                }
            }
        }

        private void relayBatch() {
            assertThat(connected).isTrue();
            BacklogMachine backlog = machine.backlog;
            Optional<Turn> turn = backlog.nextTurn(nowNanos);
            int room = turn.map(held -> queues.get(held.queue()))
                    .map(queue -> queue.maxItems - queue.size)
                    .orElse(0);
            List<Found> found = backlog.scans(turn, room, nowNanos).stream()
                    .map(scan -> Found.of(scan, lock(scan)))
                    .toList();
            Plan plan = backlog.plan(found, room);
            long bytes = plan.offered().stream().mapToLong(OutboxRow::bytes).sum();
            largestBatchBytes = Math.max(largestBatchBytes, bytes);
            Map<Long, Outcome> outcomes = new HashMap<>();
            plan.offered().forEach(row -> outcomes.put(row.id(), put(byId.get(row.id()))));

            Settlement settlement = backlog.settle(plan, outcomes, nowNanos);
            settlement.deleted().forEach(row -> table.remove(byId.remove(row.id())));
            long retry = OutboxRow.RETRIES + elapsed().toNanos() + BACKOFF_NANOS;
            settlement.postponed().forEach(row -> place(byId.get(row.id()), retry));
            for (OutboxRow row : settlement.linedUp()) {
                place(byId.get(row.id()), row.queueLine());
                waitingFor(queues.get(row.queue())).add(row.id());
            }
        }

        private NavigableSet<Long> waitingFor(Queue queue) {
            return leftWaiting.computeIfAbsent(queue, any -> new TreeSet<>());
        }

        private Outcome put(Item item) {
            Queue queue = item.queue;
            queue.reads++;
            if (item.neverFits || random.nextDouble() < lostPuts) {
                relays.forEach(relay -> relay.waitingFor(queue).remove(item.id));
                return Outcome.FAILED;
            }
            if (queue.size >= Math.min(queue.maxItems, queue.quota)) {
                return Outcome.REFUSED;
            }
            assertThat(item.arrived).as("an earlier arrival").isNull();
            assertThat(waitingFor(queue).headSet(item.id))
                    .as("the older rows that wait for %s", queue.path)
                    .isEmpty();
            relays.forEach(relay -> relay.waitingFor(queue).remove(item.id));
            queue.size++;
            item.arrived = elapsed();
            return Outcome.PUT;
        }

        private void moveTasks(Round round) {
            int moved = 0;
            for (; moved < TaskTable.MOVE_ROWS && untilDueNanos() <= 0; moved++) {
                Item task = tasks.remove();
                insert(task, task.queue.line);
            }
            machine.moved(round, moved, moved == TaskTable.MOVE_ROWS, untilDueNanos(), nowNanos);
        }

        Duration nextWait() {
            return Duration.ofNanos(((Wait) machine.next(nowNanos, connected)).nanos());
        }

        /** Closes the relay, and returns once it has stopped. */
        void close() {
            machine.close(nowNanos);
            while (!(machine.next(nowNanos, connected) instanceof RelayMachine.Stop)) {
                run(TICK);
            }
            relays.remove(this);
        }
    }

    RelaySimulation(long seed, int relayCount) {
        random = new Random(seed);
        for (int i = 0; i < relayCount; i++) {
            relays.add(new Relay());
        }
    }

    Duration elapsed() {
        return Duration.ofNanos(nowNanos - startNanos);
    }

    Queue queue(int maxItems, int size, double takenPerSecond) {
        Queue queue = new Queue(maxItems);
        queue.size = size;
        queue.takenPerTick = takenPerSecond * TICK.toMillis() / 1000;
        queues.put(queue.path, queue);
        return queue;
    }

    /** Commits a row, without a wake-up. */
    Item put(Queue queue, int bytes) {
        Item item = item(queue, bytes, Duration.ZERO);
        insert(item, OutboxRow.NEW);
        return item;
    }

    /** Commits a task, without a wake-up. */
    Item schedule(Queue queue, int bytes, Duration delay) {
        Item item = item(queue, bytes, delay);
        tasks.add(item);
        return item;
    }

    void wakeUp() {
        relays.get(random.nextInt(relays.size())).machine.wokenUp();
    }

    void run(Duration duration) {
        for (long tick = 0; tick < duration.dividedBy(TICK); tick++) {
            relays.forEach(Relay::step);
            for (Queue queue : queues.values()) {
                queue.size = Math.max(0, queue.size - (int) (queue.takenPerTick + random.nextDouble()));
            }
            nowNanos += TICK.toNanos();
        }
    }

    private Item item(Queue queue, int bytes, Duration delay) {
        Item item = new Item();
        item.queue = queue;
        item.bytes = bytes;
        item.due = elapsed().plus(delay);
        return item;
    }

    private long untilDueNanos() {
        return tasks.isEmpty()
                ? Long.MAX_VALUE
                : tasks.peek().due.minus(elapsed()).toNanos();
    }

    private void insert(Item item, long line) {
        item.id = ++lastId;
        item.place = line;
        byId.put(item.id, item);
        table.add(item);
    }

    private void place(Item item, long place) {
        table.remove(item);
        item.place = place;
        table.add(item);
    }

    private List<OutboxRow> lock(Scan scan) {
        scans++;
        Item from = new Item();
        from.place = scan.fromLine();
        long to =
                scan.toLine() + (scan.toLine() == OutboxRow.RETRIES ? elapsed().toNanos() : 0);
        return table.tailSet(from).stream()
                .takeWhile(item -> item.place <= to)
                .filter(item -> !scan.skipped().contains(item.place))
                .limit(scan.limit())
                .peek(item -> scannedBytes += item.bytes)
                .map(item -> new OutboxRow(
                        item.id,
                        item.queue.path,
                        Math.min(item.place, OutboxRow.RETRIES),
                        item.queue.line,
                        item.bytes,
                        "",
                        "",
                        null))
                .collect(Collectors.toList());
    }
}
