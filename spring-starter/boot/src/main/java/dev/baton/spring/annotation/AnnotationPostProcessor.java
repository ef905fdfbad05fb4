package dev.baton.spring.annotation;

import java.lang.annotation.Annotation;
import java.lang.annotation.Repeatable;
import java.lang.reflect.Method;
import java.util.function.Consumer;
import org.aopalliance.intercept.MethodInterceptor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.Pointcut;
import org.springframework.aop.framework.autoproxy.AbstractBeanFactoryAwareAdvisingPostProcessor;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.aop.support.StaticMethodMatcherPointcut;
import org.springframework.aop.support.annotation.AnnotationMatchingPointcut;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/**
 * Adds an interceptor ahead of a bean's other advice, including the transaction interceptor. Only {@code @Async} comes
 * earlier, since the interceptor must run on the same thread as the method.
 */
final class AnnotationPostProcessor extends AbstractBeanFactoryAwareAdvisingPostProcessor
        implements SmartInitializingSingleton {
    private static final Logger LOG = LoggerFactory.getLogger(AnnotationPostProcessor.class);

    private final ConfigurableListableBeanFactory beans;
    private final Class<? extends Annotation> annotation;
    private final Consumer<Class<?>> types;

    /**
     * Creates the processor.
     *
     * @param types receives the type of each bean
     * @param distance 1 or more. If a method has several annotations, the one with the smallest value runs first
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

    @Override
    public Object postProcessAfterInitialization(Object bean, String beanName) {
        ProxyCheck.check(beans, beanName, bean, annotation);
        ProxyCheck.warnOfSelfInvocations(AopUtils.getTargetClass(bean), annotation);
        types.accept(AopUtils.getTargetClass(bean));
        return super.postProcessAfterInitialization(bean, beanName);
    }

    /**
     * Warns about beans that have annotated methods but no proxy. Startup does not fail, because such a bean may be a
     * test mock.
     */
    @Override
    public void afterSingletonsInstantiated() {
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null
                    && !AopUtils.isAopProxy(bean)
                    && !Annotated.methods(bean.getClass(), annotation).isEmpty()) {
                LOG.warn(
                        "the bean {} has no proxy, so @{} has no effect on calls of its methods. Spring does not proxy"
                                + " post-processors, their dependencies, or objects that are registered as singletons."
                                + " Move the methods to an ordinary bean, or inject this one with @Lazy.",
                        name,
                        annotation.getSimpleName());
            }
        }
    }
}
