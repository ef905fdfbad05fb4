/**
 * Runs the simulation. This package has the options that a seed determines, the phases of one run, and batches of runs
 * on several cores. It also shrinks the schedule of a failed run, and has the command line. No other package of a run
 * uses real time and threads.
 */
@NullMarked
package dev.baton.simulation.run;

import org.jspecify.annotations.NullMarked;
