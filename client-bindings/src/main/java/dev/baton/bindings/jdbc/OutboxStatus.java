package dev.baton.bindings.jdbc;

import dev.baton.data.InternalApi;
import java.time.Instant;
import java.util.Optional;

/**
 * The committed rows in the table of a {@link JdbcOutbox}, whichever instance wrote them. Tasks and delayed items count
 * only once they are due.
 *
 * @param rows the number of items that have not reached their queues yet
 * @param oldest when the oldest of them was written, by the clock of its producer or of the relay that moved it;
 *     empty if there is none
 */
public record OutboxStatus(long rows, Optional<Instant> oldest) {
    @InternalApi
    public OutboxStatus {}
}
