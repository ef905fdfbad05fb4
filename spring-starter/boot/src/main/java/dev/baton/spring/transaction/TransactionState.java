package dev.baton.spring.transaction;

import dev.baton.spring.intercept.GuardedCall;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.StringUtils;

/** The state of the current thread's Spring transaction. {@link CallKind} decides what a call may do in it. */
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

    /**
     * Returns the state of the innermost transaction. One without synchronization, as for Kafka, JMS and RabbitMQ, does
     * not count, and does not suspend the database transaction around it.
     */
    public static TransactionState current() {
        if (!Transactions.areAvailable()) {
            return NONE;
        }
        TrackedTransaction innermost = TrackedTransaction.innermost();
        TransactionState tracked = innermost == null ? NONE : innermost.state();
        // Spring's own flags only add the transactions that are not tracked. They are cleared in a messaging
        // transaction, and describe any method that joins a hidden or an ended transaction as if it had begun one.
        if (tracked == OPEN || tracked == ENDED || !TransactionSynchronizationManager.isActualTransactionActive()) {
            return tracked;
        }
        if (!TransactionSynchronizationManager.isSynchronizationActive()) {
            return ENDED;
        }
        return TransactionSynchronizationManager.isCurrentTransactionReadOnly() ? READ_ONLY : OPEN;
    }

    /**
     * Like {@link #current}, but ignores the transactions of a test method that runs in one, because the code under test
     * often manages its own correctly.
     */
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
        TransactionAttribute attribute = current == NONE ? null : attributeOf(call.method(), call.type());
        if (attribute == null) {
            return current;
        }
        if (attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW) {
            // A new messaging transaction leaves the method's statements in the caller's database transaction.
            return current == OPEN && TrackedTransaction.isMessaging(attribute.getQualifier(), call.type())
                    ? OPEN
                    : NONE;
        }
        // With several managers, the method may begin its own transaction, or join one further out.
        TransactionState own = TrackedTransaction.stateOf(attribute.getQualifier(), call.type(), current);
        if (attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_NOT_SUPPORTED) {
            return own == current ? NONE : current; // it suspends only the transaction of its own manager
        }
        if (attribute.isReadOnly()) {
            return current;
        }
        CallKind.JOIN.check(own, call.describe());
        return own == OPEN ? OPEN : current;
    }

    /** Returns whether a method begins a new transaction instead of joining its caller's. Requires spring-tx. */
    public static boolean isBegunBy(GuardedCall call) {
        TransactionAttribute attribute = attributeOf(call.method(), call.type());
        return attribute != null
                && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
    }

    /** Returns whether a method writes in its caller's transaction on the default manager. Requires spring-tx. */
    public static boolean isJoinedForWritesBy(GuardedCall call) {
        TransactionAttribute attribute = attributeOf(call.method(), call.type());
        return attribute != null
                && !attribute.isReadOnly()
                && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRED
                && !StringUtils.hasLength(attribute.getQualifier());
    }

    static @Nullable TransactionAttribute attributeOf(Method method, Class<?> type) {
        return new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, type);
    }
}
