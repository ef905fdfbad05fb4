/**
 * Spring Boot auto-configuration for the client: its properties, bean, lifecycle and startup failure analyzers.
 *
 * <p>An application can define its own {@link BatonConnectionDetails} or {@code BatonClient} bean, and can change other
 * options with {@link BatonClientCustomizer} beans. Startup waits for a server only with {@code baton.startup=wait},
 * and for no longer than {@code baton.startup-timeout}.
 */
@NullMarked
package dev.baton.spring.autoconfigure;

import org.jspecify.annotations.NullMarked;
