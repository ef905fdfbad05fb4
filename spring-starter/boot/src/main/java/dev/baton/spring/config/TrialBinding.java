package dev.baton.spring.config;

import dev.baton.spring.internal.AttributeCheck;
import java.lang.annotation.Annotation;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.BeanInstantiationException;
import org.springframework.beans.BeanUtils;
import org.springframework.beans.TypeMismatchException;
import org.springframework.beans.factory.BeanExpressionException;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.beans.factory.config.BeanExpressionContext;
import org.springframework.beans.factory.config.BeanExpressionResolver;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.ConfigurationPropertiesBindingPostProcessor;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.logging.LogLevel;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.MethodParameter;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.core.convert.TypeDescriptor;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.objenesis.SpringObjenesis;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Finds out whether the application could start with an environment, without changing any of its beans. It binds and
 * validates a throwaway instance of each {@code @ConfigurationProperties} bean, resolves the placeholders of annotations, and parses
 * values, schedules and log levels. It runs no initialization methods, because they can have side effects.
 */
final class TrialBinding {
    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final List<Consumer<GenericApplicationContext>> checks = new ArrayList<>();

    /** Collects what there is to bind. This creates the lazy {@code @ConfigurationProperties} beans. */
    TrialBinding(ConfigurableApplicationContext context) {
        this.context = context;
        this.beans = context.getBeanFactory();
        ConfigurationPropertiesBean.getAll(context).values().forEach(bean -> checks.add(trial -> bind(bean, trial)));
        for (String name : beans.getBeanDefinitionNames()) {
            addValuesOf(name);
        }
        for (AttributeCheck feature :
                beans.getBeansOfType(AttributeCheck.class, false, false).values()) {
            checks.add(trial -> feature.checkAttributes(text -> String.valueOf(evaluate(trial, text))));
        }
        checks.add(trial ->
                Binder.get(trial.getEnvironment()).bind("logging.level", Bindable.mapOf(String.class, LogLevel.class)));
    }

    /** Returns a description of each value that cannot be used. */
    Set<String> problemsIn(ConfigurableEnvironment environment) {
        // Spring Boot binds from the environment of a context. Only the bean factory has a parent, which supplies the
        // application's converters and validators: a parent context would also receive this context's events.
        DefaultListableBeanFactory factory = new DefaultListableBeanFactory(beans);
        factory.setConversionService(beans.getConversionService());
        factory.addPropertyEditorRegistrar(beans::copyRegisteredEditorsTo);
        Set<String> problems = new TreeSet<>();
        try (GenericApplicationContext trial = new GenericApplicationContext(factory)) {
            ConfigurationPropertySources.attach(environment);
            trial.setEnvironment(environment);
            trial.setClassLoader(context.getClassLoader());
            ConfigurationPropertiesBindingPostProcessor.register(trial);
            trial.refresh();
            for (Consumer<GenericApplicationContext> check : checks) {
                try {
                    check.accept(trial);
                } catch (RuntimeException e) {
                    problems.addAll(RefusedChangeException.reasonsOf(e));
                }
            }
        }
        return problems;
    }

    private void bind(ConfigurationPropertiesBean bean, GenericApplicationContext trial) {
        String name = bean.getName();
        Class<?> type =
                ClassUtils.getUserClass(AopProxyUtils.ultimateTargetClass(Objects.requireNonNull(bean.getInstance())));
        if (bean.asBindTarget().getBindMethod() == BindMethod.VALUE_OBJECT) {
            ConstructorBound.from(trial, name, type);
            return;
        }
        // The annotations may be on a @Bean method, which Spring Boot finds through the bean definition.
        RootBeanDefinition definition = new RootBeanDefinition(Object.class);
        definition.setResolvedFactoryMethod(factoryMethodOf(name));
        trial.registerBeanDefinition(name, definition);
        try {
            trial.getBean(ConfigurationPropertiesBindingPostProcessor.class)
                    .postProcessBeforeInitialization(throwaway(type), name);
        } catch (RuntimeException e) {
            // A setter that needs a dependency cannot be tried out, so the real bean has to decide.
            if (ClassUtils.hasConstructor(type)
                    || !(NestedExceptionUtils.getRootCause(e) instanceof NullPointerException)) {
                throw e;
            }
        }
    }

