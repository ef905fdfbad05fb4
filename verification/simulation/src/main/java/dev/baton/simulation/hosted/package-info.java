/**
 * Runs an unchanged test in a simulated ensemble. The test blocks, starts threads and breaks links as any other test
 * does. Here only one of its threads runs at a time, and virtual time passes only while all of them wait. So a minute
 * of waiting costs nothing, and the seed determines the order of events.
 *
 * <p>{@link dev.baton.simulation.hosted.TestHost} is the entry point. The other classes replace the calls that would
 * really wait, start a thread or open a socket. {@link dev.baton.simulation.hosted.Replacements} lists them.
 */
@NullMarked
package dev.baton.simulation.hosted;

import org.jspecify.annotations.NullMarked;
