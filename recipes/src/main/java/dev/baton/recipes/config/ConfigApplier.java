package dev.baton.recipes.config;

import dev.baton.client.Incubating;

/** Puts a configuration into effect, for {@link ConfigStore#subscribe}. */
@FunctionalInterface
@Incubating
public interface ConfigApplier {
    /**
     * Applies a version. Called serially, on a separate thread.
     *
     * @throws Exception if the version cannot be applied, which the subscriber reports to the store
     */
    void apply(ConfigVersion version) throws Exception;
}
