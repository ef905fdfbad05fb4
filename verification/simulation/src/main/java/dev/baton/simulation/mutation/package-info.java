/**
 * Deliberate bugs, which prove that the simulator finds them. The list is in
 * {@code verification/simulation/mutations}.
 */
@NullMarked
package dev.baton.simulation.mutation;

import org.jspecify.annotations.NullMarked;
