/** The commands for the versions of a {@link dev.baton.recipes.config.ConfigStore}. */
@NullMarked
package dev.baton.cli.store;

import org.jspecify.annotations.NullMarked;
