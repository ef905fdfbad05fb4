package dev.baton.spring.annotation;

import java.lang.reflect.Method;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;

/** Detects methods that do not join their caller's transaction. Requires spring-tx. */
final class OwnTransaction {
    private static final AnnotationTransactionAttributeSource ATTRIBUTES =
            new AnnotationTransactionAttributeSource(false);

    private OwnTransaction() {}

    static boolean isBegunBy(Method method, Class<?> type) {
        TransactionAttribute attribute = ATTRIBUTES.getTransactionAttribute(method, type);
        return attribute != null
                && attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW;
    }

    /** Rejects a call from inside a transaction, unless the method begins a new one. */
    static void require(Method method, Class<?> type, LockRequest request) {
        if (!isBegunBy(method, type)) {
            throw new IllegalStateException(
                    request.method() + " is called in a transaction, which would commit after the lock "
                            + request.path()
                            + " is released. Put @ClusterLock on the method that begins the transaction, or let"
                            + " this method begin its own with Propagation.REQUIRES_NEW.");
        }
    }
}
