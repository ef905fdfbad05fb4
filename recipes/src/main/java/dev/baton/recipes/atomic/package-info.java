/**
 * Shared numbers: {@link dev.baton.recipes.atomic.DistributedCounter} and {@link dev.baton.recipes.atomic.IdAllocator}.
 *
 * <pre>{@code
 * DistributedCounter orders = DistributedCounter.on(client, "/counters/orders");
 * long number = orders.incrementAndGet();
 * }</pre>
 *
 * <p>Updates use optimistic locking: the znode is written only if its version is still the one that the client read,
 * and on a conflict the client backs off and retries. An update takes effect exactly once, even if its reply
 * is lost.
 */
@NullMarked
package dev.baton.recipes.atomic;

import org.jspecify.annotations.NullMarked;
