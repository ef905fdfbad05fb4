/**
 * Faults as data: the kinds, the random schedules, and the code that causes them. A schedule is separate from the seed.
 * It can be shortened without a change of anything else that the seed determines.
 */
@NullMarked
package dev.baton.simulation.fault;

import org.jspecify.annotations.NullMarked;
