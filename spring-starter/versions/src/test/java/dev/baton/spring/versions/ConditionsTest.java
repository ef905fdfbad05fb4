package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.spring.discovery.BatonRegistration;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionBuilder;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport;
import org.springframework.boot.autoconfigure.condition.ConditionEvaluationReport.ConditionAndOutcomes;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cloud.autoconfigure.RefreshAutoConfiguration;
import org.springframework.cloud.commons.util.UtilAutoConfiguration;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ClassUtils;

/**
 * Finds all conditions of Baton's auto-configurations. With any one of them unmet, the application must still start,
 * without the beans that depend on it.
 */
@Timeout(300)
class ConditionsTest {
    /** Auto-configurations that need an in-process server, Docker Compose or a database. Separate tests check them. */
    private static final List<String> OTHERS = List.of(
            "BatonEmbeddedAutoConfiguration",
            "BatonDockerComposeAutoConfiguration",
            "BatonFenceAutoConfiguration",
            "BatonOutboxAutoConfiguration");

    /** Conditions from other libraries, each with a property that makes it fail. */
    private static final Map<String, String> PROPERTIES = Map.of(
            "ConditionalOnAvailableEndpoint", "management.endpoint.baton.access=NONE",
            "ConditionalOnEnabledHealthIndicator", "management.health.baton.enabled=false",
            "ConditionalOnDiscoveryEnabled", "spring.cloud.discovery.enabled=false",
            "ConditionalOnBlockingDiscoveryEnabled", "spring.cloud.discovery.blocking.enabled=false",
            "ConditionalOnReactiveDiscoveryEnabled", "spring.cloud.discovery.reactive.enabled=false");

