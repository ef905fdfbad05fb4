/** Code shared by all commands of the {@code baton} command line. */
@NullMarked
package dev.baton.cli;

import org.jspecify.annotations.NullMarked;
