/**
 * Server processes. Each runs the production state machine with a simulated driver in place of threads, sockets and
 * files. A process has its own clocks, can be paused, and can crash after any output. Before a message is sent, the
 * simulation checks that whatever the message promises is on the member's disk.
 */
@NullMarked
package dev.baton.simulation.process;

import org.jspecify.annotations.NullMarked;
