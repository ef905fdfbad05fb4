package dev.baton.spring.intercept;

import dev.baton.client.internal.SafeLogger;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotationUtils;

/**
 * Finds the methods that have an annotation. Each class is scanned once, because post-processors see every instance of
 * a prototype or request-scoped bean. Thread-safe.
 */
public final class AnnotatedMethods<A extends Annotation> {
    private static final SafeLogger LOG = SafeLogger.of(AnnotatedMethods.class);

    private final Class<A> annotation;
    private final Map<Class<?>, Map<Method, A>> byClass = new ConcurrentHashMap<>();

    public AnnotatedMethods(Class<A> annotation) {
        this.annotation = annotation;
    }

    Class<A> annotation() {
        return annotation;
    }

    /** Returns the annotated methods of a type, each with its first annotation. */
    public Map<Method, A> in(Class<?> type) {
        return byClass.computeIfAbsent(type, this::scan);
    }

    public boolean existIn(Class<?> type) {
        return !in(type).isEmpty();
    }

    private Map<Method, A> scan(Class<?> type) {
        // Skip Spring's own beans: they are the majority, and scanning their methods would slow down startup. Spring's
        // samples, such as PetClinic, count as applications.
        String name = type.getName();
        boolean framework = name.startsWith("org.springframework.") && !name.startsWith("org.springframework.samples.");
        if (framework || !AnnotationUtils.isCandidateClass(type, annotation)) {
            return Map.of();
        }
        try {
            return MethodIntrospector.selectMethods(
                    type,
                    (Method method) -> Annotated.all(method, annotation).stream()
                            .findFirst()
                            .orElse(null));
        } catch (IllegalStateException | NoClassDefFoundError e) {
            if (!(e instanceof NoClassDefFoundError || e.getCause() instanceof NoClassDefFoundError)) {
                throw e;
            }
            // A method mentions an optional library that is absent. Spring cannot create or proxy such a bean itself,
            // but a library can register one, or produce it with a FactoryBean.
            LOG.debug("cannot search {} for @{}", name, annotation.getSimpleName(), e);
            return Map.of();
        }
    }
}
