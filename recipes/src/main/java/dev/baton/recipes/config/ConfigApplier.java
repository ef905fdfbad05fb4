package dev.baton.recipes.config;

/** Puts a configuration into effect, for {@link ConfigStore#subscribe}. */
@FunctionalInterface
public interface ConfigApplier {
    /**
     * Applies a version. Called for one version at a time, on a thread where it may block.
     *
     * @throws Exception if the version cannot be applied, which the subscriber reports to the store
     */
    void apply(ConfigVersion version) throws Exception;
}
