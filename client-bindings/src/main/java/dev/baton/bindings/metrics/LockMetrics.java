package dev.baton.bindings.metrics;

import dev.baton.recipes.LostReason;
import dev.baton.recipes.lock.GaveUpReason;
import dev.baton.recipes.lock.LockListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;

/**
 * Lock metrics, for {@code LockOptions.withListener}. All are tagged with {@code lock}, which names one lock or a group
 * of locks with the same purpose. Do not use paths as names, because their cardinality may be too high. This class is
 * thread-safe.
 *
 * <ul>
 *   <li>{@code baton.lock.wait}: the time from the call until the lock is acquired or the attempt fails. The
 *       {@code outcome} tag is {@code ok} or the name of a {@link GaveUpReason}.
 *   <li>{@code baton.lock.hold}: the time from acquiring the lock until it is released or lost.
 *   <li>{@code baton.lock.lost}: the number of lost locks. The {@code reason} tag is the name of a {@link LostReason}.
 *       The counters are registered up front, so that an alert catches the first loss.
 * </ul>
 */
public final class LockMetrics implements LockListener {
    private final Timer acquired;
    private final Map<GaveUpReason, Timer> gaveUp = new EnumMap<>(GaveUpReason.class);
    private final Timer hold;
    private final Map<LostReason, Counter> lost = new EnumMap<>(LostReason.class);

    /**
     * Registers the metrics. Instances with the same tag share them.
     *
     * @param lock the value of the {@code lock} tag
     */
    public LockMetrics(MeterRegistry registry, String lock) {
        Tags tags = Tags.of("lock", lock);
        acquired = waiting(registry, tags.and("outcome", "ok"));
        for (GaveUpReason reason : GaveUpReason.values()) {
            gaveUp.put(reason, waiting(registry, tags.and("outcome", reason.name())));
        }
        hold = Timer.builder("baton.lock.hold")
                .description("Time that the lock was held, until it was released or lost")
                .tags(tags)
                .register(registry);
        for (LostReason reason : LostReason.values()) {
            lost.put(
                    reason,
                    Counter.builder("baton.lock.lost")
                            .description("Locks that were lost before they were released")
                            .tags(tags.and("reason", reason.name()))
                            .register(registry));
        }
    }

    private static Timer waiting(MeterRegistry registry, Tags tags) {
        return Timer.builder("baton.lock.wait")
                .description("Time spent waiting for the lock, whether or not it was acquired")
                .tags(tags)
                .register(registry);
    }

    @Override
    public void onAcquired(String path, Duration waited) {
        acquired.record(waited);
    }

    @Override
    public void onGaveUp(String path, Duration waited, GaveUpReason reason) {
        Objects.requireNonNull(gaveUp.get(reason)).record(waited);
    }

    @Override
    public void onReleased(String path, Duration held) {
        hold.record(held);
    }

    @Override
    public void onLost(String path, Duration held, LostReason reason) {
        hold.record(held);
        Objects.requireNonNull(lost.get(reason)).increment();
    }
}
