/**
 * Runs the simulation: the options derived from a seed, the phases of a run, parallel batches of runs, shrinking of
 * failed schedules, and the command line. No other package involved in a run uses real time or real threads.
 */
@NullMarked
package dev.baton.simulation.run;

import org.jspecify.annotations.NullMarked;
