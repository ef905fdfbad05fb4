package dev.baton.spring.intercept;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.interceptor.ExposeInvocationInterceptor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.DecoratingProxy;
import org.springframework.core.env.Environment;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.util.ClassUtils;
import org.springframework.util.ObjectUtils;

/**
 * Adds an interceptor ahead of a bean's other advice, and always ahead of its transaction and cache advice. Only
 * {@code @Async}, method security, optionally Spring Modulith, and the advice that precedes them come earlier.
 */
public final class AnnotationPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInitializingSingleton {
    private static final String SECURITY = "org.springframework.security.";
    private static final String CACHE = "org.springframework.cache.";
    private static final boolean HAS_TRANSACTIONS = ClassUtils.isPresent(
            "org.springframework.transaction.support.TransactionSynchronizationManager",
            AnnotationPostProcessor.class.getClassLoader());

    private final ConfigurableListableBeanFactory beans;
    private final Class<? extends Annotation> annotation;
    private final AnnotatedMethods<?> annotated;
    private final BiConsumer<Class<?>, Method> methods;

    /** The classes that have passed the checks, which a prototype must not repeat for each instance. */
    private final Set<Class<?>> checked = ConcurrentHashMap.newKeySet();

    /** The names of the beans that have the interceptor, even if a later post-processor hides it in another proxy. */
    private final Set<String> intercepted = ConcurrentHashMap.newKeySet();

    /** Proxies that were handed out to resolve a circular reference, by bean name. */
    private final Map<String, Object> earlyProxies = new ConcurrentHashMap<>();

    /** The packages whose advice runs before the interceptor, unless the transaction or cache advice precedes it. */
    private List<String> outerPackages = List.of(SECURITY);

