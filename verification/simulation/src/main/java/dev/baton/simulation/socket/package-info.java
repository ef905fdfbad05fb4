/**
 * Netty's side of the simulated network: an event loop that the simulation runs, and sockets whose bytes travel over
 * {@link dev.baton.simulation.net.Connection}. The production drivers and handlers use them like real ones.
 */
@NullMarked
package dev.baton.simulation.socket;

import org.jspecify.annotations.NullMarked;
