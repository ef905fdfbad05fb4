package dev.baton.bindings.metrics;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.queue.QueueStatus;
import dev.baton.recipes.queue.WorkQueue;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gauges for the {@linkplain WorkQueue#status status} of a queue. They describe the whole queue, so all instances
 * report the same values. This class is thread-safe.
 *
 * <p>Reading a gauge lists the queue, at most once every two seconds, and waits up to one second for the result. The
 * gauges are NaN while the status is unknown, for example when the client is disconnected or lacks permission.
 */
public final class QueueMetrics implements MeterBinder {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Reading(long startNanos, CompletableFuture<QueueStatus> status) {}

    private final WorkQueue<?> queue;
    private final String name;
    private final AtomicReference<@Nullable Reading> latest = new AtomicReference<>();

    /**
     * Creates the gauges.
     *
     * @param name the value of the {@code queue} tag
     */
    public QueueMetrics(WorkQueue<?> queue, String name) {
        this.queue = Objects.requireNonNull(queue, "queue");
        this.name = Objects.requireNonNull(name, "name");
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        gauge(registry, "depth", null, "Items in the queue, including claimed and delayed ones", QueueStatus::depth);
        gauge(registry, "claimed", null, "Items that consumers hold", QueueStatus::claimed);
        gauge(registry, "delayed", null, "Items that are not due yet", QueueStatus::delayed);
        gauge(registry, "dead.letters", null, "Items that have used up their attempts", QueueStatus::deadLetters);
        gauge(
                registry,
                "oldest.age",
                "seconds",
                "Time since the oldest item that is not delayed was added; 0 if there is none",
                status -> secondsSince(status.oldest()));
        gauge(
                registry,
                "failing.age",
                "seconds",
                "Time since the first failure of the items that are being retried; 0 if there is none",
                status -> secondsSince(status.failingSince()));
        gauge(registry, "paused", null, "1 while the queue is paused, otherwise 0", status -> status.paused() ? 1 : 0);
    }

    private static double secondsSince(Optional<Instant> time) {
        return time.map(then ->
                        Math.max(0, Duration.between(then, Instant.now()).toMillis() / 1e3))
                .orElse(0.0);
    }

    private void gauge(
            MeterRegistry registry,
            String meter,
            @Nullable String unit,
            String description,
            ToDoubleFunction<QueueStatus> value) {
        Gauge.builder("baton.queue." + meter, () -> read(value))
                .tag("queue", name)
                .baseUnit(unit)
                .description(description)
                .register(registry);
    }

    private double read(ToDoubleFunction<QueueStatus> value) {
        Reading reading = latest.get();
        if (reading == null
                || (reading.status().isDone() && System.nanoTime() - reading.startNanos() > MAX_AGE_NANOS)) {
            reading = new Reading(System.nanoTime(), CallbackFuture.awaited(queue.statusAsync()));
            latest.set(reading);
        }
        try {
            long left = Math.max(0, reading.startNanos() + WAIT_NANOS - System.nanoTime());
            return value.applyAsDouble(reading.status().get(left, TimeUnit.NANOSECONDS));
        } catch (ExecutionException | TimeoutException e) {
            return Double.NaN;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Double.NaN;
        }
    }
}
