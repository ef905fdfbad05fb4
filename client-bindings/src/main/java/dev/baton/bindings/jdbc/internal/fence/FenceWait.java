package dev.baton.bindings.jdbc.internal.fence;

import static java.util.stream.Collectors.joining;

import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Blocker;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Step;
import dev.baton.bindings.jdbc.internal.databases.SqlAction;
import dev.baton.client.internal.Durations;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.DistributedLease;
import java.sql.SQLException;
import java.sql.SQLTimeoutException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The waiting of one {@link FenceCall}. It keeps the deadline, and ends the sessions of former holders. */
final class FenceWait {
    private static final SafeLogger LOG = SafeLogger.of(AdvisoryFence.class);
    private static final long SLEEP_MILLIS_MAX = 250;

    private final List<? extends DistributedLease> leases;
    private final Duration timeout;

    /** Null if no session may be ended. */
    private final @Nullable Duration sessionTimeout;

    private final long startNanos = System.nanoTime();
    private final Set<Long> ended = new HashSet<>();
    private long sleepMillis = 1;
    private boolean confirmed;
    private boolean triedToEnd;

    /** The sessions that were last seen in the way. */
    private List<Blocker> inTheWay = List.of();

    /** Why this database allows no session to be ended. */
    private @Nullable String objection;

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
        this.sessionTimeout = sessionTimeout;
    }

    /** Reacts to an attempt that other sessions have blocked. It returns if the caller is to wait and try again. */
    void blocked(DatabaseLocks locks, List<Long> keys, Step<List<Blocker>> blockers) throws SQLException {
        try {
            inTheWay = locks.apart(blockers);
        } catch (SQLException e) {
            LOG.debug("cannot list the sessions that block {}", leases, e); // they may still finish by themselves
        }
        requireNotInterrupted(null);
        if (!confirmed) {
            // If the other one is the rightful holder, stop before we hold it up.
            leases.forEach(Holders::requireConfirmed);
            confirmed = true;
        }
        boolean endsAny = sessionTimeout != null && (hasWaited(sessionTimeout) || hasWaited(timeout.dividedBy(2)));
        if (hasWaited(timeout) && (triedToEnd || !endsAny)) {
            throw timedOut("another session holds the database's lock" + namesOfBlockers() + ". " + advice(locks));
        }
        triedToEnd |= endsAny;
        Predicate<Blocker> due = blocker -> (endsAny || isIdle(blocker)) && !blocker.spared() && !isOwn(locks, blocker);
        if (objection == null && (endsAny || inTheWay.stream().anyMatch(due))) {
            locks.whileEnding(
                    keys, () -> end(locks, blockers.run().stream().filter(due).toList()));
        }
    }

    /** Such a session has had its time, however briefly this call has waited for it. */
    private boolean isIdle(Blocker blocker) {
        return sessionTimeout != null && blocker.idleMillis() >= sessionTimeout.toMillis();
    }

    private String namesOfBlockers() {
        return inTheWay.isEmpty()
                ? ""
                : inTheWay.stream().map(Blocker::description).collect(joining(", ", ": ", ""));
    }

    private String advice(DatabaseLocks locks) {
        if (objection != null) {
            return "Baton does not end it, because " + objection;
        }
        if (refusal != null) {
            return "Baton could not end it: " + refusal.getMessage()
                    + ". End it yourself. To let Baton end the sessions" + " of other users, grant "
                    + locks.grantToEnd();
        }
        return sessionTimeout == null
                ? "This application ends no sessions, so end it yourself if its instance is gone"
                : "Check its instance, and the database's standbys";
    }

    private void end(DatabaseLocks locks, List<Blocker> former) throws SQLException {
        if (former.isEmpty()) {
            return;
        }
        objection = locks.objectionToEnding();
        if (objection != null) {
            warnOfSurvivor(locks);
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
                boolean first = refusal == null;
                refusal = e;
                if (first) {
                    warnOfSurvivor(locks);
                }
            }
        }
    }

    /** The timeout says the same, but a job may be interrupted before it in every run. */
    private void warnOfSurvivor(DatabaseLocks locks) {
        LOG.warn(
                "a former holder's database session is in the way of {}{}. {}",
                leases,
                namesOfBlockers(),
                advice(locks));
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
    void sleep() throws SQLException {
        try {
            Thread.sleep(sleepMillis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        sleepMillis = Math.min(SLEEP_MILLIS_MAX, 2 * sleepMillis);
        requireNotInterrupted(null);
    }

    /** Lets the database wait. */
    void await(SqlAction statement) throws SQLException {
        try {
            statement.run();
        } catch (SQLException e) {
            requireNotInterrupted(e); // on a virtual thread, an interrupt closes the socket
            throw e;
        }
        requireNotInterrupted(null);
    }

    private void requireTimeLeft(String reason) throws SQLException {
        requireNotInterrupted(null);
        leases.forEach(DistributedLease::requireHeld);
        if (hasWaited(timeout)) {
            throw timedOut(reason);
        }
    }

    private void requireNotInterrupted(@Nullable SQLException cause) throws SQLException {
        if (Thread.currentThread().isInterrupted()) {
            String sessions = inTheWay.isEmpty() ? "" : " for another session" + namesOfBlockers();
            throw new SQLException("interrupted while waiting at the fence of " + nameOfLeases() + sessions, cause);
        }
    }

    private String nameOfLeases() {
        return AdvisoryFence.nameOf(leases);
    }

    private boolean hasWaited(Duration time) {
        return System.nanoTime() - startNanos >= time.toNanos();
    }

    private SQLTimeoutException timedOut(String reason) {
        return new SQLTimeoutException(
                "the fence of " + nameOfLeases() + " has waited for " + Durations.format(timeout) + ", but " + reason,
                refusal);
    }
}
