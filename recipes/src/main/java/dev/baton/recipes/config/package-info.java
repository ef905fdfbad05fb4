/**
 * Versioned configuration. {@link dev.baton.recipes.config.ConfigStore} publishes changes to several keys atomically,
 * with an author and a reason, and keeps a history. {@link dev.baton.recipes.config.ConfigView} tracks the active
 * version, and {@link dev.baton.recipes.config.TypedConfigView} converts it to a typed value.
 *
 * <p>With a {@link dev.baton.recipes.config.ConfigSubscriber}, an instance also reports whether it has applied a version.
 *
 * <p>{@code <path>/current} stores the active version, and {@code <path>/versions/<number>} the history.
 * {@code <path>/acks/<instance>} stores an instance's acknowledgment. A version is one JSON object and must fit into
 * one znode.
 */
@NullMarked
package dev.baton.recipes.config;

import org.jspecify.annotations.NullMarked;
