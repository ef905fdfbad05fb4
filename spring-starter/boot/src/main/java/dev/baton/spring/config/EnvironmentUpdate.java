package dev.baton.spring.config;

import dev.baton.client.internal.SafeLogger;
import dev.baton.spring.internal.ConfigChangeListener;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;

/**
 * Replaces the imported properties in the environment and refreshes the beans. The change to a source applies whole or
 * not at all, and is tried out before any other thread can see it.
 */
final class EnvironmentUpdate {
    private static final SafeLogger LOG = SafeLogger.of(EnvironmentUpdate.class);

    private final ConfigurableApplicationContext context;
    private final @Nullable RefreshListener listener;

    /**
     * The properties most recently applied to this context's beans. They are tracked separately from the property
     * sources, which parent and child contexts share. Guarded by {@link #monitor}.
     */
    private final Map<ConfigSource, Map<String, String>> applied = new HashMap<>();

    /**
     * Creates the update for a context.
     *
     * @param listener refreshes the beans; null to update only the environment
     */
    EnvironmentUpdate(ConfigurableApplicationContext context, @Nullable RefreshListener listener) {
        this.context = context;
        this.listener = listener;
        current().forEach(source -> applied.putIfAbsent(source.from(), source.importedValues()));
    }

    ConfigurableEnvironment environment() {
        return context.getEnvironment();
    }

    /** Returns the config sources that the application has imported, with their current properties. */
    List<BatonPropertySource> current() {
        return BatonPropertySource.in(environment());
    }

    /** Returns the monitor to hold while reading and applying new properties. */
    Object monitor() {
        return listener == null ? this : listener.monitor();
    }

    /**
     * Applies the new properties of some sources.
     *
     * @return the reason for each source that keeps its previous properties
     */
    Map<ConfigSource, String> apply(Map<ConfigSource, Map<String, String>> latest) {
        Map<ConfigSource, Map<String, String>> changes = new LinkedHashMap<>(latest);
        changes.entrySet().removeIf(change -> change.getValue().equals(applied.get(change.getKey())));
        Map<ConfigSource, String> refused = new HashMap<>();
        // Try all sources together first, because a value in one may be valid only with a value in another.
        if (changes.size() > 1 && attempt(changes).isEmpty()) {
            return refused;
        }
        changes.forEach((source, values) -> {
            Set<String> problems = attempt(Map.of(source, values));
            if (!problems.isEmpty()) {
                refused.put(source, String.join("; ", problems));
            }
        });
        return refused;
    }

    /** Applies all changes or none, and returns the problems that prevented them. */
    private Set<String> attempt(Map<ConfigSource, Map<String, String>> changes) {
        Set<String> problems = tryOut(changes);
        if (!problems.isEmpty()) {
            return problems;
        }
        Map<ConfigSource, Map<String, String>> previous = new HashMap<>(applied);
        Collection<ConfigChangeListener> followers =
                context.getBeansOfType(ConfigChangeListener.class, false, false).values();
        followers.forEach(ConfigChangeListener::beforeChange);
        try {
            Set<String> keys = switchTo(changes);
            LOG.info("the configuration has changed keys={}", keys);
            return Set.of();
        } catch (RuntimeException e) {
            // The trial cannot foresee that an initialization method or an event listener fails.
            LOG.warn("the refresh failed, restoring the previous configuration", e);
            try {
                switchTo(previous);
            } catch (RuntimeException again) {
                LOG.warn("the refresh also failed with the previous configuration", again);
            }
            return new TreeSet<>(RefusedChangeException.reasonsOf(e));
        } finally {
            followers.forEach(ConfigChangeListener::afterChange);
        }
    }

    private Set<String> tryOut(Map<ConfigSource, Map<String, String>> changes) {
        TrialBinding trial = new TrialBinding(context);
        List<BatonPropertySource> sources = current();
        Set<String> problems;
        try {
            sources.forEach(source -> source.preview(changes.get(source.from())));
            problems = trial.problemsIn(copyOfEnvironment());
        } catch (RuntimeException cannotDecrypt) {
            return Set.of(String.valueOf(cannotDecrypt.getMessage()));
        } finally {
            sources.forEach(source -> source.preview(null));
        }
        if (!problems.isEmpty()) {
            // The change is not to blame for a problem that the current properties have too. For example, a throwaway
            // instance lacks the defaults that its @Bean method sets.
            problems.removeAll(trial.problemsIn(copyOfEnvironment()));
        }
        return problems;
    }

    /** Returns an environment that has the same property sources, but shares no caches with the application's. */
    private ConfigurableEnvironment copyOfEnvironment() {
        ConfigurableEnvironment copy = copyOf(environment());
        if (listener != null) {
            listener.decrypt(copy);
        }
        return copy;
    }

    static ConfigurableEnvironment copyOf(ConfigurableEnvironment environment) {
        StandardEnvironment copy = new StandardEnvironment();
        environment.getPropertySources().stream()
                .filter(source -> !ConfigurationPropertySources.isAttachedConfigurationPropertySource(source))
                .forEach(copy.getPropertySources()::addLast);
        return copy;
    }

    /** Updates the environment and the beans, and returns the names of the changed properties. */
    private Set<String> switchTo(Map<ConfigSource, Map<String, String>> changes) {
        Set<String> keys = new TreeSet<>();
        for (BatonPropertySource source : current()) {
            Map<String, String> values = changes.get(source.from());
            if (values != null) {
                keys.addAll(changedKeys(applied.getOrDefault(source.from(), Map.of()), values));
                source.update(values);
            }
        }
        applied.putAll(changes);
        ConfigurationPropertyCaching.get(environment()).clear(); // the binder may have cached the property names
        if (listener != null) {
            listener.onChange(keys);
        }
        return keys;
    }

    private static Set<String> changedKeys(Map<String, String> before, Map<String, String> after) {
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
        return keys;
    }
}
