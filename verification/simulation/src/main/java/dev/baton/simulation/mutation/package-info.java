/**
 * Deliberate bugs that show that the simulator can find them. They are listed in
 * {@code verification/simulation/mutations}.
 */
@NullMarked
package dev.baton.simulation.mutation;

import org.jspecify.annotations.NullMarked;
