package dev.baton.bindings.jdbc;

import dev.baton.data.InternalApi;
import java.time.Instant;
import java.util.Optional;

/**
 * The committed items and the due tasks in the tables of a {@link JdbcOutbox}, whichever instance wrote them and for
 * whichever chroot. Rows with another {@linkplain JdbcOutbox#withMark mark} do not count.
 *
 * @param rows the number of items that have not reached their queues yet
 * @param oldest when the oldest of them was written, by the clock of its producer or of the relay that moved it.
 *     For a task that has not been moved, it is the due time. Empty if there is none
 */
public record OutboxStatus(long rows, Optional<Instant> oldest) {
    @InternalApi
    public OutboxStatus {}
}
