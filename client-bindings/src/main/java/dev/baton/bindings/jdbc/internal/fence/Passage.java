package dev.baton.bindings.jdbc.internal.fence;

import dev.baton.bindings.jdbc.internal.databases.DatabaseId;
import dev.baton.bindings.jdbc.internal.databases.DatabaseLocks;
import dev.baton.recipes.DistributedLease;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;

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

    /** The slots that none of the lease's transactions uses. Empty if the database has shared locks. */
    private final BlockingQueue<Integer> outerSlots;

    private final BlockingQueue<Integer> nestedSlots;
    private final int slots;

    /** The sessions in which the lease's transactions hold its locks, and their threads. */
    private final Map<Long, Thread> sessions = new ConcurrentHashMap<>();

    private final AtomicReference<State> state = new AtomicReference<>(State.OPEN);

    /** When the pass ended. Written before {@link #state}. */
    private volatile long passedNanos;

    /** Whether the pass has met a former holder, a restart or a failover, so that older snapshots lack some commits. */
    private volatile boolean disturbed;

    private Passage(DistributedLease lease, int slots) {
        keys = lease.exclusiveHolds().stream()
                .map(hold -> DatabaseLocks.keyOf(hold.serverPath()))
                .toList();
        this.slots = slots;
        outerSlots = queueOf(0, slots);
        nestedSlots = queueOf(slots, 2 * slots);
    }

    private static BlockingQueue<Integer> queueOf(int from, int to) {
        BlockingQueue<Integer> queue = new ArrayBlockingQueue<>(Math.max(1, to - from), /* fair= */ true);
        for (int slot = from; slot < to; slot++) {
            queue.add(slot);
        }
        return queue;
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
                        && known.getValue().sessions.containsKey(session));
    }

    void markDisturbed() {
        disturbed = true;
    }

    boolean wasDisturbed() {
        return disturbed;
    }

    boolean hasPassedAfter(long nanos) {
        return passedNanos - nanos > 0;
    }

    boolean isPassed() {
        return state.get() == State.PASSED;
    }

    /** Lets one thread at a time try to pass. None of the lease's transactions can begin meanwhile, and be in its way. */
    boolean claim() {
        return state.compareAndSet(State.OPEN, State.CLAIMED);
    }

    void endClaim(boolean passed) {
        passedNanos = System.nanoTime();
        state.set(passed ? State.PASSED : State.OPEN);
    }

    /** Returns the slots from which this thread's next transaction takes one. */
    BlockingQueue<Integer> freeSlots() {
        return sessions.containsValue(Thread.currentThread()) ? nestedSlots : outerSlots;
    }

    void returnSlot(int slot) {
        (slot < slots ? outerSlots : nestedSlots).add(slot);
    }

    void enter(long session) {
        sessions.put(session, Thread.currentThread());
    }

    void leave(long session) {
        sessions.remove(session);
    }
}
