/** Reads the command-line tool's settings from options, environment variables and the configuration file. */
@NullMarked
package dev.baton.cli.config;

import org.jspecify.annotations.NullMarked;
