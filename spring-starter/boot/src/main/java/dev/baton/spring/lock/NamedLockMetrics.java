package dev.baton.spring.lock;

import dev.baton.bindings.metrics.LockMetrics;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.lock.GaveUpReason;
import dev.baton.recipes.lock.LockListener;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * Measures the locks of {@code @ClusterLock} and of the {@code LockRegistry}. The {@code lock} tag holds the lock name;
 * see {@link LockObservations}.
 */
final class NamedLockMetrics implements LockListener {
    private final Supplier<MeterRegistry> registry;
    private final LockNames names;
    private final Map<String, LockMetrics> metrics = new ConcurrentHashMap<>();

    NamedLockMetrics(Supplier<MeterRegistry> registry) {
        this(registry, new LockNames(false));
    }

    private NamedLockMetrics(Supplier<MeterRegistry> registry, LockNames names) {
        this.registry = registry;
        this.names = names;
    }

    /**
     * Adapts the metrics listener for the lock registry, so that arbitrary lock keys do not become tag values. Any
     * other kind of listener is returned unchanged.
     */
    static LockListener forRegistry(LockListener listener) {
        return listener instanceof NamedLockMetrics named
                ? new NamedLockMetrics(named.registry, new LockNames(true))
                : listener;
    }

    private LockMetrics of(String path) {
        return metrics.computeIfAbsent(names.of(path), name -> new LockMetrics(registry.get(), name));
    }

    @Override
    public void onAcquired(String path, Duration waited) {
        of(path).onAcquired(path, waited);
    }

    @Override
    public void onGaveUp(String path, Duration waited, GaveUpReason reason) {
        of(path).onGaveUp(path, waited, reason);
    }

    @Override
    public void onReleased(String path, Duration held) {
        of(path).onReleased(path, held);
    }

    @Override
    public void onLost(String path, Duration held, LostReason reason) {
        of(path).onLost(path, held, reason);
    }
}
