package dev.baton.spring.transaction;

import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.intercept.GuardedCall;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.AsyncAnnotationBeanPostProcessor;
import org.springframework.scheduling.config.TaskManagementConfigUtils;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.interceptor.TransactionAttribute;

/**
 * Rejects a {@code @TransactionalEventListener} whose lock would be refused for every event. Spring only logs what such a
 * listener throws, so the publisher would see success.
 */
public final class ListenerCheck {
    private ListenerCheck() {}

    /** Checks a method that takes a lock because of the given annotation. */
    public static void check(BeanFactory beans, Class<? extends Annotation> annotation, Class<?> type, Method method) {
        if (!Transactions.areAvailable()
                || GuardedCall.isReactive(method)
                || !isCalledInEndedTransaction(type, method)) {
            return;
        }
        if (!AnnotatedElementUtils.hasAnnotation(method, Async.class)
                && !AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
            throw Annotated.refusal(
                    annotation,
                    method,
                    "a @TransactionalEventListener runs while the ended transaction is still bound to the thread, so the"
                            + " lock would be refused, and each event dropped",
                    "Make the listener @Async, or give it a transaction with"
                            + " REQUIRES_NEW. If the lock does not guard the transaction's data, add"
                            + " @Transactional(propagation = NOT_SUPPORTED). If the publisher holds the lock, remove @"
                            + annotation.getSimpleName() + ".");
        }
        if (!isAsyncEnabled(beans)) {
            throw Annotated.refusal(
                    annotation,
                    method,
                    "@Async has no effect on this @TransactionalEventListener, so the lock would be refused, and each"
                            + " event dropped",
                    "Add @EnableAsync to a configuration class, in tests too. To run the listener on the publisher's"
                            + " thread, give it a transaction with REQUIRES_NEW.");
        }
    }

    private static boolean isAsyncEnabled(BeanFactory beans) {
        return beans.containsBean(TaskManagementConfigUtils.ASYNC_EXECUTION_ASPECT_BEAN_NAME)
                || (beans instanceof ListableBeanFactory all
                        && all.getBeanNamesForType(AsyncAnnotationBeanPostProcessor.class, true, false).length > 0);
    }

    private static boolean isCalledInEndedTransaction(Class<?> type, Method method) {
        var listener = AnnotatedElementUtils.findMergedAnnotation(method, TransactionalEventListener.class);
        // With fallbackExecution, the events may all be published outside transactions.
        if (listener == null || listener.phase() == TransactionPhase.BEFORE_COMMIT || listener.fallbackExecution()) {
            return false;
        }
        TransactionAttribute attribute = TransactionState.attributeOf(method, type);
        return attribute == null
                || (attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_REQUIRES_NEW
                        && attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_NOT_SUPPORTED);
    }
}
