/**
 * The znodes of the queues: their paths, names and data, which other releases and Curator also read. Start at
 * {@link dev.baton.recipes.internal.queue.layout.QueueLayout}.
 */
@NullMarked
package dev.baton.recipes.internal.queue.layout;

import org.jspecify.annotations.NullMarked;
