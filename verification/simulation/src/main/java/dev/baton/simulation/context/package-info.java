/**
 * The state that all parts of a run share: virtual time ({@link dev.baton.simulation.context.EventQueue}), seeded
 * random numbers, the trace hash, and the counts of the {@linkplain dev.baton.simulation.context.CoveragePoint coverage
 * points} that the run reaches. This package knows nothing about servers and clients.
 */
@NullMarked
package dev.baton.simulation.context;

import org.jspecify.annotations.NullMarked;
