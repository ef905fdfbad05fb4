/** The command-line tool's main class and its table of commands. */
@NullMarked
package dev.baton.cli.main;

import org.jspecify.annotations.NullMarked;
