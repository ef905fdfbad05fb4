package dev.baton.spring.annotation;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/** Detects, at bean creation, annotated methods that a proxy cannot intercept and that would run without the lock. */
final class ProxyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(ProxyCheck.class);

    private ProxyCheck() {}

    /**
     * Checks a bean's methods that have the given annotation.
     *
     * @throws BatonConfigurationException if one of them cannot be proxied, its result is not supported, or another
     *     annotation defeats it
     */
    static void check(
            ConfigurableListableBeanFactory beans, String name, Object bean, Class<? extends Annotation> annotation) {
        Class<?> type = AopUtils.getTargetClass(bean);
        checkIntroducedInterfaces(bean, type, annotation);
        checkType(beans, name, type, annotation);
    }

    /** Runs the checks that need no instance of the bean. */
    static void checkType(
            ConfigurableListableBeanFactory beans, String name, Class<?> type, Class<? extends Annotation> annotation) {
        checkInheritedImplementations(type, annotation);
        Set<Method> methods = Annotated.methods(type, annotation).keySet();
        for (Method method : methods) {
            String wrong = problemOf(type, method);
            if (wrong != null) {
                throw refusal(
                        annotation,
                        method,
                        wrong,
                        "Spring intercepts the method with a generated subclass. Make sure that the method is"
                                + " not private, static or final, and that its class is not final.");
            }
            checkVisibleToSubclass(type, method, annotation);
            ResultCheck.check(method, annotation);
            NeighborCheck.check(beans, name, type, method, annotation);
        }
    }

    /** Logs the calls of annotated methods that bypass the proxy. */
    static void warnOfSelfInvocations(Class<?> type, Class<? extends Annotation> annotation) {
        Set<Method> methods = Annotated.methods(type, annotation).keySet();
        if (!methods.isEmpty()) {
            SelfInvocations.find(type, methods)
                    .forEach(call -> LOG.warn(
                            "{}: a call from the same object bypasses the proxy, so @{} has no effect on it. Move"
                                    + " the annotated method to another bean.",
                            call,
                            annotation.getSimpleName()));
        }
    }

    private static @Nullable String problemOf(Class<?> type, Method method) {
        if (Modifier.isPrivate(method.getModifiers())) {
            return "the method is private";
        }
        if (Modifier.isStatic(method.getModifiers())) {
            return "the method is static";
        }
        if (Modifier.isFinal(method.getModifiers())) {
            return "the method is final";
        }
        return Modifier.isFinal(type.getModifiers()) ? "the class is final" : null;
    }

    /**
     * Rejects a package-private method that is inherited from another package. The proxy is a subclass in the bean's
     * own package and cannot override it.
     */
    static void checkVisibleToSubclass(Class<?> type, Method method, Class<? extends Annotation> annotation) {
        boolean packagePrivate = (method.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0;
        if (packagePrivate && !method.getDeclaringClass().getPackageName().equals(type.getPackageName())) {
            throw refusal(
                    annotation,
                    method,
                    "the method is package-private, and the bean's class " + type.getName() + " is in another package",
                    "Make the method public or protected.");
        }
    }

    /**
     * Rejects annotated interface methods with an inherited implementation. Spring searches for annotations from the
     * declaring class upward, so it misses the interfaces of a subclass.
     */
    static void checkInheritedImplementations(Class<?> type, Class<? extends Annotation> annotation) {
        for (Class<?> implemented : ClassUtils.getAllInterfacesForClassAsSet(type)) {
            for (Method method : Annotated.methods(implemented, annotation).keySet()) {
                if (Annotated.all(AopUtils.getMostSpecificMethod(method, type), annotation)
                        .isEmpty()) {
                    throw refusal(
                            annotation,
                            method,
                            "the implementation is inherited from a class that does not implement the interface, so"
                                    + " Spring ignores the annotation",
                            "Override the method in " + type.getName() + ".");
                }
            }
        }
    }

    /** Finds annotations on interfaces that only the proxy implements, such as Spring Data repositories. */
    private static void checkIntroducedInterfaces(Object bean, Class<?> type, Class<? extends Annotation> annotation) {
        if (!(bean instanceof Advised proxy)) {
            return;
        }
        for (Class<?> introduced : proxy.getProxiedInterfaces()) {
            if (introduced.isAssignableFrom(type)) {
                continue;
            }
            Optional<Method> method =
                    Annotated.methods(introduced, annotation).keySet().stream().findFirst();
            if (method.isPresent()) {
                throw refusal(
                        annotation,
                        method.get(),
                        "the interface is implemented by a generated proxy, which ignores the annotation",
                        "Move the annotation to a method of your own bean that calls this one.");
            }
        }
    }

    static BatonConfigurationException refusal(
            Class<? extends Annotation> annotation, Method method, String wrong, String action) {
        return new BatonConfigurationException(
                "@" + annotation.getSimpleName() + " on "
                        + method.getDeclaringClass().getName() + "." + method.getName(),
                null,
                wrong,
                action);
    }
}
