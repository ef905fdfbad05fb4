/** The command line {@code baton}: what all its commands share. */
@NullMarked
package dev.baton.cli;

import org.jspecify.annotations.NullMarked;
