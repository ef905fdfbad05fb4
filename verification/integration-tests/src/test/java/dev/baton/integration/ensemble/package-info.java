/**
 * Tests multi-process ensembles, both all-Baton and mixed with Apache ZooKeeper. No leader may lose an acknowledged
 * write, and all members must end up with the same data tree.
 *
 * <p>{@code MixedEnsembleIT} runs both server products in one ensemble. {@code LeaderKillsIT} kills the leader
 * repeatedly. {@code ProcessFaultsIT} tests the other faults of a single member; see
 * {@link dev.baton.integration.ensemble.Fault}. {@code SessionFailoverIT} tests sessions.
 *
 * <p>A {@link dev.baton.integration.ensemble.Ledger} writes continuously and records the acknowledged writes. At the
 * end, {@link dev.baton.integration.ensemble.EnsembleChecks} compares the members.
 */
@NullMarked
package dev.baton.integration.ensemble;

import org.jspecify.annotations.NullMarked;
