/**
 * Distributed queues of moderate size. {@link dev.baton.recipes.queue.SimpleQueue} removes an item as soon as a client
 * takes it. {@link dev.baton.recipes.queue.WorkQueue} keeps an item until a consumer has processed it, and supports
 * retries, delayed items and dead letters.
 *
 * <p>These queues are not a message broker. Each item is a znode, and the names of all items must fit into one reply,
 * so a few thousand items are fine. Beyond the size limit, {@code put} fails with
 * {@link dev.baton.recipes.queue.QueueFullException}.
 *
 * <p>The znode layout and data format are those of Curator's {@code SimpleDistributedQueue}, {@code DistributedQueue},
 * {@code DistributedPriorityQueue} and {@code DistributedDelayQueue}.
 */
@NullMarked
package dev.baton.recipes.queue;

import org.jspecify.annotations.NullMarked;
