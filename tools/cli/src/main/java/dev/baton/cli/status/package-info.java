/** The {@code baton status} command. */
@NullMarked
package dev.baton.cli.status;

import org.jspecify.annotations.NullMarked;
