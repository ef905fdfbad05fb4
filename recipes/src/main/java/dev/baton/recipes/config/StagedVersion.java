package dev.baton.recipes.config;

import dev.baton.client.Incubating;

/**
 * A version that is visible to only some of the instances.
 *
 * @param version the version
 * @param audience the instances that can see it
 */
@Incubating
public record StagedVersion(ConfigVersion version, Audience audience) {}
