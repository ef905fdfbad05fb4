/**
 * Barriers and latches. A {@link dev.baton.recipes.barrier.DistributedBarrier} blocks all clients until one removes it.
 * A {@link dev.baton.recipes.barrier.DistributedDoubleBarrier} lets a number of clients start and finish together. A
 * {@link dev.baton.recipes.barrier.DistributedCountDownLatch} opens when clients have counted it down.
 *
 * <p>A barrier opens only after the client has read its state from the ensemble. A watch event alone never opens it, so
 * duplicate and late events are harmless.
 */
@NullMarked
package dev.baton.recipes.barrier;

import org.jspecify.annotations.NullMarked;
