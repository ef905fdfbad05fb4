/**
 * Compares the clients of Baton, Apache ZooKeeper and Curator. Each does the same on the same server, in alternation
 * within this process. The CPU time per operation is that of this process, so it includes only the client.
 */
@NullMarked
package dev.baton.benchmarks.clients;

import org.jspecify.annotations.NullMarked;
