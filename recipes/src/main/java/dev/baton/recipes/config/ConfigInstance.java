package dev.baton.recipes.config;

import dev.baton.client.Incubating;
import dev.baton.client.internal.Arguments;
import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * An application instance that takes part in rollouts.
 *
 * @param id the instance's id, which must be unique and a valid path segment
 * @param labels the labels by which an {@link Audience} can select the instance, for example its zone or {@code canary}
 */
@Incubating
public record ConfigInstance(String id, Set<String> labels) {
    public ConfigInstance {
        Arguments.name("instance id", id);
        labels = Collections.unmodifiableSet(new TreeSet<>(labels));
    }

    /** Returns an instance without labels. */
    public static ConfigInstance of(String id) {
        return new ConfigInstance(id, Set.of());
    }
}
