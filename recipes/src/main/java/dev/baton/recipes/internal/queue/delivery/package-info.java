/**
 * The way of a queue's item to a handler or a call of {@code take}. The {@code DeliveryMachine} decides, and the
 * {@link dev.baton.recipes.internal.queue.delivery.DeliveryDriver} sends the requests.
 */
@NullMarked
package dev.baton.recipes.internal.queue.delivery;

import org.jspecify.annotations.NullMarked;
