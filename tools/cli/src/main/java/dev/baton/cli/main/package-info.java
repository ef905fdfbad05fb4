/** The main class of the command line, and the table of its commands. */
@NullMarked
package dev.baton.cli.main;

import org.jspecify.annotations.NullMarked;
