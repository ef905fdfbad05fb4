/**
 * A service whose instances elect a leader, in two versions. {@link dev.baton.samples.testing.UnsafePriceService} has a
 * bug that appears only when the leader pauses at the wrong moment. Its test shows how to find such a bug. {@link
 * dev.baton.samples.testing.SafePriceService} is correct.
 */
@NullMarked
package dev.baton.samples.testing;

import org.jspecify.annotations.NullMarked;
