package dev.baton.spring.annotation;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheableOperation;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/** Detects other annotations and uses of a method that would defeat one of Baton's annotations. */
final class NeighborCheck {
    private static final Logger LOG = LoggerFactory.getLogger(NeighborCheck.class);

    /** The lifecycle annotations whose methods Spring calls on the bean itself rather than on its proxy. */
    private static final List<String> CALLBACKS = List.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            "jakarta.annotation.Resource",
            "jakarta.inject.Inject",
            Autowired.class.getName(),
            Value.class.getName());

    private NeighborCheck() {}

    /**
     * Checks one annotated method of a bean.
     *
     * @throws BatonConfigurationException if the annotation would not have the intended effect
     */
    static void check(
            ConfigurableListableBeanFactory beans,
            String beanName,
            Class<?> type,
            Method method,
            Class<? extends Annotation> annotation) {
        MergedAnnotations neighbors = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
        if (CALLBACKS.stream().anyMatch(neighbors::isPresent) || isLifecycleMethod(beans, beanName, type, method)) {
            throw ProxyCheck.refusal(
                    annotation,
                    method,
                    "Spring calls the method while it creates or destroys the bean, and bypasses the annotation",
                    "Move the annotation to another method. For work at startup, use an @EventListener for"
                            + " ApplicationReadyEvent.");
        }
        Class<?> result = method.getReturnType();
        if (neighbors.isPresent(Bean.class) && result.isAnnotationPresent(FunctionalInterface.class)) {
            throw ProxyCheck.refusal(
                    annotation,
                    method,
                    "the annotation would apply only while the " + result.getSimpleName()
                            + " is created, not when it is called",
                    "Implement the interface in a class and annotate its method, or call an annotated method of"
                            + " another bean.");
        }
        if (annotation == ClusterScheduled.class) {
            checkJob(type, method, neighbors);
            return;
        }
        if (annotation == LeaderOnly.class) {
            checkEvents(type, method, neighbors);
        }
        if (neighbors.isPresent(Scheduled.class)
                && beans.getBeanNamesForType(ScheduledAnnotationBeanPostProcessor.class, true, false).length == 0) {
            LOG.warn(
                    "{}.{} has @{} and @Scheduled, but scheduling is not enabled, so Spring never calls it. Add"
                            + " @EnableScheduling to a configuration class.",
                    type.getSimpleName(),
                    method.getName(),
                    annotation.getSimpleName());
        }
    }

    private static boolean isLifecycleMethod(
            ConfigurableListableBeanFactory beans, String beanName, Class<?> type, Method method) {
        if (method.getParameterCount() > 0) {
            return false;
        }
        String name = method.getName();
        if ((name.equals("afterPropertiesSet") && InitializingBean.class.isAssignableFrom(type))
                || (name.equals("destroy") && DisposableBean.class.isAssignableFrom(type))) {
            return true;
        }
        return beans.containsBeanDefinition(beanName)
                && beans.getMergedBeanDefinition(beanName) instanceof AbstractBeanDefinition definition
                && (ObjectUtils.containsElement(definition.getInitMethodNames(), name)
                        || ObjectUtils.containsElement(definition.getDestroyMethodNames(), name)
                        || (isInferredDestroyMethod(definition, type, method) && !beans.isFactoryBean(beanName)));
    }

    /**
     * Returns whether Spring infers the method as a destroy method: it closes an {@code AutoCloseable}, and calls
     * {@code close} or {@code shutdown} on the result of a bean method.
     */
    private static boolean isInferredDestroyMethod(AbstractBeanDefinition definition, Class<?> type, Method method) {
        String declared = definition.getDestroyMethodName();
        boolean inferred = declared == null
                ? AutoCloseable.class.isAssignableFrom(type)
                : declared.equals(AbstractBeanDefinition.INFER_METHOD);
        return inferred
                && !definition.isPrototype()
                && !DisposableBean.class.isAssignableFrom(type)
                && Modifier.isPublic(method.getModifiers())
                && method.getName().equals(ClassUtils.hasMethod(type, "close") ? "close" : "shutdown");
    }

    private static void checkJob(Class<?> type, Method method, MergedAnnotations neighbors) {
        if (neighbors.isPresent(Scheduled.class)) {
            throw ProxyCheck.refusal(
                    ClusterScheduled.class,
                    method,
                    "the method also has @Scheduled, which would run it on every instance",
                    "Remove @Scheduled. @ClusterScheduled schedules the method itself.");
        }
        if (neighbors.isPresent(LeaderOnly.class)) {
            throw ProxyCheck.refusal(
                    ClusterScheduled.class,
                    method,
                    "the method also has @LeaderOnly, which would skip every run that starts on an instance other"
                            + " than the leader",
                    "Remove @LeaderOnly. @ClusterScheduled already runs the method on one instance.");
        }
        if (neighbors.isPresent(Async.class) || AnnotatedElementUtils.hasAnnotation(type, Async.class)) {
            throw ProxyCheck.refusal(
                    ClusterScheduled.class,
                    method,
                    "the method is @Async, so a run would count as finished before its work begins",
                    "Remove @Async. Each run already has its own thread.");
        }
        if (isCacheable(type, method)) {
            throw ProxyCheck.refusal(
                    ClusterScheduled.class,
                    method,
                    "the method is cacheable, so a cache hit would skip the work and still count as a successful run",
                    "Remove @Cacheable, or move the job to a class without it. To refresh a cache, use @CachePut.");
        }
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

    private static void checkEvents(Class<?> type, Method method, MergedAnnotations neighbors) {
        MergedAnnotation<EventListener> listener = neighbors.get(EventListener.class);
        boolean implementsListener = ApplicationListener.class.isAssignableFrom(type)
                && method.getName().equals("onApplicationEvent");
        if (!listener.isPresent() && !implementsListener) {
            return;
        }
        Class<?>[] declared = listener.isPresent() ? listener.getClassArray("classes") : new Class<?>[0];
        for (Class<?> event : declared.length > 0 ? declared : method.getParameterTypes()) {
            if (event == LeadershipLostEvent.class || event == ContextClosedEvent.class) {
                throw ProxyCheck.refusal(
                        LeaderOnly.class,
                        method,
                        "the instance is no longer the leader when it receives a " + event.getSimpleName(),
                        "Remove @LeaderOnly, and listen for LeadershipLostEvent. Only the former leader receives it.");
            }
        }
    }
}
