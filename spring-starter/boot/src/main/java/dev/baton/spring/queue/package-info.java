/** Adds items to work queues, for methods with {@link dev.baton.spring.annotation.QueueListener}. */
@NullMarked
package dev.baton.spring.queue;

import org.jspecify.annotations.NullMarked;
