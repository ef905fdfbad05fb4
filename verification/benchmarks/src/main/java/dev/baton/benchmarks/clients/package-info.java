/** Runs the clients of Baton and Curator in measurement windows, for the benchmarks of the recipes. */
@NullMarked
package dev.baton.benchmarks.clients;

import org.jspecify.annotations.NullMarked;
