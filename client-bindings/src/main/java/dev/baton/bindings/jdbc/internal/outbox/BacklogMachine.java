package dev.baton.bindings.jdbc.internal.outbox;

import static dev.baton.bindings.jdbc.internal.outbox.OutboxRow.NEW;
import static dev.baton.bindings.jdbc.internal.outbox.OutboxRow.RETRIES;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Decides which rows of the outbox a relay offers to their queues next, and where the others wait. A batch has up to
 * three {@linkplain Source sources}, each with its own limits, so that none can starve another.
 *
 * <p>A queue that refuses an item is <em>held</em> until its {@linkplain OutboxRow line} is empty. All its rows then join
 * that line, and leave it oldest first, only as many as the queue has room for. A row that fails for a reason of its
 * own steps out of the line for a while.
 *
 * <p>For each batch, call {@link #nextTurn}, {@link #scans}, {@link #plan} and {@link #settle}. All state is a hint:
 * whatever a failed transaction leaves behind, the next pass finds. Not thread-safe.
 */
final class BacklogMachine {
    /** The most rows from one source in a batch. */
    static final int SCAN_ROWS = 200;

    /** The most bytes from one source in a batch, unless its first item is larger. */
    static final int SCAN_BYTES = 4 << 20;

    /** Each held queue costs a request a second, and makes the scans longer. The rows of further queues are postponed like failed ones. */
    static final int HOLDS_MAX = 100;

    private static final int WINDOW_MIN = 4;

    /** How often a queue without room has its line scanned, to notice rows that have been deleted or changed. */
    private static final int TURNS_PER_LOOK = 10;

    private static final long PAUSE_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long FULL_PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(1);
    private static final long REFUSED_PAUSE_NANOS_MAX = TimeUnit.SECONDS.toNanos(30);

    enum Source {
        /** The line of one held queue. They take turns. */
        TURN,

        /** The next lines in a pass over all that are not held. Each of them gets at most one full scan in a pass. */
        PASS,

        NEW_ROWS
    }

    enum Outcome {
        PUT,

        /** The queue would refuse any item now, for example because it is full. */
        REFUSED,

        /** The put has failed, but that of the next row may succeed. */
        FAILED
    }

    /** A held queue whose room the relay must find out. */
    record Turn(String queue, long line) {}

    /**
     * A command to lock the first rows in a range of lines, including both ends.
     *
     * @param skipped lines in that range whose rows the database must not even walk through, in ascending order
     */
    record Scan(Source source, long fromLine, long toLine, List<Long> skipped, int limit) {
        static Scan ofLine(Source source, long line, int limit) {
            return new Scan(source, line, line, List.of(), limit);
        }
    }

    /**
     * The rows of a scan that fit into the batch.
     *
     * @param complete whether the range has no further rows, apart from those that other relays have locked
     */
    record Found(Scan scan, List<OutboxRow> rows, boolean complete) {
        static Found of(Scan scan, List<OutboxRow> locked) {
            int count = 0;
            for (long bytes = 0; count < locked.size(); count++) {
                bytes += locked.get(count).bytes();
                if (bytes > SCAN_BYTES && count > 0) {
                    break;
                }
            }
            return new Found(scan, locked.subList(0, count), count == locked.size() && count < scan.limit());
        }
    }

    /**
     * A command to put items.
     *
     * @param room what the queue whose turn it is can take
     * @param offered the rows to put, in this order
     * @param deferred the rows that must wait for their queue, and need not be read
     */
    record Plan(List<Found> found, int room, List<OutboxRow> offered, List<OutboxRow> deferred) {}

    /**
     * A command to change locked rows.
     *
     * @param linedUp the rows that move to the lines of their queues
     * @param postponed the rows that become retries
     */
    record Settlement(List<OutboxRow> deleted, List<OutboxRow> linedUp, List<OutboxRow> postponed) {}

    private static final class Hold {
        final Turn turn;
        long turnAtNanos;
        long pauseNanos = PAUSE_NANOS_MIN;

        /** Limits the items that are read in vain for a queue that refuses them despite its room, as an ACL may. */
        int window = WINDOW_MIN;

        int turnsWithoutRoom;

        Hold(Turn turn, long nowNanos) {
            this.turn = turn;
            this.turnAtNanos = nowNanos + pauseNanos;
        }
    }

    /** By the line of the queue. */
    private final NavigableMap<Long, Hold> holds = new TreeMap<>();

    /** The row limits of the lines with large items. InnoDB reads each item of a scan, also if it does not fit. */
    private final NavigableMap<Long, Integer> limits = new TreeMap<>();

    private boolean newRowsExpected;
    private boolean passWanted;

    /** The line at which the pass goes on. It is beyond the last one between two passes. */
    private long cursor = RETRIES + 1;

    void expectNewRows() {
        newRowsExpected = true;
    }

    /** Starts a pass, after the current one. */
    void expectRowsInLines() {
        passWanted = true;
    }

    /** Returns the time until the next batch, or {@link Long#MAX_VALUE} if no rows are expected. */
    long nanosUntilBatch(long nowNanos) {
        return newRowsExpected || passWanted || cursor <= RETRIES
                ? 0
                : firstHold(nowNanos).map(hold -> hold.turnAtNanos - nowNanos).orElse(Long.MAX_VALUE);
    }

    Optional<Turn> nextTurn(long nowNanos) {
        return firstHold(nowNanos)
                .filter(hold -> hold.turnAtNanos - nowNanos <= 0)
                .map(hold -> hold.turn);
    }

    private Optional<Hold> firstHold(long nowNanos) {
        return holds.values().stream().min(Comparator.comparingLong(hold -> hold.turnAtNanos - nowNanos));
    }

    /** Returns the scans of the next batch, those with the older rows first. There may be none. */
    List<Scan> scans(Optional<Turn> turn, int room, long nowNanos) {
        List<Scan> scans = new ArrayList<>();
        Hold hold = turn.map(next -> holds.get(next.line())).orElse(null);
        if (hold != null && room == 0 && ++hold.turnsWithoutRoom % TURNS_PER_LOOK != 0) {
            hold.pauseNanos = Math.min(2 * hold.pauseNanos, FULL_PAUSE_NANOS_MAX);
            hold.turnAtNanos = nowNanos + hold.pauseNanos;
        } else if (hold != null) {
            // One row more than there is room for shows whether the line has ended.
            long line = hold.turn.line();
            scans.add(Scan.ofLine(Source.TURN, line, Math.min(limitOf(line), Math.min(room + 1, hold.window))));
        }
        if (cursor > RETRIES && passWanted) {
            passWanted = false;
            cursor = NEW + 1;
        }
        while (holds.containsKey(cursor)) {
            cursor++;
        }
        if (cursor <= RETRIES) {
            // A line with a limit of its own begins a new scan.
            Long limited = limits.higherKey(cursor);
            long to = limited == null ? RETRIES : limited - 1;
            List<Long> held = List.copyOf(holds.subMap(cursor, true, to, true).keySet());
            scans.add(new Scan(Source.PASS, cursor, to, held, limitOf(cursor)));
        }
        if (newRowsExpected) {
            newRowsExpected = false;
            scans.add(Scan.ofLine(Source.NEW_ROWS, NEW, limitOf(NEW)));
        }
        return scans;
    }

    private int limitOf(long line) {
        return limits.getOrDefault(line, SCAN_ROWS);
    }

    private void adaptLimit(Found part) {
        limits.remove(part.scan().fromLine());
        long bytes = part.rows().stream().mapToLong(OutboxRow::bytes).sum();
        long fitting = 1 + (long) SCAN_BYTES * part.rows().size() / Math.max(1, bytes);
        if (!part.complete() && fitting < SCAN_ROWS) {
            limits.put(part.rows().getLast().line(), (int) fitting);
        }
    }

    /** Divides the rows that the scans have found. Changes no state. */
    Plan plan(List<Found> found, int room) {
        Plan plan = new Plan(found, room, new ArrayList<>(), new ArrayList<>());
        int roomLeft = room;
        long endedLine = NEW; // no queue has this one
        for (Found part : found) {
            boolean inTurn = part.scan().source() == Source.TURN;
            if (inTurn && part.complete()) {
                endedLine = part.scan().fromLine();
            }
            for (OutboxRow row : part.rows()) {
                boolean isNext = inTurn || row.queueLine() == endedLine;
                boolean offered = !holds.containsKey(row.queueLine()) || (isNext && roomLeft-- > 0);
                (offered ? plan.offered() : plan.deferred()).add(row);
            }
        }
        return plan;
    }

    /**
     * Takes note of the puts, and returns what becomes of the rows.
     *
     * @param outcomes by the id of each offered row
     */
    Settlement settle(Plan plan, Map<Long, Outcome> outcomes, long nowNanos) {
        List<OutboxRow> put = new ArrayList<>();
        List<OutboxRow> refused = new ArrayList<>();
        List<OutboxRow> postponed = new ArrayList<>();
        for (OutboxRow row : plan.offered()) {
            Outcome outcome = outcomes.get(row.id());
            if (outcome == Outcome.PUT) {
                put.add(row);
            } else {
                (outcome == Outcome.REFUSED && hold(row, nowNanos) ? refused : postponed).add(row);
            }
        }
        for (Found part : plan.found()) {
            adaptLimit(part);
            switch (part.scan().source()) {
                case TURN -> endTurn(part, plan, put, refused, nowNanos);
                case PASS -> advance(part, postponed);
                case NEW_ROWS -> newRowsExpected |= !part.complete();
            }
        }
        List<OutboxRow> linedUp = new ArrayList<>(refused);
        linedUp.addAll(plan.deferred());
        linedUp.removeIf(row -> row.line() == row.queueLine());
        return new Settlement(put, linedUp, postponed);
    }

    /** Holds the queue of a row, and returns false if too many others are held. */
    private boolean hold(OutboxRow row, long nowNanos) {
        if (holds.size() < HOLDS_MAX) {
            holds.computeIfAbsent(row.queueLine(), line -> new Hold(new Turn(row.queue(), line), nowNanos));
        }
        return holds.containsKey(row.queueLine());
    }

    private void endTurn(Found part, Plan plan, List<OutboxRow> put, List<OutboxRow> refused, long nowNanos) {
        long line = part.scan().fromLine();
        Hold hold = holds.get(line);
        int accepted = count(put, line);
        boolean refuses = count(refused, line) > 0;
        // If an operator has given the rows another queue, the pass must take over.
        boolean ended = part.complete() || count(part.rows(), line) == 0;
        if (hold == null || (ended && !refuses && count(plan.deferred(), line) == 0)) {
            holds.remove(line);
            passWanted |= !part.complete();
            return;
        }
        hold.window = Math.min(SCAN_ROWS, WINDOW_MIN + 2 * (refuses ? accepted : hold.window));
        // Asking a full queue for its room is cheap, unlike a put that is refused.
        long pauseMax = refuses ? REFUSED_PAUSE_NANOS_MAX : FULL_PAUSE_NANOS_MAX;
        hold.pauseNanos = accepted > 0 ? PAUSE_NANOS_MIN : Math.min(2 * hold.pauseNanos, pauseMax);
        hold.turnAtNanos = nowNanos + (refuses || accepted >= plan.room() ? hold.pauseNanos : 0);
    }

    private static int count(List<OutboxRow> rows, long queueLine) {
        return (int) rows.stream().filter(row -> row.queueLine() == queueLine).count();
    }

    private void advance(Found part, List<OutboxRow> postponed) {
        if (part.complete()) {
            cursor = part.scan().toLine() + 1;
            return;
        }
        long last = part.rows().getLast().line();
        if (last != part.rows().getFirst().line()) {
            cursor = last; // that line has had only a part of a scan
        } else {
            cursor = last + 1;
            // Retries that all fail again get one scan for each poll, however many there are.
            passWanted |= last != RETRIES || !postponed.containsAll(part.rows());
        }
    }
}
