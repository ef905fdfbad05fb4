package dev.baton.recipes.config;

import dev.baton.client.Incubating;

/**
 * The outcome of a rollout.
 *
 * @param promoted whether the version is active for all instances; otherwise it was rolled back
 * @param version the version, which stays in the history either way
 * @param reason why the version was rolled back; otherwise empty
 * @param lastAcknowledgements the last acknowledgements of the instances that saw the version
 */
@Incubating
public record RolloutResult(
        boolean promoted, ConfigVersion version, String reason, Acknowledgements lastAcknowledgements) {}
