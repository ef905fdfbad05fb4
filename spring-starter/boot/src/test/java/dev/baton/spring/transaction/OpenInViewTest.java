package dev.baton.spring.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.lock.BatonLockAutoConfiguration;
import dev.baton.spring.lock.LockTemplate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

class OpenInViewTest {
    private final ApplicationContextRunner web = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(BatonLockAutoConfiguration.class))
            .withBean("openEntityManagerInViewInterceptor", Object.class);

    static class Locked {
        @ClusterLock(name = "account")
        public void deposit() {}
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLockedMethodNeedsAnExplicitChoice(boolean lazy) {
        ApplicationContextRunner locked = web.withBean(Locked.class, Locked::new, bean -> bean.setLazyInit(lazy));
        locked.run(context -> assertThat(context).getFailure().hasStackTraceContaining("spring.jpa.open-in-view"));
        locked.withPropertyValues("spring.jpa.open-in-view=true")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void falseComesTooLateAfterAnAotBuild() {
        ApplicationContextRunner locked = web.withBean(Locked.class);
        // Switch only after the configuration classes have been read, as the generated code would have it.
        ApplicationContextRunner built = locked.withInitializer(context ->
                        context.addBeanFactoryPostProcessor(beans -> System.setProperty("spring.aot.enabled", "true")))
                .withSystemProperties("spring.aot.enabled=false");
        built.withPropertyValues("spring.jpa.open-in-view=false")
                .run(context -> assertThat(context).getFailure().hasStackTraceContaining("AOT"));
        built.withPropertyValues("spring.jpa.open-in-view=true")
                .run(context -> assertThat(context).hasNotFailed());
        // Without AOT, an interceptor of that name is the application's own choice.
        locked.withPropertyValues("spring.jpa.open-in-view=false")
                .run(context -> assertThat(context).hasNotFailed());
    }

    @Test
    void anApplicationWithoutALockedMethodStartsButCannotLockInCode() {
        web.run(context -> {
            LockTemplate locks = context.getBean(LockTemplate.class);
            for (int call = 0; call < 2; call++) {
                assertThatThrownBy(() -> locks.run("account", () -> {}))
                        .hasMessageContaining("Set spring.jpa.open-in-view=false");
            }
        });
        web.withPropertyValues("spring.jpa.open-in-view=true")
                .run(context -> assertThatThrownBy(
                                () -> context.getBean(LockTemplate.class).run("account", () -> {}))
                        .hasMessageContaining("there is no BatonClient"));
    }
}
