package dev.baton.spring.job;

import dev.baton.recipes.scheduler.JobContext;
import dev.baton.spring.annotation.ClusterScheduled;
import dev.baton.spring.annotation.LeaderOnly;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.intercept.Annotated;
import dev.baton.spring.intercept.ProxyCheck;
import dev.baton.spring.intercept.ResultCheck;
import dev.baton.spring.transaction.ListenerCheck;
import java.lang.reflect.Method;
import java.util.Collection;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;

/** Rejects methods on which {@link ClusterScheduled} cannot work. */
final class JobCheck {
    private JobCheck() {}

    static void check(BeanFactory beans, Class<?> type, Method method) {
        ResultCheck.checkCancellable(method, ClusterScheduled.class);
        // Leave out the continuation parameter that the Kotlin compiler adds to a suspend function.
        int parameters = method.getParameterCount() - (KotlinDetector.isSuspendingFunction(method) ? 1 : 0);
        if (parameters > 1 || (parameters == 1 && method.getParameterTypes()[0] != JobContext.class)) {
            throw refusal(
                    method,
                    "the method has parameters other than one JobContext",
                    "Remove them. A JobContext provides the due time, the attempt and the fencing token.");
        }
        MergedAnnotations neighbors = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        if (neighbors.isPresent(Scheduled.class)) {
            throw refusal(
                    method,
                    "the method also has @Scheduled, which would run it on every instance",
                    "Remove @Scheduled. @ClusterScheduled schedules the method itself.");
        }
        if (neighbors.isPresent(LeaderOnly.class)) {
            throw refusal(
                    method,
                    "the method also has @LeaderOnly, which would skip every run that starts on an instance other"
                            + " than the leader",
                    "Remove @LeaderOnly. @ClusterScheduled already runs the method on one instance.");
        }
        if (neighbors.isPresent(Async.class) || AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
            throw refusal(
                    method,
                    "the method is @Async, so a run would count as finished before its work begins",
                    "Remove @Async. Each run already has its own thread.");
        }
        if (isCacheable(type, method)) {
            throw refusal(
                    method,
                    "the method is cacheable, so a cache hit would skip the work and still count as a successful run",
                    "Remove @Cacheable, or move the job to a class without it. To refresh a cache, use @CachePut.");
        }
        ProxyCheck.checkWorkStaysInLock(type, method, ClusterScheduled.class);
        ListenerCheck.check(beans, ClusterScheduled.class, type, method);
    }

    /**
     * Returns whether the method is cacheable, using Spring's own lookup, which also covers class-level annotations,
     * {@code @Caching} and composed annotations.
     */
    private static boolean isCacheable(Class<?> type, Method method) {
        Collection<CacheOperation> operations =
                new AnnotationCacheOperationSource(false).getCacheOperations(method, type);
        return operations != null && operations.stream().anyMatch(CacheableOperation.class::isInstance);
    }

    static BatonConfigurationException refusal(Method method, String wrong, String action) {
        return Annotated.refusal(ClusterScheduled.class, method, wrong, action);
    }
}
