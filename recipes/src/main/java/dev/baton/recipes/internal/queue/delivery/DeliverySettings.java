package dev.baton.recipes.internal.queue.delivery;

import dev.baton.recipes.internal.node.RetryBackoff;
import java.util.Comparator;

/**
 * The options of a queue, as far as they concern the delivery.
 *
 * @param order the order of the items' names
 * @param byArrival whether a new item never overtakes an older one
 * @param nameLength the length of the longest name of an item
 */
public record DeliverySettings(
        Comparator<String> order, boolean byArrival, int nameLength, int maxAttempts, RetryBackoff backoff) {}
