/**
 * Leader election. Use {@link dev.baton.recipes.leader.LeaderLatch} to take part in an election, and
 * {@link dev.baton.recipes.leader.LeaderView} to find out who the leader is.
 *
 * <pre>{@code
 * LeaderLatch latch = LeaderLatch.on(client, "/leaders/billing");
 * latch.runWhileLeader(leadership -> {
 *     while (true) {
 *         store.write(leadership.fencingToken(), nextInvoice());   // the store rejects tokens of earlier leaders
 *     }
 * });
 * }</pre>
 *
 * <p>A leadership gives the same guarantees as a lock; see {@link dev.baton.recipes.FencedLease}.
 */
@NullMarked
package dev.baton.recipes.leader;

import org.jspecify.annotations.NullMarked;
