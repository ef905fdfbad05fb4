package dev.baton.spring.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MutablePropertySources;

/** Replaces the imported properties in the environment, and calls the listeners once for all sources. */
final class EnvironmentUpdate {
    private final MutablePropertySources environment;
    private final List<RefreshListener> listeners;

    EnvironmentUpdate(ConfigurableEnvironment environment, List<RefreshListener> listeners) {
        this.environment = environment.getPropertySources();
        this.listeners = listeners;
    }

    /** Returns the sources that the application has imported, with their current properties. */
    List<BatonPropertySource> current() {
        return environment.stream()
                .filter(BatonPropertySource.class::isInstance)
                .map(BatonPropertySource.class::cast)
                .toList();
    }

    /**
     * Applies new properties. A property whose value a bean rejects keeps its old value; all others are updated.
     *
     * @param latest the new properties of some sources
     * @return the names of the changed properties, empty if there was no change
     * @throws RefusedChangeException if a property keeps its old value
     */
    Set<String> apply(Map<ConfigSource, Map<String, String>> latest) {
        Map<BatonPropertySource, Map<String, String>> changes = new HashMap<>();
        Set<String> keys = new TreeSet<>();
        for (BatonPropertySource before : current()) {
            Map<String, String> values = latest.getOrDefault(before.from(), before.values());
            if (!values.equals(before.values())) {
                changes.put(before, values);
                keys.addAll(changedKeys(before.values(), values));
            }
        }
        changes.forEach((before, values) ->
                environment.replace(before.getName(), new BatonPropertySource(before.from(), values, true)));
        if (!keys.isEmpty()) {
            callListeners(keys, changes.keySet());
        }
        return keys;
    }

    private void callListeners(Set<String> keys, Set<BatonPropertySource> before) {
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
    private String restore(String key, Set<BatonPropertySource> before) {
        String path = "";
        for (BatonPropertySource old : before) {
            BatonPropertySource now = (BatonPropertySource) Objects.requireNonNull(environment.get(old.getName()));
            Map<String, String> values = new TreeMap<>(now.values());
            String value = old.values().get(key);
            if (value == null) {
                values.remove(key);
            } else {
                values.put(key, value);
            }
            if (!values.equals(now.values())) {
                path = now.from().path();
                environment.replace(now.getName(), new BatonPropertySource(now.from(), values, true));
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
