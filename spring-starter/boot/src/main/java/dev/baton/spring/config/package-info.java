/**
 * Imports configuration from the ensemble with {@code spring.config.import=optional:baton:}. The application reads it
 * at startup and then watches it for changes.
 *
 * <p>{@code baton:} reads one property per znode, from the same paths as Spring Cloud Zookeeper. {@code baton:/path}
 * reads another subtree, or the versions that a {@link dev.baton.recipes.config.ConfigStore} publishes there.
 * {@code baton:/path.yaml} reads a znode that holds a document.
 */
@NullMarked
package dev.baton.spring.config;

import org.jspecify.annotations.NullMarked;
