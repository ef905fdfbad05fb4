/**
 * Server processes. Each has the production state machine, and a simulated driver instead of threads, sockets and
 * files. A process can die after any output, can pause, and has separate clocks. Before a message goes out, the
 * simulation checks on the disk that the member can keep what the message promises.
 */
@NullMarked
package dev.baton.simulation.process;

import org.jspecify.annotations.NullMarked;
