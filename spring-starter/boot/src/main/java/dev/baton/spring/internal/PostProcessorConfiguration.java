package dev.baton.spring.internal;

import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * The base of configurations that declare bean post-processors. Their {@code @Bean} methods take no parameters, and look
 * up other beans by name. To resolve a parameter by type, Spring instantiates the application's {@code FactoryBean}s
 * with their dependencies, which at that time would get no proxies for transactions, caching or security.
 */
public abstract class PostProcessorConfiguration implements BeanFactoryAware {
    private @Nullable ConfigurableListableBeanFactory beans;

    @Override
    public final void setBeanFactory(BeanFactory beanFactory) {
        beans = (ConfigurableListableBeanFactory) beanFactory;
    }

    protected final ConfigurableListableBeanFactory beans() {
        return Objects.requireNonNull(beans);
    }

    protected final ConfigurableEnvironment environment() {
        return beans().getBean(ConfigurableApplicationContext.ENVIRONMENT_BEAN_NAME, ConfigurableEnvironment.class);
    }
}
