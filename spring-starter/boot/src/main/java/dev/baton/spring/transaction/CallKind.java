package dev.baton.spring.transaction;

import static dev.baton.spring.transaction.CallKind.Decision.DEFER;
import static dev.baton.spring.transaction.CallKind.Decision.REFUSE;
import static dev.baton.spring.transaction.CallKind.Decision.RUN;

/**
 * The table of what each kind of call does in a transaction. A row gives the decisions for an {@linkplain
 * TransactionState#OPEN open}, a {@linkplain TransactionState#READ_ONLY read-only} and an {@linkplain
 * TransactionState#ENDED ended} transaction, in this order. Without a transaction, every call runs.
 */
public enum CallKind {
    /** A read-write {@code @Transactional} method that takes part in its caller's transaction, under any lease. */
    JOIN(RUN, REFUSE, REFUSE),

    /** {@code @ClusterLock} or a direct call of a job, unless the caller already holds the lock. */
    CLUSTER_LOCK(REFUSE, RUN, REFUSE),

    /** The same for a reactive method. It runs on another thread, where it cannot join an ended transaction. */
    REACTIVE_LOCK(REFUSE, RUN, RUN),

    /** A task of {@code LockTemplate}. It has no {@code @Transactional} to read, so it counts as a read-write method. */
    TASK(REFUSE, REFUSE, REFUSE),

    /** The same if the caller already holds the lock, which makes it a {@link #JOIN}. */
    NESTED_TASK(RUN, REFUSE, REFUSE),

    /** A blocking acquisition of a {@code Mutex} or another lock of the recipes. */
    MUTEX(REFUSE, RUN, REFUSE),

    /**
     * A {@code LockRegistry} lock that the thread does not hold yet. Its release cannot wait for an ended transaction,
     * because Spring has no callback after it has reset the connection. ShedLock always acquires, as its other providers do.
     */
    REGISTRY_LOCK(RUN, RUN, REFUSE),

    /** The release of a {@code LockRegistry} lock or of ShedLock's; see {@link DeferredRelease}. */
    RELEASE(DEFER, DEFER, RUN),

    /** {@code @LeaderOnly}, if the fence table is on and the transaction began outside the leadership. */
    UNFENCED_LEADER(REFUSE, RUN, RUN),

    /**
     * {@code putAfterCommit} if {@code baton.outbox.enabled} is not set. Only an open transaction could commit changes
     * and then lose their item. After the end, the put waits only for a method that has joined the transaction.
     */
    PUT(REFUSE, DEFER, DEFER),

    /** The same with {@code baton.outbox.enabled=false}, which accepts that loss. */
    BEST_EFFORT_PUT(DEFER, DEFER, DEFER),

    /** The same with the outbox. A read-only transaction cannot write the row, and has nothing to be atomic with. */
    OUTBOX_PUT(RUN, DEFER, RUN),

    /** A change of a task, such as {@code schedule}. It cannot be deferred like a put, because it has a result or may have to wait. */
    SCHEDULE(RUN, REFUSE, RUN),

    /** Any use of the outbox, if the innermost transaction is not on its database. */
    OUTBOX_ELSEWHERE(REFUSE, REFUSE, RUN);

    enum Decision {
        RUN,
        DEFER,
        REFUSE
    }

    private final Decision ifOpen;
    private final Decision ifReadOnly;
    private final Decision ifEnded;

    CallKind(Decision ifOpen, Decision ifReadOnly, Decision ifEnded) {
        this.ifOpen = ifOpen;
        this.ifReadOnly = ifReadOnly;
        this.ifEnded = ifEnded;
    }

    private Decision decide(TransactionState state) {
        return switch (state) {
            case NONE -> RUN;
            case OPEN -> ifOpen;
            case READ_ONLY -> ifReadOnly;
            case ENDED -> ifEnded;
        };
    }

    /** Returns whether the call must wait for the end of the transaction. */
    public boolean isDeferredIn(TransactionState state) {
        return decide(state) == DEFER;
    }

