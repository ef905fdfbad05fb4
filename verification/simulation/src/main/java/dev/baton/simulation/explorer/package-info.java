/**
 * Runs the ZAB core alone through short random schedules. A schedule has no clients, sockets or files, so it takes
 * milliseconds, and any link or disk can stall at any step. That reaches orders of events in elections and membership
 * changes that the full simulation, with its realistic delays, seldom does. Both apply the same checks to the history.
 *
 * <p>{@link dev.baton.simulation.explorer.Schedule} is one run. It does not model Apache ZooKeeper members, digests or
 * lost disks.
 */
@NullMarked
package dev.baton.simulation.explorer;

import org.jspecify.annotations.NullMarked;
