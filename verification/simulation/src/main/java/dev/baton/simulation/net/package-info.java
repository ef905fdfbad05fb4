/**
 * The simulated network: streams between processes, votes, delays, losses and cuts. It treats each direction
 * separately. It carries values and bytes, and knows only the addresses of the hosts.
 */
@NullMarked
package dev.baton.simulation.net;

import org.jspecify.annotations.NullMarked;