    /**
     * Throws an {@link IllegalStateException} with the remedy if the call is refused.
     *
     * @param subject the start of the message, which ends in the subject of a sentence: a method, a lock or an item
     */
    public void check(TransactionState state, String subject) {
        if (decide(state) == REFUSE) {
            throw new IllegalStateException(subject + " " + reason(state));
        }
    }

    private String reason(TransactionState state) {
        if (this == TASK || this == NESTED_TASK) {
            return reasonForTask(state);
        }
        if (state == TransactionState.ENDED) {
            return "is used while a transaction that has ended is still bound to the thread, as in a"
                    + " @TransactionalEventListener. An update that joins it commits too late or never. Make the"
                    + " listener @Async, and add @EnableAsync. A method with REQUIRES_NEW works too, and so does"
                    + " @Transactional(propagation = NOT_SUPPORTED) for that transaction's manager, if the lock does not"
                    + " guard its data. With either, each caller keeps a connection while it waits, which can exhaust"
                    + " the pool.";
        }
        return switch (this) {
            case JOIN ->
                "is a read-write method, but would join a read-only transaction, which can lose its updates. Call it"
                        + " outside that transaction, or declare it with @Transactional(readOnly = true) if it only"
                        + " reads, or else with REQUIRES_NEW.";
            case CLUSTER_LOCK, REACTIVE_LOCK ->
                "is called in a transaction, which would commit after the lock is released. Call it outside the"
                        + " transaction, or put @ClusterLock on the method that begins the transaction. If that method"
                        + " needs several locks, list them: keys = {\"#from\", \"#to\"}. The keys share one name, and"
                        + " exclude only methods with the same name and key. To lock two kinds of thing, give all their"
                        + " methods one name, and prefix each key, as in \"'event-' + #id\"."
                        + (this == CLUSTER_LOCK
                                ? " If the lock does not guard the transaction's data, add"
                                        + " @Transactional(propagation = NOT_SUPPORTED) to the locked method."
                                : "");
            case MUTEX ->
                "would be released before the current transaction commits, and its next holder would not see the"
                        + " changes. Acquire the lock first, and begin the transaction while holding it. Alternatively,"
                        + " use a LockRegistry lock, which is released only after the transaction completes. If the lock"
                        + " does not guard the transaction's data, acquire it in a method with"
                        + " @Transactional(propagation = NOT_SUPPORTED).";
            case UNFENCED_LEADER ->
                "is called in a transaction that began without the fence of its leadership. Put @LeaderOnly on the"
                        + " method that begins the transaction, or call this method outside the transaction.";
            case PUT ->
                "would be lost in a crash or an outage right after this transaction commits. Set"
                        + " baton.outbox.enabled=true, so that putAfterCommit stores it in the transaction. Set it to false"
                        + " to accept that loss, if the items are unimportant or the outbox cannot use your database.";
            case SCHEDULE ->
                "cannot be scheduled, run or cancelled in a read-only transaction. Make the transaction read-write, or make"
                        + " the call outside it.";
            case OUTBOX_ELSEWHERE ->
                "cannot commit together with this transaction, which is not on the outbox's database. Use the"
                        + " transaction manager bean of that database, or set baton.outbox.transaction-manager.";
            default -> throw new AssertionError(this);
        };
    }

    private static String reasonForTask(TransactionState state) {
        String problem = switch (state) {
            case READ_ONLY ->
                "would join a read-only transaction, which can lose its updates. Take the lock outside that"
                        + " transaction.";
            case ENDED ->
                "would join a transaction that has ended, as in a transactional event listener, and its updates"
                        + " would commit too late or never. Take the lock on another thread.";
            default ->
                "would run in a transaction that commits after the lock is released. Take the lock first, and begin"
                        + " the transaction inside the task, for example with a TransactionTemplate. For several locks,"
                        + " pass LockTemplate.keys(a, b).";
        };
        return problem + " If the task is independent of that transaction, suspend it around the call with a"
                + " TransactionTemplate that has PROPAGATION_NOT_SUPPORTED; the caller then keeps its connection while"
                + " it waits.";
    }
}
