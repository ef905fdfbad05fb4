/** Prints results as a table, JSON or YAML. */
@NullMarked
package dev.baton.cli.output;

import org.jspecify.annotations.NullMarked;
