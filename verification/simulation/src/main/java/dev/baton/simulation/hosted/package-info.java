/**
 * Runs ordinary tests, unmodified, against a simulated ensemble. A test may block, start threads and break connections
 * as usual, but only one of its threads runs at a time, and virtual time advances only while all of them are blocked.
 * Waiting therefore takes no real time, and the seed determines the order of events.
 *
 * <p>{@link dev.baton.simulation.hosted.TestHost} is the entry point. The other classes provide simulated versions of
 * the calls that would otherwise block, start a thread or open a socket;
 * {@link dev.baton.simulation.hosted.Replacements} lists them.
 */
@NullMarked
package dev.baton.simulation.hosted;

import org.jspecify.annotations.NullMarked;
