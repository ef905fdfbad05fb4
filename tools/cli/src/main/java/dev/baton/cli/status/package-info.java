/** The {@code baton status} and {@code baton metrics} commands. */
@NullMarked
package dev.baton.cli.status;

import org.jspecify.annotations.NullMarked;
