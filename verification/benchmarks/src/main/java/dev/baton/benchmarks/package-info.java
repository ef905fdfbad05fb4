/** The command line of the benchmarks; {@code docs/evidence/benchmarks.md} explains its use. */
@NullMarked
package dev.baton.benchmarks;

import org.jspecify.annotations.NullMarked;
