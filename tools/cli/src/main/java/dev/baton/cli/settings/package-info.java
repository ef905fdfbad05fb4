/** The {@code baton settings} command, for the versions of a {@link dev.baton.recipes.config.ConfigStore}. */
@NullMarked
package dev.baton.cli.settings;

import org.jspecify.annotations.NullMarked;
