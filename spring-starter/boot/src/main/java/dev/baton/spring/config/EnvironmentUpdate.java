package dev.baton.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.springframework.boot.context.properties.source.ConfigurationPropertyCaching;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;

/** Replaces the imported properties in the environment, and calls the listeners once for all sources. */
final class EnvironmentUpdate {
    private final ConfigurableEnvironment environment;
    private final List<RefreshListener> listeners;

    /**
     * The properties most recently applied to this context's beans. They are tracked separately from the property
     * sources, which are also changed by a manual refresh and by parent and child contexts. Guarded by
     * {@link #monitor}.
     */
    private final Map<ConfigSource, Map<String, String>> applied = new HashMap<>();

    EnvironmentUpdate(ConfigurableEnvironment environment, List<RefreshListener> listeners) {
        this.environment = environment;
        this.listeners = listeners;
        current().forEach(source -> applied.put(source.from(), source.importedValues()));
    }

    /** Returns the config sources that the application has imported, with their current properties. */
    List<BatonPropertySource> current() {
        return BatonPropertySource.in(environment);
    }

    /** Returns the monitor to hold while reading and applying new properties. */
    Object monitor() {
        return listeners.isEmpty() ? this : listeners.get(0).monitor();
    }

    /**
     * Applies new properties. A property whose value a bean rejects keeps its old value; all others are updated.
     *
     * @param latest the new properties of some sources
     * @return the names of the changed properties, empty if there was no change
     * @throws RefusedChangeException if a property keeps its old value
     */
    Set<String> apply(Map<ConfigSource, Map<String, String>> latest) {
        Map<BatonPropertySource, Map<String, String>> before = new HashMap<>();
        Set<String> keys = new TreeSet<>();
        for (BatonPropertySource source : current()) {
            Map<String, String> values = latest.getOrDefault(source.from(), source.values());
            Map<String, String> old = applied.getOrDefault(source.from(), source.values());
            if (!values.equals(old) || !values.equals(source.values())) {
                before.put(source, old);
                keys.addAll(changedKeys(old, values));
                keys.addAll(changedKeys(source.values(), values));
                update(source, values);
            }
        }
        if (!keys.isEmpty()) {
            callListeners(keys, before);
        }
        return keys;
    }

    private void update(BatonPropertySource source, Map<String, String> values) {
        source.update(values);
        applied.put(source.from(), values);
        ConfigurationPropertyCaching.get(environment).clear(); // the binder may have cached the property names
    }

    private void callListeners(Set<String> keys, Map<BatonPropertySource, Map<String, String>> before) {
        Map<String, String> refused = new TreeMap<>();
        while (true) {
            try {
                listeners.forEach(listener -> listener.onChange(keys));
                break;
            } catch (RuntimeException e) {
                Set<String> candidates = new TreeSet<>(keys);
                candidates.removeAll(refused.keySet());
                Set<String> wrong = RefusedValues.find(e, candidates);
                if (wrong.isEmpty()) {
                    throw e;
                }
                String reason = NestedExceptionUtils.getMostSpecificCause(e).getMessage();
                for (String key : wrong) {
                    refused.put(key, restore(key, before) + ": " + reason);
                }
            }
        }
        if (!refused.isEmpty()) {
            throw new RefusedChangeException("these properties keep their old values: " + refused);
        }
    }

    /** Restores the old value of a property and returns the path of its source. */
    private String restore(String key, Map<BatonPropertySource, Map<String, String>> before) {
        String path = "";
        for (var old : before.entrySet()) {
            BatonPropertySource now = old.getKey();
            Map<String, String> values = new TreeMap<>(now.values());
            String value = old.getValue().get(key);
            if (value == null) {
                values.remove(key);
            } else {
                values.put(key, value);
            }
            if (!values.equals(now.values())) {
                path = now.from().path();
                update(now, values);
            }
        }
        return path;
    }

    private static Set<String> changedKeys(Map<String, String> before, Map<String, String> after) {
        Set<String> keys = new TreeSet<>(before.keySet());
        keys.addAll(after.keySet());
        keys.removeIf(key -> Objects.equals(before.get(key), after.get(key)));
        return keys;
    }
}
