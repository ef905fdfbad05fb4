/** Finds the members of an ensemble and their states. */
@NullMarked
package dev.baton.cli.ensemble;

import org.jspecify.annotations.NullMarked;
