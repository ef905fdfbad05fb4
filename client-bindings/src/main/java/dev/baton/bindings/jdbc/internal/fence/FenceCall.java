package dev.baton.bindings.jdbc.internal.fence;

import dev.baton.bindings.jdbc.internal.databases.DatabaseId;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.LatePass;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Lock;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Outcome;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Reply;
import dev.baton.recipes.DistributedLease;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One pass or one transaction of the {@link AdvisoryFence}, which explains the steps. Confined to its thread. */
final class FenceCall {
    private final AdvisoryFence fence;
    private final Connection connection;
    private final List<? extends DistributedLease> leases;
    private final FenceWait wait;

    /** What the transaction holds, or may hold after a failed statement. */
    private @Nullable Taken taken;

    FenceCall(AdvisoryFence fence, Connection connection, List<? extends DistributedLease> leases) {
        this.fence = fence;
        this.connection = connection;
        this.leases = leases;
        this.wait = fence.newWait(leases);
    }

    /** The database to which the connection leads, and a passage for each lease. */
    private record Place(DatabaseLocks locks, DatabaseClock clock, List<Passage> passages) {
        boolean isPassed() {
            return passages.stream().allMatch(Passage::isPassed);
        }
    }

    /** The locks of one attempt to share, with the slot that each lease has assigned. */
    private static final class Taken {
        final Place place;
        final List<Integer> slots = new ArrayList<>();
        final List<Lock> locks = new ArrayList<>();
        long session;

        Taken(Place place) {
            this.place = place;
        }
    }

    /**
     * Finds out where the connection leads.
     *
     * @param moved whether the last statement has found it elsewhere than expected
     */
    private Place locate(boolean moved) throws SQLException {
        for (boolean afresh = moved; ; afresh = true) {
            if (afresh) {
                wait.pause("the connection keeps leading to different servers");
            }
            DatabaseLocks locks = DatabaseLocks.of(connection, afresh);
            DatabaseClock clock = fence.clockOf(locks);
            if (clock != null) {
                return new Place(
                        locks,
                        clock,
                        leases.stream().map(lease -> Passage.of(lease, locks)).toList());
            }
        }
    }

    void passBeforeTransaction() throws SQLException {
        Place place = locate(/* moved= */ false);
        if (place.isPassed()) {
            commitIfManual(connection); // identifying the database may have begun a transaction
        }
        while (!pass(place, /* inTransaction= */ false)) {
            place = locate(/* moved= */ true);
        }
    }

    void raise(boolean readOnly) throws SQLException {
        for (boolean moved = false; ; moved = true) {
            Place place = locate(moved);
            LatePass late = place.isPassed() ? LatePass.IN_TIME : place.locks().latePass();
            if (late == LatePass.NEEDLESS) {
                return;
            }
            if (late == LatePass.TOO_LATE && !moved) {
                // Behind a pooler, a connection outlives its database. The leases may have passed on the new one.
                if (!DatabaseId.query(connection).equals(place.locks().database)) {
                    continue;
                }
                requireRestarted(place.locks());
            }
            if (!pass(place, /* inTransaction= */ true)) {
                continue;
            }
            place.passages().forEach(Passage::markUsed);
            if (late == LatePass.TOO_LATE) {
                throw new SQLTransientException("the database has restarted or failed over, and the transaction's"
                        + " snapshot is older than the new wait for former holders. Retry the transaction");
            }
            if (readOnly || share(place)) {
                return;
            }
        }
    }

    /** Tells a restart, after which one transaction fails, from a setup in which the first of each lease would. */
    private void requireRestarted(DatabaseLocks locks) throws SQLException {
        if (leases.stream().flatMap(Passage::usedDatabases).noneMatch(locks::mayHaveBeen)) {
            throw new SQLFeatureNotSupportedException("the transaction's database was chosen only as it began, and"
                    + " above READ COMMITTED its snapshot is older than the wait for former holders."
                    + " Choose the database before the transaction, or use READ COMMITTED");
        }
    }

