package dev.baton.spring.transaction;

import dev.baton.spring.intercept.GuardedCall;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.StringUtils;

/**
 * The state of the current thread's Spring transaction, which decides what a call may do.
 *
 * <table>
 *   <caption>What each kind of call does in each state</caption>
 *   <tr><th>Call<th>{@link #NONE}<th>{@link #OPEN}<th>{@link #READ_ONLY}<th>{@link #ENDED}
 *   <tr><td>{@code @ClusterLock}, or a direct call of a job<td>runs<td>refused<td>runs, unless it joins<td>refused
 *   <tr><td>the same, if the caller holds the lock<td>runs<td>runs<td>runs, unless it joins<td>runs, unless it joins
 *   <tr><td>{@code Mutex} and the other locks<td>acquires<td>refused<td>acquires<td>refused
 *   <tr><td>{@code LockRegistry}<td>acquires<td>releases after the transaction<td>the same<td>refused, unless reentrant
 *   <tr><td>ShedLock<td>acquires<td>releases after the transaction<td>the same<td>acquires, as its other providers do
 *   <tr><td>{@code @LeaderOnly}<td>runs<td>refused if the transaction lacks the leader's fence<td>runs, unless it
 *       joins<td>the same
 *   <tr><td>{@code putAfterCommit}<td>puts<td>puts after the commit<td>the same<td>puts, or after a method that has
 *       joined succeeds
 *   <tr><td>the same, with the outbox<td>commits a row<td>writes a row<td>commits a row afterwards<td>commits a row
 * </table>
 *
 * <p>"Joins" means that a read-write {@code @Transactional} method would take part in the transaction. An annotated
 * method that suspends the transaction, with {@code REQUIRES_NEW} or {@code NOT_SUPPORTED}, runs. Nothing is
 * refused in the transaction of a test method, because the code under test often manages its own correctly.
 */
public enum TransactionState {
    /** There is no transaction, or it is suspended. */
    NONE,

    /** A read-write transaction has yet to commit or roll back. */
    OPEN,

    /** A read-only transaction has yet to commit or roll back. Hibernate does not write changes that are made in it. */
    READ_ONLY,

    /**
     * The transaction has committed or rolled back, but is still bound to the thread, as in a
     * {@code @TransactionalEventListener}. A {@code @Transactional} method joins it. Its changes commit only when Spring
     * resets the connection, if at all.
     */
    ENDED;

    /** Returns the state of the innermost transaction. */
    public static TransactionState current() {
        if (!Transactions.areAvailable()) {
            return NONE;
        }
        // Spring's own flags miss an ended transaction. They describe it as open while a method has joined it, and are
        // cleared when that method returns.
        TrackedTransaction innermost = TrackedTransaction.innermost();
        if (innermost != null && innermost.state() == ENDED) {
            return ENDED;
        }
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            return NONE;
        }
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return ENDED;
        }
        return TransactionSynchronizationManager.isCurrentTransactionReadOnly() ? READ_ONLY : OPEN;
    }

    /** Like {@link #current}, but ignores the transactions of a test method that runs in one. */
    public static TransactionState outsideTests() {
        return Transactions.isInTransactionalTest() ? NONE : current();
    }

    /**
     * Returns the state in which an annotated method runs, which is {@link #NONE} if it suspends the transaction.
     *
     * @throws IllegalStateException if a read-write method would join a read-only or an ended transaction
     */
    public static TransactionState checkedFor(GuardedCall call) {
        TransactionState current = outsideTests();
        TransactionAttribute attribute = current == NONE ? null : attributeOf(call);
        if (attribute == null) {
            return current;
        }
        if (attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW) {
            return NONE;
        }
        // With several managers, the method may begin its own transaction, or join one further out.
        TransactionState own = TrackedTransaction.stateOf(attribute.getQualifier(), call.type(), current);
        if (attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NOT_SUPPORTED) {
            return own == current ? NONE : current; // it suspends only the transaction of its own manager
        }
        if (attribute.isReadOnly()) {
            return current;
        }
        if (own == READ_ONLY || own == ENDED) {
            throw own.refusal(call.describe());
        }
        return own == OPEN ? OPEN : current;
    }

    /** Returns whether a method begins a new transaction instead of joining its caller's. Requires spring-tx. */
    public static boolean isBegunBy(GuardedCall call) {
        TransactionAttribute attribute = attributeOf(call);
        return attribute != null
                && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
    }

    /** Returns whether a method writes in its caller's transaction on the default manager. Requires spring-tx. */
    public static boolean isJoinedForWritesBy(GuardedCall call) {
        TransactionAttribute attribute = attributeOf(call);
        return attribute != null
                && !attribute.isReadOnly()
                && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRED
                && !StringUtils.hasLength(attribute.getQualifier());
    }

    private static @Nullable TransactionAttribute attributeOf(GuardedCall call) {
        return new AnnotationTransactionAttributeSource(false).getTransactionAttribute(call.method(), call.type());
    }

    /**
     * Returns the exception for work that is refused in {@link #READ_ONLY} or {@link #ENDED}.
     *
     * @param work a method or a lock, as the subject of a sentence
     */
    public IllegalStateException refusal(String work) {
        if (this == READ_ONLY) {
            return new IllegalStateException(work + " is a read-write method, but would join a read-only transaction,"
                    + " which can lose its updates. Call it outside that transaction, or declare it with"
                    + " @Transactional(readOnly = true) if it only reads, or else with REQUIRES_NEW.");
        }
        return new IllegalStateException(work + " is used while a transaction that has ended is still bound to the"
                + " thread, as in a @TransactionalEventListener. An update that joins it commits too"
                + " late or never. Make the listener @Async, and add @EnableAsync. A method with REQUIRES_NEW works too,"
                + " but each caller keeps a connection while it waits, which can exhaust the pool.");
    }
}
