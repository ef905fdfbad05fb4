package dev.baton.spring.annotation;

import dev.baton.client.BatonClient;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.lang.annotation.Annotation;
import java.lang.annotation.Repeatable;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.aopalliance.intercept.MethodInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Advisor;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.DecoratingProxy;
import org.springframework.scheduling.annotation.AsyncAnnotationAdvisor;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.util.ObjectUtils;

/**
 * Adds an interceptor ahead of a bean's other advice, including the transaction interceptor. Only {@code @Async} comes
 * earlier, since the interceptor must run on the same thread as the method.
 */
final class AnnotationPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent> {
    private static final Logger LOG = LoggerFactory.getLogger(AnnotationPostProcessor.class);

    private final ConfigurableListableBeanFactory beans;
    private final Class<? extends Annotation> annotation;
    private final Consumer<Class<?>> types;

    /** Proxies that were handed out to resolve a circular reference, by bean name. */
    private final Map<String, Object> earlyProxies = new ConcurrentHashMap<>();

    /**
     * Creates the processor.
     *
     * @param types called with the type of each bean
     * @param distance the position in the interceptor chain, starting at 1. If a method has several annotations, the
     *     one with the smallest value runs first
     */
    AnnotationPostProcessor(
            ConfigurableListableBeanFactory beans,
            Class<? extends Annotation> annotation,
            MethodInterceptor interceptor,
            Consumer<Class<?>> types,
            int distance) {
        this.beans = beans;
        this.annotation = annotation;
        this.types = types;
        this.advisor = new DefaultPointcutAdvisor(pointcutOf(annotation), interceptor);
        setBeforeExistingAdvisors(true);
        setOrder(LOWEST_PRECEDENCE - distance);
    }

    private static Pointcut pointcutOf(Class<? extends Annotation> annotation) {
        if (!annotation.isAnnotationPresent(Repeatable.class)) {
            return new AnnotationMatchingPointcut(null, annotation, true);
        }
        // Spring's pointcut does not look into the container of a repeated annotation.
        StaticMethodMatcherPointcut pointcut = new StaticMethodMatcherPointcut() {
            @Override
            public boolean matches(Method method, Class<?> type) {
                return !Annotated.all(AopUtils.getMostSpecificMethod(method, type), annotation)
                        .isEmpty();
            }
        };
        pointcut.setClassFilter(type -> !Annotated.methods(type, annotation).isEmpty());
        return pointcut;
    }

    /**
     * Creates the proxy early. Otherwise a bean that is injected into itself would get a reference that bypasses the
     * interceptor.
     */
    @Override
    public Object getEarlyBeanReference(Object bean, String beanName) {
        if (!isAnnotated(AopUtils.getTargetClass(bean))) {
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
            throw circularReference(beanName, "it has two proxies, each with only some of its advice");
        }
        // Reject the circular reference if the bean has @Scheduled methods and another bean holds its early proxy.
        // Spring would create this bean a second time without cancelling the first instance's scheduled tasks.
        if (Stream.of(beans.getDependentBeans(beanName)).anyMatch(dependent -> !dependent.equals(beanName))
                && !Annotated.methods(AopUtils.getTargetClass(bean), Scheduled.class)
                        .isEmpty()) {
            throw circularReference(beanName, "its @Scheduled methods would run twice");
        }
        // Return the early proxy, since only that proxy has the transaction advice. Spring's own post-processors return
        // the plain bean here, but @Scheduled would then call the bean without our interceptor.
        return early;
    }

    private BatonConfigurationException circularReference(String beanName, String consequence) {
        return new BatonConfigurationException(
                "@" + annotation.getSimpleName() + " on the bean " + beanName,
                null,
                "the bean is part of a circular reference, so " + consequence,
                "Inject the bean with @Lazy.");
    }

    private static Object targetOf(Object bean) {
        return Objects.requireNonNullElse(AopProxyUtils.getSingletonTarget(bean), bean);
    }

    private Object advise(Object bean, String beanName) {
        ProxyCheck.check(beans, beanName, bean, annotation);
        ProxyCheck.warnOfSelfInvocations(AopUtils.getTargetClass(bean), annotation);
        types.accept(AopUtils.getTargetClass(bean));
        if (isAnnotated(AopUtils.getTargetClass(bean))) {
            // Register the bean's dependency on the client. The interceptor looks the client up lazily, so Spring would
            // otherwise close the client while other beans can still call this bean during shutdown.
            for (String client : beans.getBeanNamesForType(BatonClient.class, true, false)) {
                beans.registerDependentBean(client, beanName);
            }
        }
        Object result = super.postProcessAfterInitialization(bean, beanName);
        if (result instanceof Advised proxy) {
            moveBehindAsync(proxy);
        }
        return result;
    }

    /**
     * Moves the interceptor behind the {@code @Async} advice. That advice is normally added later, but
     * {@code @EnableAsync(order = ...)} can change the order.
     */
    private void moveBehindAsync(Advised proxy) {
        Advisor[] chain = proxy.getAdvisors();
        for (int i = 1; i < chain.length; i++) {
            if (chain[0] == advisor && chain[i] instanceof AsyncAnnotationAdvisor) {
                proxy.removeAdvisor(0);
                proxy.addAdvisor(i, chain[0]);
                return;
            }
        }
    }

    /** Checks lazy and prototype beans, which would otherwise fail only when they are first used. */
    @Override
    public void afterSingletonsInstantiated() {
        Annotated.beanTypes(beans).forEach((name, type) -> {
            boolean implementation = !Modifier.isAbstract(type.getModifiers()) && !Proxy.isProxyClass(type);
            if (implementation && !beans.containsSingleton(name)) {
                ProxyCheck.checkType(beans, name, type, annotation);
                types.accept(type);
            }
        });
    }

    /**
     * Warns about beans that have annotated methods but no interceptor, in this context and in child contexts without
     * their own processors. Startup does not fail, because such a bean may be a test mock.
     */
    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (!(event.getApplicationContext() instanceof ConfigurableApplicationContext context)) {
            return;
        }
        ConfigurableListableBeanFactory refreshed = context.getBeanFactory();
        if (refreshed != beans
                && refreshed.getBeanNamesForType(AnnotationPostProcessor.class, false, false).length > 0) {
            return;
        }
        for (String name : refreshed.getSingletonNames()) {
            Object bean = refreshed.getSingleton(name);
            if (bean != null && lacksInterceptor(bean)) {
                LOG.warn(
                        "the bean {} has {}, so @{} has no effect on calls of its methods. This happens to"
                                + " post-processors and their dependencies, objects that are registered as singletons,"
                                + " frozen, opaque or nested proxies, and beans of a child context without"
                                + " auto-configuration. Move the methods to an ordinary bean, or inject this one with"
                                + " @Lazy.",
                        name,
                        AopUtils.isAopProxy(bean) ? "a proxy without Baton's interceptor" : "no proxy",
                        annotation.getSimpleName());
            }
        }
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
        return isAnnotated(bean instanceof DecoratingProxy opaque ? opaque.getDecoratedClass() : bean.getClass());
    }

    private boolean isAnnotated(Class<?> type) {
        return !Annotated.methods(type, annotation).isEmpty();
    }
}
