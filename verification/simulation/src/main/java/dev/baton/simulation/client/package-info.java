/**
 * Client processes: production session machines on the simulated network, and the programs that run on them. A
 * {@link dev.baton.simulation.client.ReadWriteProgram} reads and writes. A
 * {@link dev.baton.simulation.client.LockProgram} drives the production state machine of the lock. Checkers verify each
 * reply when it arrives.
 */
@NullMarked
package dev.baton.simulation.client;

import org.jspecify.annotations.NullMarked;
