/**
 * Tests ensembles of processes: those of Baton alone, and those with members of Apache ZooKeeper. No leader may lose an
 * acknowledged write, and all members have the same data tree.
 *
 * <p>{@code MixedEnsembleIT} has both kinds of server in one ensemble. {@code LeaderKillsIT} kills the leader again and
 * again. {@code ProcessFaultsIT} tests the other faults of one member, see {@link
 * dev.baton.integration.ensemble.Fault}. {@code SessionFailoverIT} tests sessions.
 *
 * <p>A {@link dev.baton.integration.ensemble.Ledger} writes all the time and records the acknowledged writes. In the
 * end, {@link dev.baton.integration.ensemble.EnsembleChecks} compares the members.
 */
@NullMarked
package dev.baton.integration.ensemble;

import org.jspecify.annotations.NullMarked;
