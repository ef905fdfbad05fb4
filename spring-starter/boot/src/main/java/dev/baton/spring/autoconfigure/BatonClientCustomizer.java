package dev.baton.spring.autoconfigure;

import dev.baton.client.ClientOptions;

/**
 * Callback for customizing the options of the auto-configured client after the properties have been applied.
 * Customizers are called in {@code @Order}, and each receives the result of the previous one.
 */
@FunctionalInterface
public interface BatonClientCustomizer {
    /** Returns the options for the client, usually a modified copy of {@code options}. */
    ClientOptions customize(ClientOptions options);
}
