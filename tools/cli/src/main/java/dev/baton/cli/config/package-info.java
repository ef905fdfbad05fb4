/** Reads the settings of the command line from options, environment and file. */
@NullMarked
package dev.baton.cli.config;

import org.jspecify.annotations.NullMarked;
