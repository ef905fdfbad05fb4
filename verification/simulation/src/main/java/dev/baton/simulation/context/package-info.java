/**
 * The state that all parts of a run share. It has the virtual time ({@link dev.baton.simulation.context.EventQueue}),
 * random numbers that depend on the seed, and the hash of the trace. It also counts the
 * {@linkplain dev.baton.simulation.context.CoveragePoint situations} that the run reaches. This package knows nothing
 * about servers and clients.
 */
@NullMarked
package dev.baton.simulation.context;

import org.jspecify.annotations.NullMarked;
