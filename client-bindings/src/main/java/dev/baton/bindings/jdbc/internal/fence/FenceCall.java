package dev.baton.bindings.jdbc.internal.fence;

import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Lock;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Outcome;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks.Reply;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.leader.Leadership;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.SQLTransactionRollbackException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One pass or one share of the {@link AdvisoryFence}, which explains the steps. Confined to its thread. */
final class FenceCall implements AdvisoryFence.Share {
    private static final String SERIALIZATION_FAILURE = "40001";

    private final AdvisoryFence fence;
    private final Connection connection;
    private final List<? extends DistributedLease> leases;
    private final Progress progress;
    private final FenceWait wait;
    private boolean tookSnapshot;

    /** What the transaction holds, or may hold after a failed statement. */
    private @Nullable Taken taken;

    FenceCall(AdvisoryFence fence, Connection connection, List<? extends DistributedLease> leases, Progress progress) {
        this.progress = progress;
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
            DatabaseLocks locks = DatabaseLocks.of(connection, afresh, progress.empty());
            DatabaseClock clock = fence.clockOf(locks);
            if (clock != null) {
                return new Place(
                        locks,
                        clock,
                        leases.stream().map(lease -> Passage.of(lease, locks)).toList());
            }
        }
    }

    /** Lets the leases pass, and then takes their locks if {@code shares} is set. */
    void run(boolean shares) throws SQLException {
        for (boolean moved = false; ; moved = true) {
            Place place = locate(moved);
            if (moved && !place.isPassed()) {
                place.passages().forEach(Passage::markDisturbed);
            }
            if ((shares && passAndShare(place)) || (pass(place) && (!shares || share(place)))) {
                requireNewerSnapshot(place);
                return;
            }
        }
    }

    /** Tries both steps in one round trip. After {@code false}, the transaction holds nothing and has no new snapshot. */
    private boolean passAndShare(Place place) throws SQLException {
        DatabaseLocks locks = place.locks();
        // Only the end of the transaction would free a lock that was taken despite a blocked pass.
        if (place.isPassed() || (locks.endWithTransaction() && !progress.empty())) {
            return false;
        }
        leases.forEach(DistributedLease::requireHeld);
        Taken attempt = assignSlots(place);
        List<Passage> claimed = claim(place);
        boolean passed = false;
        try {
            boolean claimedAll =
                    place.passages().stream().filter(Passage::isPassed).count() + claimed.size()
                            == place.passages().size();
            Reply reply = claimedAll && !claimed.isEmpty() ? inOneTrip(locks, keysOf(claimed), attempt.locks) : null;
            passed = reply != null && reply.outcome() == Outcome.GRANTED;
            if (reply != null && passed && !reply.tookSnapshot()) {
                enter(attempt, reply);
                return true;
            }
            if (reply != null && locks.endWithTransaction()) {
                connection.commit(); // a rollback could undo the schema that HikariCP has set on a new connection
            }
        } finally {
            for (Passage passage : claimed) {
                passage.endClaim(passed);
            }
        }
        release();
        return false;
    }

    /** Returns null if a filter does not let several statements through as one, as Druid's wall does. */
    private @Nullable Reply inOneTrip(DatabaseLocks locks, List<Long> keys, List<Lock> shared) throws SQLException {
        if (fence.filtered.contains(connection.getClass())) {
            return null;
        }
        try {
            return locks.tryPassAndShare(keys, shared);
        } catch (SQLException e) {
            if (e.getSQLState() != null || !locks.endWithTransaction() || connection.isClosed()) {
                throw e;
            }
            fence.filtered.add(connection.getClass());
            return null;
        }
    }

    private static List<Passage> claim(Place place) {
        List<Passage> claimed = new ArrayList<>(place.passages());
        claimed.removeIf(passage -> !passage.claim());
        return claimed;
    }

    private static List<Long> keysOf(List<Passage> passages) {
        return passages.stream().flatMap(one -> one.keys.stream()).toList();
    }

    /** Returns false if the connection leads elsewhere. */
    private boolean pass(Place place) throws SQLException {
        while (!place.isPassed()) {
            leases.forEach(DistributedLease::requireHeld);
            List<Passage> claimed = claim(place);
            if (claimed.isEmpty()) {
                wait.pause("another thread is waiting for a former holder's transaction");
                continue;
            }
            Outcome outcome = Outcome.BLOCKED;
            try {
                outcome = tryPass(place.locks(), claimed);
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

    private Outcome tryPass(DatabaseLocks locks, List<Passage> claimed) throws SQLException {
        List<Long> keys = keysOf(claimed);
        Reply reply = locks.endWithTransaction() && !progress.empty() ? inOneTrip(locks, keys, List.of()) : null;
        Outcome outcome = (reply == null ? locks.tryPass(keys) : reply).outcome();
        if (outcome == Outcome.BLOCKED) {
            claimed.forEach(Passage::markDisturbed);
            wait.blocked(locks, keys, () -> locks.blockersOfPass(keys));
            wait.await(() -> locks.awaitPass(keys));
        }
        return outcome;
    }

    /** Returns false if the connection leads elsewhere. */
    private boolean share(Place place) throws SQLException {
        DatabaseLocks locks = place.locks();
        while (true) {
            leases.forEach(DistributedLease::requireHeld);
            Taken attempt = assignSlots(place);
            Reply reply = locks.tryShare(attempt.locks);
            if (reply.outcome() == Outcome.GRANTED) {
                enter(attempt, reply);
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

    private void enter(Taken attempt, Reply granted) {
        attempt.session = granted.session();
        tookSnapshot = granted.tookSnapshot();
        attempt.place.passages().forEach(passage -> passage.enter(attempt.session));
        checkAgain(attempt.place.clock(), granted.clock());
    }

    /**
     * Fails a transaction that cannot see what former holders have committed. A leadership passes once, so the retry
     * succeeds. With a lock that is taken in a transaction, each retry would fail too, unless a former holder must show.
     */
    private void requireNewerSnapshot(Place place) throws SQLException {
        if (progress.firstReadNanos().isEmpty()) {
            return;
        }
        for (int i = 0; i < leases.size(); i++) {
            Passage passage = place.passages().get(i);
            if (passage.hasPassedAfter(progress.firstReadNanos().getAsLong())
                    && (passage.wasDisturbed() || leases.get(i) instanceof Leadership)
                    && connection.getTransactionIsolation() > Connection.TRANSACTION_READ_COMMITTED) {
                throw new SQLTransactionRollbackException(
                        "the transaction began before " + leases.get(i) + " had waited for its former holders, so above"
                                + " READ COMMITTED it may not see their changes. Roll it back, and retry it",
                        SERIALIZATION_FAILURE);
            }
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
                // A thread that has restored its interrupt flag may still write, as it can while the clock is trusted.
                boolean interrupted = Thread.interrupted();
                try {
                    Holders.requireConfirmed(lease);
                } finally {
                    if (interrupted) {
                        Thread.currentThread().interrupt();
                    }
                }
            }
        }
    }

    @Override
    public boolean tookSnapshot() {
        return tookSnapshot;
    }

    @Override
    public void release() {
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
}
