package dev.baton.spring.intercept;

import static org.springframework.context.annotation.AnnotationConfigUtils.AUTOWIRED_ANNOTATION_PROCESSOR_BEAN_NAME;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Recognizes the mocks and fakes with which a test replaces beans. They get no proxy, and need none. */
final class TestDoubles {
    private static final String MOCKITO = "org.mockito.Mockito";

    private TestDoubles() {}

    static boolean isOne(ConfigurableListableBeanFactory beans, String name, Object bean) {
        return isMockitoMock(bean, beans) || replacesDefinition(beans, name);
    }

    private static boolean isMockitoMock(Object bean, ConfigurableListableBeanFactory beans) {
        if (!ClassUtils.isPresent(MOCKITO, beans.getBeanClassLoader())) {
            return false;
        }
        Class<?> mockito = ClassUtils.resolveClassName(MOCKITO, beans.getBeanClassLoader());
        Method describe = ClassUtils.getMethod(mockito, "mockingDetails", Object.class);
        Object details = ReflectionUtils.invokeMethod(describe, null, bean);
        return Boolean.TRUE.equals(
                ReflectionUtils.invokeMethod(ClassUtils.getMethod(describe.getReturnType(), "isMock"), details));
    }

    /**
     * Covers {@code @TestBean} and the annotations of all mock libraries. They keep the bean's definition, and register
     * its instance before Spring has created the first post-processor. Spring itself creates a bean that early only if
     * it is a factory post-processor, or one depends on it.
     */
    private static boolean replacesDefinition(ConfigurableListableBeanFactory beans, String name) {
        List<String> early = Arrays.stream(beans.getSingletonNames())
                .takeWhile(earlier -> !earlier.equals(AUTOWIRED_ANNOTATION_PROCESSOR_BEAN_NAME))
                .toList();
        return ClassUtils.isPresent("org.springframework.test.context.TestContext", beans.getBeanClassLoader())
                && early.contains(name)
                && beans.containsBeanDefinition(name)
                && !(beans.getSingleton(name) instanceof BeanFactoryPostProcessor)
                && Arrays.stream(beans.getDependentBeans(name)).noneMatch(early::contains);
    }
}
