/**
 * Support for adding items to the work queues that {@link dev.baton.spring.annotation.QueueListener} methods consume.
 */
@NullMarked
package dev.baton.spring.queue;

import org.jspecify.annotations.NullMarked;
