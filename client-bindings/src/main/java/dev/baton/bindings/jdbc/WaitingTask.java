package dev.baton.bindings.jdbc;

import dev.baton.data.InternalApi;
import java.time.Instant;

/**
 * A task that waits in the database. Once it is due and a relay has moved it, it is an item of its queue.
 *
 * @param key the key; empty for an item that was put with a delay
 * @param dueAt when the task is due. If it was scheduled for a time in the past, this is the time of that call
 * @param payload the item
 * @param <T> the type of the payload
 */
public record WaitingTask<T>(String key, Instant dueAt, T payload) {
    @InternalApi
    public WaitingTask {}
}
