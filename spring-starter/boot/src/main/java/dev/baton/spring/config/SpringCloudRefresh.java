package dev.baton.spring.config;

import dev.baton.client.internal.SafeLogger;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.bind.BindMethod;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.MutablePropertySources;
import org.springframework.util.StringUtils;

/**
 * Refreshes beans as Spring Cloud's refresh endpoint does: rebinds {@code @ConfigurationProperties} beans, and recreates
 * {@code @RefreshScope} beans.
 */
final class SpringCloudRefresh implements RefreshListener {
    private static final SafeLogger LOG = SafeLogger.of(SpringCloudRefresh.class);
    private static final String EXCLUSIONS = "baton immutable beans";
    private static final String EXCLUDED = "spring.cloud.refresh.never-refreshable";
    private static final String EXCLUDED_BY_DEFAULT = "com.zaxxer.hikari.HikariDataSource";

    private final ConfigurableApplicationContext context;
    private final RefreshScope scope;
    private final Object monitor;

    /** Null if the application imports nothing, in which case its refreshes are left alone. */
    private final @Nullable LogLevels logLevels;

    SpringCloudRefresh(ConfigurableApplicationContext context, RefreshScope scope) {
        this.context = context;
        this.scope = scope;
        this.monitor = Objects.requireNonNullElse(
                context.getBeanProvider(ContextRefresher.class).getIfUnique(), this);
        this.logLevels = BatonPropertySource.in(context.getEnvironment()).isEmpty() ? null : new LogLevels(context);
    }

    @Override
    public Object monitor() {
        return monitor;
    }

    @Override
    public void decrypt(ConfigurableEnvironment environment) {
        CipherValues.decrypt(environment, context);
    }

    @Override
    public void onChange(Set<String> keys) {
        Map<ConfigurationPropertyName, String> immutable = excludeImmutableBeans();
        for (String key : keys) {
            immutable.forEach((prefix, bean) -> warnIfBelow(prefix, bean, key));
        }
        try {
            context.publishEvent(new EnvironmentChangeEvent(context, keys));
        } finally {
            context.getEnvironment().getPropertySources().remove(EXCLUSIONS);
            scope.refreshAll();
        }
        // Recreate the beans now, as at startup. If one failed only on its next use, the change would have been
        // accepted.
        for (String name : context.getBeanDefinitionNames()) {
            BeanDefinition definition = context.getBeanFactory().getBeanDefinition(name);
            if ("refresh".equals(definition.getScope()) && !definition.isLazyInit()) {
                context.getBean(name);
            }
        }
    }

    /**
     * Decrypts the imported values and updates the log levels before beans are rebound, whether Baton or Spring Cloud
     * started the refresh.
     */
    @EventListener(EnvironmentChangeEvent.class)
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void onRefresh() {
        if (logLevels != null) {
            decrypt(context.getEnvironment());
            logLevels.update();
        }
    }

    /**
     * Excludes constructor-bound beans, such as records, from the next rebinding. They cannot change, and Spring Cloud would log
     * a warning with a stack trace for each of them at each refresh.
     */
    private Map<ConfigurationPropertyName, String> excludeImmutableBeans() {
        MutablePropertySources sources = context.getEnvironment().getPropertySources();
        Map<ConfigurationPropertyName, String> found = new HashMap<>();
        Set<String> types = new TreeSet<>(StringUtils.commaDelimitedListToSet(
                context.getEnvironment().getProperty(EXCLUDED, EXCLUDED_BY_DEFAULT)));
        for (ConfigurationPropertiesBean bean :
                ConfigurationPropertiesBean.getAll(context).values()) {
            Bindable<?> target = bean.asBindTarget();
            if (target.getBindMethod() == BindMethod.VALUE_OBJECT) {
                String type = target.getType().toClass().getName();
                types.add(type);
                found.put(ConfigurationPropertyName.adapt(bean.getAnnotation().prefix(), '.'), type);
            }
        }
        sources.addFirst(new MapPropertySource(
                EXCLUSIONS, Map.of(EXCLUDED, StringUtils.collectionToCommaDelimitedString(types))));
        return found;
    }

    private void warnIfBelow(ConfigurationPropertyName prefix, String bean, String key) {
        if (prefix.isAncestorOf(ConfigurationPropertyName.adapt(key, '.'))) {
            String paths = BatonPropertySource.in(context.getEnvironment()).stream()
                    .filter(source -> source.containsProperty(key))
                    .map(source -> source.from().path())
                    .collect(Collectors.joining(", "));
            LOG.warn(
                    "a property has changed, but its bean has no setters and keeps the old value until the"
                            + " application restarts property={} path={} bean={}",
                    key,
                    paths,
                    bean);
        }
    }
}
