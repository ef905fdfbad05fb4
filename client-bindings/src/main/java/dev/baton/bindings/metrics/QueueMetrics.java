package dev.baton.bindings.metrics;

import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.queue.QueueStatus;
import dev.baton.recipes.queue.WorkQueue;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Gauges for the {@linkplain WorkQueue#status status} of a queue. They describe the whole queue, so all instances
 * report the same values. This class is thread-safe.
 *
 * <p>Reading a gauge lists the queue, at most once every two seconds, and waits up to one second for the result. The
 * gauges are NaN while the status is unknown, for example when the client is disconnected or lacks permission. For
 * several queues, use a {@link Group}, so that a scrape does not wait for each in turn.
 */
public final class QueueMetrics implements MeterBinder {
    private static final long MAX_AGE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private record Reading(long startNanos, CompletableFuture<QueueStatus> status) {}

    private record Round(long startNanos, Map<QueueMetrics, Reading> readings) {}

    /**
     * The gauges of several queues. Reading any gauge lists all of the queues together, so a scrape waits up to one
     * second in all. This class is thread-safe.
     */
    public static final class Group {
        private final Map<String, QueueMetrics> members = new ConcurrentHashMap<>();
        private volatile Round latest = new Round(0, Map.of());

        /** Creates an empty group. */
        public Group() {}

        /**
         * Adds a queue for the life of this group, and returns its gauges, which the caller must bind. If the group
         * already has a queue with this name, returns the gauges of that one.
         *
         * @param name the value of the {@code queue} tag
         */
        public QueueMetrics add(WorkQueue<?> queue, String name) {
            QueueMetrics added = new QueueMetrics(queue, name, this);
            return Objects.requireNonNullElse(members.putIfAbsent(name, added), added);
        }

        /** Concurrent scrapes may each start a round, which only costs its requests. */
        private Reading readingOf(QueueMetrics member) {
            Round round = latest;
            long now = System.nanoTime();
            if (!round.readings().containsKey(member) || now - round.startNanos() > MAX_AGE_NANOS) {
                Map<QueueMetrics, Reading> readings = new HashMap<>(round.readings());
                // Keep the unfinished readings, so that requests do not pile up during an outage.
                readings.values().removeIf(reading -> reading.status().isDone());
                for (QueueMetrics each : members.values()) {
                    readings.computeIfAbsent(
                            each, absent -> new Reading(now, CallbackFuture.awaited(each.queue.statusAsync())));
                }
                round = new Round(now, readings);
                latest = round;
            }
            return Objects.requireNonNull(round.readings().get(member));
        }
    }

    private final WorkQueue<?> queue;
    private final String name;
    private final Group group;

    /**
     * Creates the gauges of a single queue.
     *
     * @param name the value of the {@code queue} tag
     */
    public QueueMetrics(WorkQueue<?> queue, String name) {
        this(queue, name, new Group());
        group.members.put(name, this);
    }

    private QueueMetrics(WorkQueue<?> queue, String name, Group group) {
        this.queue = Objects.requireNonNull(queue, "queue");
        this.name = Objects.requireNonNull(name, "name");
        this.group = group;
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
        Reading reading = group.readingOf(this);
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