    /** Creates an instance without any dependencies, through which its setters could reach the application. */
    private static Object throwaway(Class<?> type) {
        Constructor<?> shortest = Arrays.stream(type.getDeclaredConstructors())
                .min(Comparator.comparingInt(Constructor::getParameterCount))
                .orElseThrow();
        try {
            return BeanUtils.instantiateClass(shortest, new Object[shortest.getParameterCount()]);
        } catch (BeanInstantiationException rejectsNull) {
            return new SpringObjenesis().newInstance(type);
        }
    }

    private @Nullable Method factoryMethodOf(String name) {
        return beans.containsBeanDefinition(name)
                        && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition definition
                ? definition.getResolvedFactoryMethod()
                : null;
    }

    private void addValuesOf(String name) {
        Method factoryMethod = factoryMethodOf(name);
        if (factoryMethod != null) {
            addValuesOf(factoryMethod);
        }
        Class<?> type = beans.getBeanDefinition(name).isAbstract() ? null : beans.getType(name, false);
        if (type == null) {
            return;
        }
        type = ClassUtils.getUserClass(type);
        try {
            ReflectionUtils.doWithFields(
                    type, field -> addValue(field.getAnnotation(Value.class), () -> new TypeDescriptor(field)));
            ReflectionUtils.doWithMethods(type, this::addValuesOf, method -> !method.isAnnotationPresent(Bean.class));
            Arrays.stream(type.getDeclaredConstructors()).forEach(this::addValuesOf);
        } catch (IllegalStateException | LinkageError e) {
            // The class refers to an optional library that is absent, so Spring cannot inject values into it either.
        }
    }

    private void addValuesOf(Executable method) {
        for (Annotation annotation : method.getAnnotations()) {
            // Look at the text first, because reading an attribute fails if it names a class that is absent.
            if (annotation.toString().contains("${")) {
                checks.add(trial -> checkAttributes(annotation, trial.getEnvironment()));
            }
        }
        for (int i = 0; i < method.getParameterCount(); i++) {
            MethodParameter parameter = MethodParameter.forExecutable(method, i);
            Value value = parameter.getParameterAnnotation(Value.class);
            addValue(value != null ? value : method.getAnnotation(Value.class), () -> new TypeDescriptor(parameter));
        }
    }

    private static void checkAttributes(Annotation annotation, ConfigurableEnvironment environment) {
        AnnotationUtils.getAnnotationAttributes(annotation).forEach((name, value) -> {
            for (Object element : value instanceof String[] several ? several : new Object[] {value}) {
                String text = environment.resolveRequiredPlaceholders(String.valueOf(element));
                if (annotation instanceof Scheduled && !text.isEmpty() && !text.contains("#{")) {
                    parseSchedule(name, text);
                }
            }
        });
    }

    /** Parses an attribute of {@code @Scheduled}, which Spring reads only at startup. */
    private static void parseSchedule(String attribute, String text) {
        if (attribute.equals("cron") && !text.equals(Scheduled.CRON_DISABLED)) {
            CronExpression.parse(text);
        } else if (attribute.equals("zone")) {
            StringUtils.parseTimeZoneString(text);
        } else if (attribute.endsWith("String")) {
            DurationFormatterUtils.detectAndParse(text);
        }
    }

    private void addValue(@Nullable Value value, Supplier<TypeDescriptor> target) {
        if (value == null || !value.value().contains("${")) {
            return;
        }
        checks.add(trial -> {
            TypeDescriptor type = target.get();
            try {
                beans.getTypeConverter().convertIfNecessary(evaluate(trial, value.value()), type.getType(), type);
            } catch (TypeMismatchException | BeanExpressionException e) {
                throw new RefusedChangeException(
                        value.value() + ": " + e.getMostSpecificCause().getMessage());
            }
        });
    }

    /** Resolves the placeholders in a text, and then its expressions. */
    private @Nullable Object evaluate(GenericApplicationContext trial, String text) {
        String resolved = trial.getEnvironment().resolveRequiredPlaceholders(text);
        BeanExpressionResolver expressions = beans.getBeanExpressionResolver();
        return expressions == null ? resolved : expressions.evaluate(resolved, new BeanExpressionContext(beans, null));
    }
}
