package dev.baton.bindings.jdbc;

import dev.baton.recipes.DistributedLease;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/** What the {@link AdvisoryFence} knows about one lease on one database. Thread-safe. */
final class Passage {
    /** Static, because a lease that passed twice would wait for its own transactions. No value refers to its lease. */
    private static final Map<DistributedLease, Map<DatabaseId, Passage>> ALL =
            Collections.synchronizedMap(new WeakHashMap<>());

    private enum State {
        OPEN,
        CLAIMED,
        PASSED
    }

    /** The keys of the lease's recipes. */
    final List<Long> keys;

    /** The slots that none of the lease's transactions uses. Unused if the database has shared locks. */
    final BlockingQueue<Integer> freeSlots;

    /** The sessions in which the lease's transactions hold its locks. */
    private final Set<Long> sessions = ConcurrentHashMap.newKeySet();

    private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);

    private Passage(DistributedLease lease, int slots) {
        keys = lease.exclusiveHolds().stream()
                .map(hold -> DatabaseLocks.keyOf(hold.serverPath()))
                .toList();
        freeSlots = new ArrayBlockingQueue<>(
                Math.max(1, slots),
                /* fair= */ true,
                IntStream.range(0, slots).boxed().toList());
    }

    static Passage of(DistributedLease lease, DatabaseLocks locks) {
        return byDatabase(lease).computeIfAbsent(locks.database, database -> new Passage(lease, locks.slots()));
    }

    private static Map<DatabaseId, Passage> byDatabase(DistributedLease lease) {
        return ALL.computeIfAbsent(lease, absent -> new ConcurrentHashMap<>());
    }

    /** Returns whether a lease has a transaction in a session. Ignores {@link DatabaseId#start}, which can change. */
    static boolean hasSession(DistributedLease lease, DatabaseId database, long session) {
        return byDatabase(lease).entrySet().stream()
                .anyMatch(known -> known.getKey().server().equals(database.server())
                        && known.getValue().sessions.contains(session));
    }

    boolean isPassed() {
        return state.get() == State.PASSED;
    }

    /** Lets one thread at a time try to pass. None of the lease's transactions can begin meanwhile, and be in its way. */
    boolean claim() {
        return state.compareAndSet(State.OPEN, State.CLAIMED);
    }

    void endClaim(boolean passed) {
        state.set(passed ? State.PASSED : State.OPEN);
    }

    void enter(long session) {
        sessions.add(session);
    }

    void leave(long session) {
        sessions.remove(session);
    }
}
