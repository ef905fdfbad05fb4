package dev.baton.bindings.jdbc.internal.outbox;

import java.util.concurrent.TimeUnit;

/**
 * Decides when a relay polls, moves due tasks and relays a batch. Its {@link BacklogMachine} chooses the rows. All times
 * are from one monotonic clock. Not thread-safe.
 */
final class RelayMachine {
    /** Keeps a stream of commits or of due times from adding a transaction each. */
    private static final long GAP_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    sealed interface Command {}

    /** Call {@link #next} again after this time, or after an event. */
    record Wait(long nanos) implements Command {}

    /**
     * Do these steps on one connection. Report a move to {@link #moved}, and any failure to {@link #failed}.
     *
     * @param readsStatus is set only together with a move
     */
    record Round(boolean relaysBatch, boolean movesTasks, boolean readsStatus) implements Command {}

    record Stop() implements Command {}

    final BacklogMachine backlog = new BacklogMachine();

    private final long pollNanos;
    private final long gapNanos;
    private long pollAtNanos;
    private long moveAtNanos;
    private long earliestMoveNanos;

    /** Whether the last round has failed. The next one is then a poll, which finds everything. */
    private boolean failed;

    private boolean closing;

    RelayMachine(long pollNanos, long nowNanos) {
        this.pollNanos = pollNanos;
        this.gapNanos = Math.min(GAP_NANOS, pollNanos);
        this.pollAtNanos = nowNanos;
        this.moveAtNanos = nowNanos;
        this.earliestMoveNanos = nowNanos;
    }

    /** Takes note of a commit, which may have added rows or tasks, or of a change of the client's connection. */
    void wokenUp() {
        backlog.expectNewRows();
        moveAtNanos = earliestMoveNanos;
        if (failed) {
            pollAtNanos = earliestMoveNanos;
        }
    }

    /** Polls now, as when a test has moved the outbox's clock. */
    void pollNow(long nowNanos) {
        pollAtNanos = nowNanos;
    }

    /** Polls once more, and stops as soon as there is nothing to do without waiting. */
    void close(long nowNanos) {
        if (!closing) {
            closing = true;
            pollNow(nowNanos);
        }
    }

    /**
     * Returns what to do now.
     *
     * @param connected whether the client can put items. Tasks are moved in any case
     */
    Command next(long nowNanos, boolean connected) {
        long untilPoll = pollAtNanos - nowNanos;
        if (untilPoll <= 0) {
            failed = false;
            backlog.expectNewRows();
            backlog.expectRowsInLines();
            return new Round(connected, /* movesTasks= */ true, /* readsStatus= */ true);
        }
        long untilMove = failed ? Long.MAX_VALUE : moveAtNanos - nowNanos;
        long untilBatch = failed || !connected ? Long.MAX_VALUE : backlog.nanosUntilBatch(nowNanos);
        if (untilBatch <= 0 || untilMove <= 0) {
            return new Round(untilBatch <= 0, untilMove <= 0, /* readsStatus= */ false);
        }
        return closing ? new Stop() : new Wait(Math.min(untilPoll, Math.min(untilMove, untilBatch)));
    }

    /**
     * Takes note of a round's move.
     *
     * @param more whether further tasks may be due already
     * @param untilDueNanos the time until the next task is due
     */
    void moved(Round round, int tasks, boolean more, long untilDueNanos, long nowNanos) {
        if (round.readsStatus()) {
            pollAtNanos = nowNanos + pollNanos;
        }
        if (tasks > 0) {
            backlog.expectRowsInLines();
        }
        earliestMoveNanos = more ? nowNanos : nowNanos + gapNanos;
        moveAtNanos = more ? nowNanos : nowNanos + Math.clamp(untilDueNanos, gapNanos, pollNanos);
    }

    void failed(long nowNanos) {
        failed = true;
        pollAtNanos = nowNanos + pollNanos;
        earliestMoveNanos = nowNanos + gapNanos;
    }
}
