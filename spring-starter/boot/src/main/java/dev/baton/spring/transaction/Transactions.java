package dev.baton.spring.transaction;

import org.springframework.test.context.transaction.TestTransaction;
import org.springframework.util.ClassUtils;

/** Tells which of Spring's optional transaction libraries are present. */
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

    /** Returns whether this thread runs a test method for which Spring has begun a transaction. */
    static boolean isInTransactionalTest() {
        return HAS_TRANSACTIONS && HAS_TESTS && TestTransaction.isActive();
    }
}
