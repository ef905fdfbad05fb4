/**
 * Compares the clients of Baton, Apache ZooKeeper and Curator. They take turns running the same workload in this
 * process, against the same server. CPU time per operation is measured for this process, so it covers only the client.
 */
@NullMarked
package dev.baton.benchmarks.clients;

import org.jspecify.annotations.NullMarked;
