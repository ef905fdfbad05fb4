/**
 * Versioned configuration. {@link dev.baton.recipes.config.ConfigStore} publishes changes to several keys atomically,
 * with an author and a reason, and keeps a history. {@link dev.baton.recipes.config.ConfigView} tracks the active
 * version, and {@link dev.baton.recipes.config.TypedConfigView} converts it to a typed value.
 *
 * <p>A {@link dev.baton.recipes.config.RolloutPlan} shows a version to some of the instances first. Each instance with
 * a {@link dev.baton.recipes.config.ConfigSubscriber} reports whether it has applied the version.
 *
 * <p>{@code <path>/current} stores the active version and the one that is being rolled out.
 * {@code <path>/versions/<number>} stores the history, and {@code <path>/versions} the number of the active version.
 * {@code <path>/acks/<instance>} stores an instance's acknowledgement. A version is one JSON object and must fit into
 * one znode.
 */
@NullMarked
package dev.baton.recipes.config;

import org.jspecify.annotations.NullMarked;
