package dev.baton.bindings.jdbc.internal.fence;

import static java.util.stream.Collectors.joining;

import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Blocker;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Step;
import dev.baton.client.internal.Durations;
import dev.baton.recipes.DistributedLease;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The waiting of one {@link FenceCall}. It keeps the deadline, and ends the sessions of former holders. */
final class FenceWait {
    private static final Logger LOG = LoggerFactory.getLogger(AdvisoryFence.class);
    private static final long SLEEP_MILLIS_MAX = 250;

    private final List<? extends DistributedLease> leases;
    private final Duration timeout;
    private final @Nullable Duration patience;
    private final long startNanos = System.nanoTime();
    private final Set<Long> ended = new HashSet<>();
    private long sleepMillis = 1;
    private boolean confirmed;
    private boolean triedToEnd;

    /** Why the database has last refused to end a session. */
    private @Nullable SQLException refusal;

    /**
     * Begins a wait.
     *
     * @param sessionTimeout null if no session may be ended
     */
    FenceWait(List<? extends DistributedLease> leases, Duration timeout, @Nullable Duration sessionTimeout) {
        this.leases = leases;
        this.timeout = timeout;
        Duration half = Duration.ofNanos(timeout.toNanos() / 2); // dividedBy is slow
        this.patience = sessionTimeout == null || sessionTimeout.compareTo(half) < 0 ? sessionTimeout : half;
    }

    /** Reacts to an attempt that other sessions have blocked. It returns if the caller is to wait and try again. */
    void blocked(DatabaseLocks locks, List<Long> keys, Step<List<Blocker>> blockers) throws SQLException {
        requireNotInterrupted();
        if (!confirmed) {
            // If the other one is the rightful holder, stop before we hold it up.
            leases.forEach(Holders::requireConfirmed);
            confirmed = true;
        }
        boolean mayEnd = patience != null && hasWaited(patience);
        if (hasWaited(timeout) && (triedToEnd || !mayEnd)) {
            String sessions = blockers.run().stream().map(Blocker::description).collect(joining(", "));
            throw timedOut("another session holds the database's lock" + (sessions.isEmpty() ? "" : ": " + sessions)
                    + ". " + advice(locks));
        }
        if (mayEnd) {
            triedToEnd = true;
            locks.whileEnding(keys, () -> end(locks, blockers.run()));
        }
    }

    private String advice(DatabaseLocks locks) {
        if (refusal != null) {
            return "Baton could not end it: " + refusal.getMessage()
                    + ". End it yourself. To let Baton end the sessions" + " of other users, grant "
                    + locks.grantToEnd();
        }
        return patience == null
                ? "This application ends no sessions, so end it yourself if its instance is gone"
                : "Check its instance, and the database's standbys";
    }

    private void end(DatabaseLocks locks, List<Blocker> listed) {
        List<Blocker> former = listed.stream()
                .filter(blocker -> !blocker.spared() && !isOwn(locks, blocker))
                .toList();
        if (former.isEmpty()) {
            return;
        }
        leases.forEach(Holders::requireConfirmed); // only now, so that the list cannot contain a successor
        for (Blocker blocker : former) {
            try {
                if (locks.end(blocker) && ended.add(blocker.session())) {
                    LOG.warn(
                            "ended a former holder's database session, which was in the way of {}: {}. If it was"
                                    + " committing, the commit may have succeeded.",
                            leases,
                            blocker.description());
                }
            } catch (SQLException e) {
                refusal = e;
            }
        }
    }

    private boolean isOwn(DatabaseLocks locks, Blocker blocker) {
        return leases.stream().anyMatch(lease -> Passage.hasSession(lease, locks.database, blocker.session()));
    }

    /** Takes one of a lease's slots, as soon as any is free. */
    int take(BlockingQueue<Integer> freeSlots, int slots) throws SQLException {
        Integer slot = freeSlots.poll();
        while (slot == null) {
            requireTimeLeft("it has " + slots + " open transactions, the most that this database can fence."
                    + " Run fewer at a time");
            try {
                slot = freeSlots.poll(SLEEP_MILLIS_MAX, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return slot;
    }

    /** Sleeps briefly, or fails with the given reason after the timeout. */
    void pause(String reason) throws SQLException {
        requireTimeLeft(reason);
        sleep();
    }

    /** Sleeps a little longer each time. */
    void sleep() {
        try {
            Thread.sleep(sleepMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sleepMillis = Math.min(SLEEP_MILLIS_MAX, 2 * sleepMillis);
    }

    private void requireTimeLeft(String reason) throws SQLException {
        requireNotInterrupted();
        leases.forEach(DistributedLease::requireHeld);
        if (hasWaited(timeout)) {
            throw timedOut(reason);
        }
    }

    private static void requireNotInterrupted() throws SQLException {
        if (Thread.currentThread().isInterrupted()) {
            throw new SQLException("interrupted while waiting at the fence");
        }
    }

    private boolean hasWaited(Duration time) {
        return System.nanoTime() - startNanos >= time.toNanos();
    }

    private SQLTimeoutException timedOut(String reason) {
        return new SQLTimeoutException(
                "the fence has waited for " + Durations.format(timeout) + ", but " + reason, refusal);
    }
}
