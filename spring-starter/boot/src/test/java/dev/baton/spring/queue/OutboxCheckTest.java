package dev.baton.spring.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.spring.autoconfigure.BatonConfigurationException;
import java.io.InputStream;
import java.time.Instant;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Profile;
import org.springframework.core.OverridingClassLoader;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.objenesis.SpringObjenesis;

/** Tests which applications must decide about {@code baton.outbox.enabled} before they start. */
@SuppressWarnings("UnusedMethod") // the check reads them
class OutboxCheckTest {
    private final ApplicationContextRunner plain =
            new ApplicationContextRunner().withConfiguration(AutoConfigurations.of(BatonQueueAutoConfiguration.class));
    private final ApplicationContextRunner jdbc = plain.withBean(
            JdbcTransactionManager.class,
            () -> new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

    private static void assertRefused(ApplicationContextRunner application, String... words) {
        application.run(context -> assertThat(context)
                .getFailure()
                .hasMessageContaining("baton.outbox.enabled")
                .hasMessageContainingAll(words)
                .isInstanceOfSatisfying(
                        BatonConfigurationException.class,
                        refusal -> assertThat(refusal.action()).contains("=true", "outbox-*.sql", "false")));
    }

    private static void assertStarts(ApplicationContextRunner application) {
        application.run(context -> assertThat(context).hasNotFailed());
    }

    public static class Direct implements Runnable {
        void remind(QueueTemplate queues) {
            queues.schedule("q", "k", "x", Instant.MAX);
        }

        @Override
        public void run() {}
    }

    static class InLambda {
        Runnable count(QueueTemplate queues) {
            return () -> queues.countTasks();
        }
    }

    static class ByReference {
        BiPredicate<String, String> canceller(QueueTemplate queues) {
            return queues::cancel;
        }
    }

    static class InNestedClass {
        Object later(QueueTemplate queues) {
            return new Object() {
                boolean now() {
                    return Helper.run(queues);
                }
            };
        }

        static final class Helper {
            private Helper() {}

            static boolean run(QueueTemplate queues) {
                return queues.runNow("q", "k");
            }
        }
    }

    static class InSuperclass extends Direct {}

    interface Finding {
        default boolean waits(QueueTemplate queues) {
            return queues.findTask("q", "k", String.class).isPresent();
        }
    }

    interface Service extends Finding {}

    static class InInterface implements Service {}

    @ParameterizedTest
    @ValueSource(
            classes = {
                Direct.class,
                InLambda.class,
                ByReference.class,
                InNestedClass.class,
                InSuperclass.class,
                InInterface.class
            })
    void aBeanThatUsesTasksNeedsTheProperty(Class<?> bean) {
        assertRefused(plain.withBean("reminders", bean), "reminders", "OutboxCheckTest$");
    }

    @Test
    void aLazyOrProxiedBeanIsFoundToo() {
        assertRefused(plain.withBean(Direct.class, Direct::new, bean -> bean.setLazyInit(true)), "schedule");
        assertRefused(
                plain.withBean(Runnable.class, () -> (Runnable) new ProxyFactory(new Direct()).getProxy()), "schedule");
    }

    static class AfterCommit {
        void order(QueueTemplate queues) {
            queues.putAfterCommit("q", "x");
        }
    }

    @Test
    void putAfterCommitNeedsItOnlyWithATransactionManager() {
        assertRefused(jdbc.withBean(AfterCommit.class), AfterCommit.class.getName(), "putAfterCommit");
        assertStarts(plain.withBean(AfterCommit.class));
    }

    @Configuration(proxyBeanMethods = false)
    static class WithoutTasks {
        void order(QueueTemplate queues, WithoutTasks other) {
            queues.put("q", "x");
            queues.deliverDue();
            other.cancel();
        }

        void cancel() {}

        @Configuration(proxyBeanMethods = false)
        @Profile("reminders")
        static class Inactive extends Direct {
            void forget(QueueTemplate queues) {
                queues.cancel("q", "k");
            }
        }
    }

    @Test
    void otherCallsAndInactiveBeansDoNotCount() {
        assertStarts(jdbc.withUserConfiguration(WithoutTasks.class));
    }

    @ParameterizedTest
    @ValueSource(strings = {"baton.outbox.enabled=false", "baton.enabled=false"})
    void anApplicationThatHasDecidedStarts(String property) {
        assertStarts(jdbc.withBean(Direct.class).withBean(AfterCommit.class).withPropertyValues(property));
    }

    /** Mock libraries create their instances in this way. */
    @Test
    void aMockedTemplateNeedsNoOutbox() {
        QueueTemplate mock = new SpringObjenesis().newInstance(QueueTemplate.class);
        ApplicationContextRunner application = jdbc.withBean(Direct.class);
        assertStarts(application.withBean(QueueTemplate.class, () -> mock));
        // This is what @MockitoBean does.
        assertStarts(application.withInitializer(context ->
                context.addBeanFactoryPostProcessor(beans -> beans.registerSingleton("batonQueueTemplate", mock))));
    }

    @Test
    void anApplicationWithoutClassFilesStartsAsANativeImageDoes() throws ClassNotFoundException {
        ClassLoader withoutFiles = new OverridingClassLoader(getClass().getClassLoader()) {
            @Override
            protected boolean isEligibleForOverriding(String name) {
                return name.startsWith(OutboxCheckTest.class.getName());
            }

            @Override
            public @Nullable InputStream getResourceAsStream(String name) {
                return null;
            }
        };
        assertStarts(plain.withBean(withoutFiles.loadClass(Direct.class.getName())));
    }
}
