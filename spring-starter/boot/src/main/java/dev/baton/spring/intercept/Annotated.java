package dev.baton.spring.intercept;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.config.ConfigurableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.core.DefaultParameterNameDiscoverer;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotationPredicates;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/** Reads the annotations of methods and resolves their attributes. */
public final class Annotated {
    private Annotated() {}

    /** Returns all occurrences of a repeatable annotation on a method, falling back to the overridden method. */
    public static <A extends Annotation> List<A> all(Method method, Class<A> annotation) {
        return MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY).stream(annotation)
                .filter(MergedAnnotationPredicates.firstRunOf(MergedAnnotation::getAggregateIndex))
                .map(MergedAnnotation::synthesize)
                .toList();
    }

    /** Finds an annotation on a method, or else on the class of its bean. It need not be on the class path. */
    public static MergedAnnotation<?> find(Class<?> type, Method method, String annotation) {
        MergedAnnotation<?> own = MergedAnnotations.from(method, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                .get(annotation);
        return own.isPresent()
                ? own
                : MergedAnnotations.from(type, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)
                        .get(annotation);
    }

    /** Returns the position of the parameter that a SpEL variable such as {@code id} or {@code p0} names, or -1. */
    public static int parameterIndex(Method method, String variable) {
        var names = new DefaultParameterNameDiscoverer().getParameterNames(method);
        int named = names == null ? -1 : Arrays.asList(names).indexOf(variable);
        return IntStream.range(0, method.getParameterCount())
                .filter(i -> named < 0 ? variable.matches("[ap]" + i) : i == named)
                .findFirst()
                .orElse(-1);
    }

    /** Resolves the placeholders in an annotation attribute. */
    public static String resolve(ConfigurableBeanFactory beans, String text) {
        return Objects.requireNonNullElse(beans.resolveEmbeddedValue(text), "");
    }

    /**
     * Resolves and validates the name of a lock, an election or a job.
     *
     * @param resolver resolves the placeholders of the name
     * @throws BatonConfigurationException if the instances would not agree on the name, or it is invalid
     */
    public static String name(Class<? extends Annotation> annotation, Method method, Supplier<String> resolver) {
        String name = resolver.get();
        String wrong;
        String action;
        if (name.isBlank()) {
            wrong = "the name is empty";
            action = "Set a name that is the same on all instances.";
        } else if (name.contains("${")) {
            wrong = "the name " + name + " has an unresolved placeholder";
            action = "Define the property, or give the placeholder a default.";
        } else if (name.startsWith("#") || name.contains("#{")) {
            wrong = "the name " + name + " looks like an expression, but is not evaluated";
            action = "Use a constant or a ${placeholder}. To lock by an argument, use the key of @ClusterLock.";
        } else if (!name.equals(resolver.get())) {
            wrong = "the name is different each time it is resolved";
            action = "Use a name that is the same on all instances, without ${random...}.";
        } else {
            return name;
        }
        throw Annotated.refusal(annotation, method, wrong, action);
    }

    /** Returns the types of all known beans by name, including lazy beans, without instantiating any. */
    public static Map<String, Class<?>> beanTypes(ConfigurableListableBeanFactory beans) {
        Map<String, Class<?>> types = new LinkedHashMap<>();
        for (String name : beans.getBeanNamesForType(Object.class, true, false)) {
            // For a scoped bean, use the type of the proxy's target. The application calls the scoped proxy, but an
            // interface-based proxy does not have the target's annotations.
            String target = ScopedProxyUtils.getTargetBeanName(name);
            Class<?> type = ScopedProxyUtils.isScopedTarget(name)
                    ? null
                    : beans.getType(beans.containsBeanDefinition(target) ? target : name, false);
            if (type != null) {
                types.put(name, ClassUtils.getUserClass(type));
            }
        }
        return types;
    }

    /** Returns the exception that fails startup because an annotation cannot work on a method. */
    public static BatonConfigurationException refusal(
            Class<? extends Annotation> annotation, Method method, String wrong, String action) {
        return new BatonConfigurationException(
                "@" + annotation.getSimpleName() + " on "
                        + method.getDeclaringClass().getName() + "." + method.getName(),
                null,
                wrong,
                action);
    }
}
