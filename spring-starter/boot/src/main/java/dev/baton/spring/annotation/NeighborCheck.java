package dev.baton.spring.annotation;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.util.ObjectUtils;

/** Detects other annotations and uses of a method that would defeat one of Baton's annotations. */
final class NeighborCheck {
    private static final Logger LOG = LoggerFactory.getLogger(NeighborCheck.class);

    /** Spring calls methods with these annotations on the bean itself, not on its proxy. */
    private static final List<String> CALLBACKS = List.of(
            "jakarta.annotation.PostConstruct",
            "jakarta.annotation.PreDestroy",
            "jakarta.inject.Inject",
            Autowired.class.getName());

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
                    "Move the annotation to another method. For work at start-up, use an @EventListener for"
                            + " ApplicationReadyEvent.");
        }
        if (annotation == ClusterScheduled.class) {
            checkJob(type, method, neighbors);
            return;
        }
        if (annotation == LeaderOnly.class) {
            checkEvents(method, neighbors);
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
                        || ObjectUtils.containsElement(definition.getDestroyMethodNames(), name));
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
    }

    private static void checkEvents(Method method, MergedAnnotations neighbors) {
        MergedAnnotation<EventListener> listener = neighbors.get(EventListener.class);
        if (!listener.isPresent()) {
            return;
        }
        Class<?>[] declared = listener.getClassArray("classes");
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
