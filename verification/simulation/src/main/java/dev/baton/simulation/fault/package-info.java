/**
 * Faults as data: their kinds, random schedules, and the code that injects them. A schedule is separate from the seed,
 * so it can be shrunk without changing anything else that the seed determines.
 */
@NullMarked
package dev.baton.simulation.fault;

import org.jspecify.annotations.NullMarked;
