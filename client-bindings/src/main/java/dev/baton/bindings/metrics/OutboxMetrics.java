package dev.baton.bindings.metrics;

import dev.baton.bindings.jdbc.OutboxRelay;
import dev.baton.bindings.jdbc.OutboxStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Gauges for the {@linkplain OutboxStatus items and due tasks} that wait in an outbox. They cover all chroots, so all instances report the same values.
 * Reading them does not use the database. They are NaN while the relay cannot read the table. This class is
 * thread-safe.
 */
public final class OutboxMetrics implements MeterBinder {
    private final String table;
    private final Supplier<Optional<OutboxStatus>> status;

    /**
     * Creates the gauges.
     *
     * @param table the value of the {@code table} tag
     * @param status usually {@link OutboxRelay#lastKnownStatus()}; it must not block
     */
    public OutboxMetrics(String table, Supplier<Optional<OutboxStatus>> status) {
        this.table = Objects.requireNonNull(table, "table");
        this.status = Objects.requireNonNull(status, "status");
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        Gauge.builder(
                        "baton.outbox.rows",
                        () -> status.get().map(known -> (double) known.rows()).orElse(Double.NaN))
                .description("Committed items and due tasks that have not reached their queues yet")
                .tag("table", table)
                .register(registry);
        Gauge.builder(
                        "baton.outbox.oldest.age",
                        () -> status.get().map(OutboxMetrics::ageSeconds).orElse(Double.NaN))
                .description(
                        "Time for which the oldest item or due task in the outbox has been waiting; 0 if there is none")
                .tag("table", table)
                .baseUnit("seconds")
                .register(registry);
    }

    private static double ageSeconds(OutboxStatus status) {
        Instant now = Instant.now();
        return Math.max(0, Duration.between(status.oldest().orElse(now), now).toMillis() / 1e3);
    }
}
