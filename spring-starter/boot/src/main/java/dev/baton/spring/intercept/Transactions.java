package dev.baton.spring.intercept;

import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** Describes the transactions of the current thread and of a method. */
public final class Transactions {
    private static final boolean HAS_TRANSACTIONS =
            isPresent("org.springframework.transaction.support.TransactionSynchronizationManager");
    private static final boolean HAS_JPA = isPresent("jakarta.persistence.EntityManager")
            && isPresent("org.springframework.orm.jpa.JpaTransactionManager");
    private static final boolean HAS_TESTS = isPresent("org.springframework.test.context.transaction.TestTransaction");

    private Transactions() {}

    private static boolean isPresent(String type) {
        return ClassUtils.isPresent(type, Transactions.class.getClassLoader());
    }

    /** Returns whether spring-tx is on the class path. */
    public static boolean areAvailable() {
        return HAS_TRANSACTIONS;
    }

    /** Returns whether JPA and spring-orm are on the class path. */
    public static boolean hasJpa() {
        return HAS_JPA;
    }

    /** Returns whether an advice is the one that begins the transactions of {@code @Transactional}. */
    static boolean isInterceptor(Object advice) {
        return HAS_TRANSACTIONS && advice instanceof TransactionInterceptor;
    }

    /** Returns whether this thread has a transaction that can still commit; false in after-completion callbacks. */
    public static boolean isInTransaction() {
        return HAS_TRANSACTIONS
                && TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.isActualTransactionActive();
    }

    /**
     * Returns whether this thread has a transaction that can commit changes later. The transaction that Spring starts
     * for a test method does not count, because the code under test often manages its own transactions correctly.
     */
    public static boolean isBeforeCommit() {
        return isInTransaction()
                && !TransactionSynchronizationManager.isCurrentTransactionReadOnly()
                && !(HAS_TESTS && TestTransaction.isActive());
    }

    /** Returns whether a method begins a new transaction instead of joining its caller's. Requires spring-tx. */
    public static boolean isBegunBy(GuardedCall call) {
        TransactionAttribute attribute =
                new AnnotationTransactionAttributeSource(false).getTransactionAttribute(call.method(), call.type());
        return attribute != null
                && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
    }
}
