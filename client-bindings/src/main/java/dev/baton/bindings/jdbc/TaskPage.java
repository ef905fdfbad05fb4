package dev.baton.bindings.jdbc;

import dev.baton.data.InternalApi;
import java.util.List;
import java.util.Optional;

/**
 * A page of the tasks that a {@link TaskQuery} selects.
 *
 * @param tasks the tasks, in the query's order
 * @param next what to pass to {@link TaskQuery#after} for the next page; empty if this is the last one. It is safe in a
 *     URL, but may reveal a key
 * @param <T> the type of the payloads
 */
public record TaskPage<T>(List<WaitingTask<T>> tasks, Optional<String> next) {
    @InternalApi
    public TaskPage {
        tasks = List.copyOf(tasks);
    }
}