    /**
     * Creates the processor.
     *
     * @param methods checks and registers an annotated method of a bean's class. It may be called several times
     * @param distance the position in the interceptor chain, starting at 1. If a method has several annotations, the
     *     one with the smallest value runs first
     */
    public AnnotationPostProcessor(
            ConfigurableListableBeanFactory beans,
            Class<? extends Annotation> annotation,
            MethodInterceptor interceptor,
            BiConsumer<Class<?>, Method> methods,
            int distance) {
        this.beans = beans;
        this.annotation = annotation;
        this.annotated = new AnnotatedMethods<>(annotation);
        this.methods = methods;
        this.advisor = new DefaultPointcutAdvisor(pointcut(), interceptor);
        setBeforeExistingAdvisors(true);
        setOrder(LOWEST_PRECEDENCE - distance);
        // The same setting as for the rest of Spring Boot.
        Environment environment =
                beans.getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, Environment.class);
        setProxyTargetClass(environment.getProperty("spring.aop.proxy-target-class", Boolean.class, true));
    }

    /**
     * Lets Spring Modulith's advice go first, so that a refused call marks its event publication as failed, and can be
     * resubmitted. Not for an interceptor that skips calls, because Modulith would mark those as completed.
     */
    public AnnotationPostProcessor insideEventPublications() {
        outerPackages = List.of(SECURITY, "org.springframework.modulith.events.");
        return this;
    }

    private Pointcut pointcut() {
        // Spring's pointcut does not look into the container of a repeated annotation.
        StaticMethodMatcherPointcut pointcut = new StaticMethodMatcherPointcut() {
            @Override
            public boolean matches(Method method, Class<?> type) {
                return !Annotated.all(AopUtils.getMostSpecificMethod(method, type), annotation)
                        .isEmpty();
            }
        };
        pointcut.setClassFilter(annotated::existIn);
        return pointcut;
    }

    /**
     * Creates the proxy early. Otherwise a bean that is injected into itself would get a reference that bypasses the
     * interceptor.
     */
    @Override
    public Object getEarlyBeanReference(Object bean, String beanName) {
        if (!annotated.existIn(AopUtils.getTargetClass(bean))) {
            return bean;
        }
        Object proxy = advise(bean, beanName);
        earlyProxies.put(beanName, proxy);
        return proxy;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        Object early = earlyProxies.remove(beanName);
        // Ignore an early proxy with a different target, which is left over from a failed attempt to create the bean.
        if (early == null || targetOf(early) != targetOf(bean)) {
            return advise(bean, beanName);
        }
        if (bean != early && AopUtils.isAopProxy(bean)) {
            throw new BatonConfigurationException(
                    "@" + annotation.getSimpleName() + " on the bean " + beanName,
                    null,
                    "the bean is part of a circular reference, so it has two proxies, each with only some of its advice",
                    "Inject the bean with @Lazy.");
        }
        // Return the early proxy, since only that proxy has the transaction advice. Spring's own post-processors return
        // the plain bean here, but @Scheduled would then call the bean without our interceptor.
        return early;
    }

    private static Object targetOf(Object bean) {
        return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean);
    }

    private Object advise(Object bean, String beanName) {
        Class<?> type = AopUtils.getTargetClass(bean);
        ProxyCheck.checkIntroducedInterfaces(bean, type, annotated);
        if (annotated.existIn(type)) {
            check(type);
            // Register the bean's dependency on the client. The interceptor looks the client up lazily, so Spring would
            // otherwise close the client while other beans can still call this bean during shutdown.
            for (String client : beans.getBeanNamesForType(BatonClient.class, true, false)) {
                beans.registerDependentBean(client, beanName);
            }
        }
        Object result = super.postProcessAfterInitialization(bean, beanName);
        if (result instanceof Advised proxy) {
            moveIntoPlace(proxy, type);
        }
        if (lacksInterceptor(result)) {
            refuseUnlessMock(beanName, result);
        } else if (annotated.existIn(type) && beanName != null) { // a BeanFactory may pass no name
            intercepted.add(beanName);
        }
        return result;
    }

    /**
     * Moves the interceptor from the head of the chain to its place. Baton's other interceptors have moved there
     * before, so they keep their relative order.
     */
    private void moveIntoPlace(Advised proxy, Class<?> type) {
        List<Advisor> chain = List.of(proxy.getAdvisors());
        if (chain.isEmpty() || chain.get(0) != advisor) {
            return;
        }
        int place = 0;
        boolean tooLate = false;
        for (int i = 1; i < chain.size(); i++) {
            Advisor other = chain.get(i);
            tooLate |= (HAS_TRANSACTIONS && other.getAdvice() instanceof TransactionInterceptor) || caches(other, type);
            // The interceptor must run on the method's thread, so it follows @Async. That advice is normally added
            // later, but @EnableAsync(order = ...) can change the order. It follows security, so that a caller without
            // permission neither waits for a lock nor learns who holds it, unless a commit or an eviction would then
            // follow the release.
            if (other instanceof AsyncAnnotationAdvisor || (isOuter(other) && !tooLate)) {
                place = i;
            }
        }
        if (place == 0) {
            return;
        }
        proxy.removeAdvisor(0);
        if (chain.subList(0, place).contains(ExposeInvocationInterceptor.ADVISOR)) {
            // AspectJ advice finds the invocation in a thread-local, but a reactive method continues on another thread.
            proxy.addAdvisor(place, ExposeInvocationInterceptor.ADVISOR);
        }
        proxy.addAdvisor(place, chain.get(0));
    }

    private boolean isOuter(Advisor other) {
        return outerPackages.stream().anyMatch(other.getAdvice().getClass().getName()::startsWith);
    }

    /** Returns whether an advisor caches or evicts for one of the annotated methods. */
    private boolean caches(Advisor other, Class<?> type) {
        return other.getAdvice().getClass().getName().startsWith(CACHE)
                && other instanceof PointcutAdvisor cache
                && annotated.in(type).keySet().stream()
                        .anyMatch(
                                method -> cache.getPointcut().getMethodMatcher().matches(method, type));
    }

    /**
     * Checks lazy and prototype beans, which would otherwise fail only when they are first used, and the singletons that
     * this post-processor has never seen.
     */
    @Override
    public void afterSingletonsInstantiated() {
        Annotated.beanTypes(beans).forEach((name, type) -> {
            boolean implementation = !Modifier.isAbstract(type.getModifiers()) && !Proxy.isProxyClass(type);
            if (implementation && !beans.containsSingleton(name)) {
                check(type);
            }
        });
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null && !intercepted.contains(name) && lacksInterceptor(bean)) {
                refuseUnlessMock(name, bean);
            }
        }
    }

    private void check(Class<?> type) {
        Set<Method> found = annotated.in(type).keySet();
        if (found.isEmpty() || checked.contains(type)) {
            return;
        }
        for (Method method : found) {
            ProxyCheck.check(beans, type, method, annotation);
            ResultCheck.check(method, annotation);
            methods.accept(type, method);
        }
        SelfInvocations.check(beans, type, found, annotation, isProxyTargetClass());
        checked.add(type);
    }

    private void refuseUnlessMock(String name, Object bean) {
        if (TestDoubles.isOne(beans, name, bean)) {
            return;
        }
        boolean proxy = AopUtils.isAopProxy(bean);
        throw new BatonConfigurationException(
                "@" + annotation.getSimpleName() + " on the bean " + name,
                null,
                "the bean has " + (proxy ? "a frozen, opaque or nested proxy" : "no proxy")
                        + ", so the annotation would have no effect on calls of its methods",
                proxy
                        ? "Make the proxy's target a bean of its own, or move the methods to an ordinary bean."
                        : "If a post-processor depends on the bean, inject it there with @Lazy, or make its @Bean method static. If the bean is a"
                                + " post-processor or is registered as a singleton, move the methods to an ordinary bean.");
    }

    private boolean lacksInterceptor(Object bean) {
        if (bean instanceof Advised proxy) {
            // Only a singleton target needs checking. A target that is looked up for each call is itself a bean, with
            // its own proxy.
            Object target = AopProxyUtils.getSingletonTarget(bean);
            return target != null
                    && !ObjectUtils.containsElement(proxy.getAdvisors(), advisor)
                    && lacksInterceptor(target);
        }
        return annotated.existIn(bean instanceof DecoratingProxy opaque ? opaque.getDecoratedClass() : bean.getClass());
    }
}
