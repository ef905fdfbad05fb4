package dev.baton.bindings.metrics;

import dev.baton.recipes.leader.EndReason;
import dev.baton.recipes.leader.LeaderListener;
import dev.baton.recipes.leader.Leadership;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Metrics for one participant in a leader election. Add an instance as a listener before you start the latch or
 * selector. All metrics are tagged with {@code election}. This class is thread-safe.
 *
 * <ul>
 *   <li>{@code baton.leader.leading}: 1 while this participant can prove that it is the leader, otherwise 0. The sum
 *       over all participants is 1, except during a leader change. If it stays at 0, there is no leader.
 *   <li>{@code baton.leader.ended}: the number of leaderships that have ended. The {@code reason} tag is the name of an
 *       {@link EndReason}.
 *   <li>{@code baton.leader.refused}: how often the ensemble has refused to let this participant join the election. A
 *       refused participant cannot become the leader.
 * </ul>
 */
public final class LeaderMetrics implements LeaderListener {
    private final Map<EndReason, Counter> ended = new EnumMap<>(EndReason.class);
    private final Counter refused;

    /** The current leadership, or null. */
    private volatile @Nullable Leadership leadership;

    /**
     * Registers the metrics.
     *
     * @param election the value of the {@code election} tag; use a different value for each participant in this process
     */
    public LeaderMetrics(MeterRegistry registry, String election) {
        Tags tags = Tags.of("election", election);
        Gauge.builder("baton.leader.leading", this, meters -> meters.isLeading() ? 1 : 0)
                .description("1 while this participant is the leader, otherwise 0")
                .tags(tags)
                .strongReference(true)
                .register(registry);
        for (EndReason reason : EndReason.values()) {
            ended.put(
                    reason,
                    Counter.builder("baton.leader.ended")
                            .description("Number of times this participant has stopped being the leader")
                            .tags(tags.and("reason", reason.name()))
                            .register(registry));
        }
        refused = Counter.builder("baton.leader.refused")
                .description("Number of times the ensemble has rejected this participant")
                .tags(tags)
                .register(registry);
    }

    private boolean isLeading() {
        Leadership now = leadership;
        return now != null && now.isHeld();
    }

    @Override
    public void onElected(Leadership elected) {
        leadership = elected;
    }

    @Override
    public void onEnded(Leadership over, EndReason reason) {
        leadership = null;
        Objects.requireNonNull(ended.get(reason)).increment();
    }

    @Override
    public void onElectionFailed(Throwable refusal) {
        refused.increment();
    }
}
