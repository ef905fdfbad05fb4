package dev.baton.recipes.config;

import dev.baton.data.InternalApi;

/**
 * An instance's latest report on the version that it received.
 *
 * @param instanceId the id with which the instance subscribed
 * @param number the version number, or 0 if the instance has not received a version
 * @param applied whether the instance has applied the version
 * @param message the error if the instance failed to apply the version; otherwise empty
 */
public record Acknowledgment(String instanceId, long number, boolean applied, String message) {
    @InternalApi
    public Acknowledgment {}
}
