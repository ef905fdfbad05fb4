/**
 * Work queues: {@link dev.baton.spring.annotation.QueueListener}, the {@link dev.baton.spring.queue.QueueTemplate} that
 * adds items, and its transactional outbox.
 */
@NullMarked
package dev.baton.spring.queue;

import org.jspecify.annotations.NullMarked;