    /** Returns false if the connection leads elsewhere. */
    private boolean pass(Place place, boolean inTransaction) throws SQLException {
        while (!place.isPassed()) {
            leases.forEach(DistributedLease::requireHeld);
            List<Passage> claimed = new ArrayList<>(place.passages());
            claimed.removeIf(passage -> !passage.claim());
            if (claimed.isEmpty()) {
                wait.pause("another thread is waiting for a former holder's transaction");
                continue;
            }
            Outcome outcome = Outcome.BLOCKED;
            try {
                List<Long> keys =
                        claimed.stream().flatMap(one -> one.keys.stream()).toList();
                outcome = tryPass(place.locks(), keys, inTransaction);
            } finally {
                for (Passage passage : claimed) {
                    passage.endClaim(outcome == Outcome.GRANTED);
                }
            }
            if (outcome == Outcome.ELSEWHERE) {
                return false;
            }
        }
        return true;
    }

    private Outcome tryPass(DatabaseLocks locks, List<Long> keys, boolean inTransaction) throws SQLException {
        Reply reply = inTransaction ? locks.apart(() -> locks.tryPass(keys)) : locks.tryPass(keys);
        if (!inTransaction) {
            commitIfManual(connection);
        }
        if (reply.outcome() == Outcome.BLOCKED) {
            wait.blocked(locks, keys, () -> locks.blockersOfPass(keys));
            wait.await(() -> locks.awaitPass(keys));
        }
        return reply.outcome();
    }

    /** Returns false if the connection leads elsewhere. */
    private boolean share(Place place) throws SQLException {
        DatabaseLocks locks = place.locks();
        while (true) {
            leases.forEach(DistributedLease::requireHeld);
            Taken attempt = assignSlots(place);
            Reply reply = locks.tryShare(attempt.locks);
            if (reply.outcome() == Outcome.GRANTED) {
                attempt.session = reply.session();
                place.passages().forEach(passage -> passage.enter(attempt.session));
                checkAgain(place.clock(), reply.clock());
                return true;
            }
            release();
            if (reply.outcome() == Outcome.ELSEWHERE) {
                return false;
            }
            // Either a successor is passing, or a former holder has paused between its two checks or in its pass.
            wait.blocked(locks, DatabaseLocks.keysOf(attempt.locks), () -> locks.blockersOfShare(attempt.locks));
            wait.sleep();
        }
    }

    private Taken assignSlots(Place place) throws SQLException {
        Taken attempt = new Taken(place);
        taken = attempt;
        for (Passage passage : place.passages()) {
            int slot = 0;
            if (place.locks().slots() > 0) {
                slot = wait.take(passage.freeSlots(), place.locks().slots());
                attempt.slots.add(slot);
            }
            for (long key : passage.keys) {
                attempt.locks.add(new Lock(key, slot));
            }
        }
        return attempt;
    }

    private void checkAgain(DatabaseClock clock, DatabaseLocks.Reading reading) {
        Duration sessionTimeout = fence.sessionTimeout();
        for (DistributedLease lease : leases) {
            lease.requireHeld();
            if (!clock.vouchesFor(reading, lease.remainingLease(), sessionTimeout)) {
                Holders.requireConfirmed(lease);
            }
        }
    }

    void release() {
        Taken held = taken;
        taken = null;
        if (held == null) {
            return;
        }
        try {
            if (!held.slots.isEmpty()) {
                held.place.locks().release(held.locks);
            }
        } finally {
            List<Passage> passages = held.place.passages();
            passages.forEach(passage -> passage.leave(held.session));
            for (int i = 0; i < held.slots.size(); i++) {
                passages.get(i).returnSlot(held.slots.get(i));
            }
        }
    }

    /** A rollback would not do: it undoes the schema that HikariCP has set on a new connection. */
    static void commitIfManual(Connection connection) throws SQLException {
        if (!connection.getAutoCommit()) {
            connection.commit();
        }
    }
}