    private static final ApplicationContextRunner ALL = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(Stream.concat(
                            configurations(), Stream.of(RefreshAutoConfiguration.class, UtilAutoConfiguration.class))
                    .toArray(Class<?>[]::new)))
            .withSystemProperties("spring.aot.processing=true") // creates the beans of an import, without a server
            .withPropertyValues(
                    "baton.connect-string=127.0.0.1:1",
                    "baton.close-timeout=100ms",
                    "baton.discovery.enabled=true",
                    "baton.lock.registry-enabled=true",
                    "baton.metrics.detailed=true",
                    "baton.tracing.enabled=true",
                    "management.endpoints.web.exposure.include=baton");

    /**
     * A condition that is not met.
     *
     * @param source the name of the configuration or of its method, as in Spring Boot's report
     */
    private record Unmet(String source, String condition, UnaryOperator<ApplicationContextRunner> change) {
        @Override
        public String toString() {
            return source.substring(source.lastIndexOf('.') + 1) + ": " + condition;
        }
    }

    private static Stream<Class<?>> configurations() {
        return ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
                .filter(name -> name.startsWith("dev.baton.") && OTHERS.stream().noneMatch(name::endsWith))
                .map(name -> ClassUtils.resolveClassName(name, null));
    }

    static List<Unmet> conditions() {
        List<Unmet> found = new ArrayList<>();
        configurations().forEach(type -> addAll(type, found));
        assertThat(found).hasSizeGreaterThan(40);
        return found;
    }

    private static void addAll(Class<?> type, List<Unmet> found) {
        addConditions(type, type.getName(), null, found);
        for (Method method : type.getDeclaredMethods()) {
            if (method.isAnnotationPresent(Bean.class)) {
                addConditions(method, type.getName() + "#" + method.getName(), method.getReturnType(), found);
            }
        }
        for (Class<?> nested : type.getDeclaredClasses()) {
            if (nested.isAnnotationPresent(Configuration.class)) {
                addAll(nested, found);
            }
        }
    }

    private static void addConditions(AnnotatedElement element, String source, Class<?> bean, List<Unmet> found) {
        for (Annotation one : element.getAnnotations()) {
            String kind = one.annotationType().getSimpleName();
            if (one instanceof ConditionalOnProperty) {
                for (String name : values(one, "name")) {
                    found.add(new Unmet(source, name, runner -> runner.withPropertyValues(name + "=false")));
                }
            } else if (one instanceof ConditionalOnClass) {
                values(one, "value", "name")
                        .forEach(type -> found.add(new Unmet(
                                source,
                                "without " + type,
                                runner -> runner.withClassLoader(new FilteredClassLoader(type)))));
            } else if (one instanceof ConditionalOnSingleCandidate only && only.value() == BatonRegistration.class) {
                var own = new BatonRegistration("shop", "shop-1", "host", 80, false, Map.of());
                found.add(new Unmet(
                        source,
                        kind,
                        runner -> runner.withBean("one", BatonRegistration.class, () -> own)
                                .withBean("two", BatonRegistration.class, () -> own)));
            } else if (one instanceof ConditionalOnBean || one instanceof ConditionalOnSingleCandidate) {
                boolean client = values(one, "value").contains(BatonClient.class.getName());
                String property = client ? "baton.enabled" : "spring.cloud.refresh.enabled";
                found.add(new Unmet(source, kind, runner -> runner.withPropertyValues(property + "=false")));
            } else if (one instanceof ConditionalOnMissingBean) {
                List<String> types = new ArrayList<>(values(one, "value"));
                List<String> names = values(one, "name");
                if (types.isEmpty() && names.isEmpty()) {
                    types.add(bean.getName());
                }
                types.forEach(type -> found.add(new Unmet(source, "own " + type, withBean("own", type))));
                names.forEach(name -> found.add(new Unmet(source, "own " + name, withBean(name, "java.lang.Object"))));
            } else if (AnnotatedElementUtils.isAnnotated(one.annotationType(), Conditional.class)) {
                assertThat(PROPERTIES).containsKey(kind);
                found.add(new Unmet(source, kind, runner -> runner.withPropertyValues(PROPERTIES.get(kind))));
            }
        }
    }

    /** Returns the names in some attributes of an annotation. */
    private static List<String> values(Annotation annotation, String... attributes) {
        Map<String, Object> all = AnnotationUtils.getAnnotationAttributes(null, annotation, true, false);
        return Stream.of(attributes)
                .map(all::get)
                .flatMap(value -> value instanceof String[] several ? Stream.of(several) : Stream.of((String) value))
                .toList();
    }

    /** Adds an application bean definition. The bean is never instantiated, so the type can be an interface. */
    private static UnaryOperator<ApplicationContextRunner> withBean(String name, String type) {
        return runner -> runner.withInitializer(context -> {
            context.addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor());
            context.getBeanFactory().registerSingleton("lifecycleProcessor", new NoLifecycle());
            context.getBeanFactory().registerSingleton("applicationEventMulticaster", new NoEvents());
            ((BeanDefinitionRegistry) context.getBeanFactory())
                    .registerBeanDefinition(
                            name,
                            BeanDefinitionBuilder.genericBeanDefinition(ClassUtils.resolveClassName(type, null))
                                    .getBeanDefinition());
        });
    }

    /** Delivers no events, because that would create the beans that listen to them. */
    private static final class NoEvents extends SimpleApplicationEventMulticaster {
        @Override
        public void multicastEvent(ApplicationEvent event, ResolvableType type) {}
    }

    /** Starts no beans. */
    private static final class NoLifecycle implements LifecycleProcessor {
        @Override
        public void onRefresh() {}

        @Override
        public void onClose() {}

        @Override
        public void start() {}

        @Override
        public void stop() {}

        @Override
        public boolean isRunning() {
            return false;
        }
    }

    private static void evaluate(ApplicationContextRunner runner, Consumer<Map<String, ConditionAndOutcomes>> check) {
        runner.run(context -> {
            assertThat(context).hasNotFailed();
            ConfigurableListableBeanFactory beans =
                    context.getSourceApplicationContext().getBeanFactory();
            check.accept(ConditionEvaluationReport.get(beans).getConditionAndOutcomesBySource());
        });
    }

    @Test
    void allConditionsCanBeMet() {
        evaluate(
                ALL,
                report -> assertThat(conditions())
                        .allSatisfy(one -> assertThat(report.get(one.source()).isFullMatch())
                                .isTrue()));
    }

    @ParameterizedTest
    @MethodSource("conditions")
    void startsWithoutWhatNeedsTheCondition(Unmet condition) {
        evaluate(condition.change().apply(ALL), report -> {
            ConditionAndOutcomes outcomes = report.get(condition.source());
            assertThat(outcomes != null && outcomes.isFullMatch()).isFalse();
        });
    }
}
