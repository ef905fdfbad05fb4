package dev.baton.spring.transaction;

import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.util.ClassUtils;
import reactor.core.scheduler.Schedulers;

/** Tells which of Spring's optional transaction libraries are present, and in use. */
public final class Transactions {
    private static final boolean HAS_TRANSACTIONS =
            isPresent("org.springframework.transaction.support.TransactionSynchronizationManager");
    private static final boolean HAS_JPA = isPresent("jakarta.persistence.EntityManager")
            && isPresent("org.springframework.orm.jpa.JpaTransactionManager");
    private static final boolean HAS_TESTS = isPresent("org.springframework.test.context.transaction.TestTransaction");
    private static final boolean HAS_REACTOR = isPresent("reactor.core.publisher.Flux");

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

    /** Returns whether the application has a reactive transaction manager. Creates no bean. */
    public static boolean hasReactiveManager(ListableBeanFactory beans) {
        return HAS_TRANSACTIONS
                && BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                                        beans, ReactiveTransactionManager.class, true, false)
                                .length
                        > 0;
    }

    /** Returns whether this is one of Reactor's non-blocking threads, on which reactive transactions usually run. */
    public static boolean isOnNonBlockingThread() {
        return HAS_REACTOR && Schedulers.isInNonBlockingThread();
    }

    /** Returns whether this thread runs a test method for which Spring has begun a transaction. */
    public static boolean isInTransactionalTest() {
        return HAS_TRANSACTIONS && HAS_TESTS && TestTransaction.isActive();
    }
}
