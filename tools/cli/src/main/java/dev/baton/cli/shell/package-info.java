/** The interactive shell. */
@NullMarked
package dev.baton.cli.shell;

import org.jspecify.annotations.NullMarked;
