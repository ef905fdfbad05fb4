package dev.baton.bindings.jdbc.internal.fence;

import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Reading;
import java.time.Duration;

/**
 * Compares one database's clock with this JVM's, to find out whether ours has stood still. A lease that is measured
 * on such a clock lasts too long. It has no clock of its own, and all times are in milliseconds. Thread-safe.
 */
final class DatabaseClock {
    private static final long TOLERANCE_MAX = 250;

    /**
     * How far the database's clock was ahead of ours after the last jump, at least. It does not follow the readings in
     * between, so that many short stops add up to a jump.
     */
    private long lead;

    private long doubtUntil;

    private DatabaseClock(long lead, long doubtUntil) {
        this.lead = lead;
        this.doubtUntil = doubtUntil;
    }

    /** Starts from a reading that is older than all leases, so that an earlier stop of our clock affects none. */
    static DatabaseClock beforeAnyLease(Reading first) {
        return new DatabaseClock(first.database() - first.received(), first.received());
    }

    /** Starts from a reading before which our clock may have stopped under a lease. */
    static DatabaseClock inDoubt(Reading first, Duration sessionTimeout) {
        return new DatabaseClock(first.database() - first.received(), first.received() + sessionTimeout.toMillis());
    }

    /**
     * Notes a reading, and returns whether a lease was certainly valid when the database took it. After a jump, none is
     * for one session timeout. By then, each lease has run out or has been renewed.
     *
     * @param remaining what was left of the lease by our clock, at some time after the reading
     */
    synchronized boolean vouchesFor(Reading reading, Duration remaining, Duration sessionTimeout) {
        long tolerance = Math.min(TOLERANCE_MAX, sessionTimeout.toMillis() / 20);
        long least = reading.database() - reading.received();
        long most = reading.database() - reading.sent();
        // A jump backward counts too, because it could hide a stop.
        if (least > lead + tolerance || most < lead - tolerance) {
            lead = least;
            doubtUntil = reading.received() + sessionTimeout.toMillis();
        }
        // A stop goes unnoticed if it takes the lead from one end of the tolerance to the other.
        return reading.received() >= doubtUntil && remaining.toMillis() > 2 * tolerance;
    }
}
