/** Prints results as table, JSON or YAML. */
@NullMarked
package dev.baton.cli.output;

import org.jspecify.annotations.NullMarked;
