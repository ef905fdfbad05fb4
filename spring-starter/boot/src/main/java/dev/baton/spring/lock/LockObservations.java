package dev.baton.spring.lock;

import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.LockState;
import dev.baton.recipes.lock.LockHandle;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates lock observations, which Micrometer turns into spans and timers. Thread-safe.
 *
 * <ul>
 *   <li>{@code baton.lock.acquire}: the wait for a lock. The key {@code acquired} holds the result.
 *   <li>{@code baton.lock.held}: the time from the acquisition to the release. The key {@code lost} is {@code true} if
 *       the lock was lost before the release.
 * </ul>
 *
 * <p>Both have the key {@code lock}: the name of the lock without its key. Spans also have the {@code path}, and the
 * {@code fencing.token} while the lock is held.
 */
final class LockObservations {
    /** A no-op instance that creates no observations. */
    static final LockObservations NONE = new LockObservations(() -> ObservationRegistry.NOOP, new LockNames(false));

    private static final SafeLogger LOG = SafeLogger.of(LockObservations.class);

    private final Supplier<ObservationRegistry> registry;
    private final LockNames names;

    private LockObservations(Supplier<ObservationRegistry> registry, LockNames names) {
        this.registry = registry;
        this.names = names;
    }

    /** Returns a factory that looks up the application's registry on first use, since locks are created before it. */
    static LockObservations of(ObjectProvider<ObservationRegistry> registry) {
        return new LockObservations(
                SingletonSupplier.of(() -> registry.getIfUnique(() -> ObservationRegistry.NOOP))::obtain,
                new LockNames(false));
    }

    /**
     * Returns a copy for the lock registry, whose keys are unbounded. It tags a lock as {@code other} unless its key
     * has a {@code name:} prefix.
     */
    LockObservations forRegistry() {
        return new LockObservations(registry, new LockNames(true));
    }

    /** Returns the current observation of this thread, or null if there is none. */
    @Nullable
    Observation current() {
        return registry.get().getCurrentObservation();
    }

    /**
     * Observes the wait for a lock on this thread.
     *
     * @param isAcquired determines from the result whether the lock was acquired
     */
    <T, E extends Exception> T acquire(
            String path, Observation.CheckedCallable<T, E> acquisition, Predicate<T> isAcquired) throws E {
        Observation wait = startWait(path, null);
        boolean acquired = false;
        try {
            T result = acquisition.call();
            acquired = isAcquired.test(result);
            return result;
        } catch (Throwable e) {
            quietly(() -> wait.error(e));
            throw e;
        } finally {
            endWait(wait, acquired);
        }
    }

    /**
     * Starts the observation of the wait for a lock.
     *
     * @param parent null for the current observation of this thread
     */
    Observation startWait(String path, @Nullable Observation parent) {
        Observation wait = create("baton.lock.acquire", "acquire lock ", path, parent);
        quietly(wait::start);
        return wait;
    }

    /** Stops the observation of a wait. */
    static void endWait(Observation wait, boolean acquired) {
        quietly(() -> wait.lowCardinalityKeyValue("acquired", String.valueOf(acquired))
                .stop());
    }

    /**
     * Starts the observation that lasts while a lock is held.
     *
     * @param parent null for the current observation of this thread
     */
    Observation startHold(String path, LockHandle handle, @Nullable Observation parent) {
        Observation hold = create("baton.lock.held", "hold lock ", path, parent);
        quietly(() -> hold.highCardinalityKeyValue("fencing.token", String.valueOf(handle.fencingToken()))
                .start());
        return hold;
    }

    /** Stops the observation of a held lock. Call this before the release, after which a loss is no longer reported. */
    static void endHold(Observation hold, LockHandle handle) {
        quietly(() -> hold.lowCardinalityKeyValue("lost", String.valueOf(handle.state() == LockState.LOST))
                .stop());
    }

    private Observation create(String name, String verb, String path, @Nullable Observation parent) {
        String lock = names.of(path);
        try {
            Observation observation = Observation.createNotStarted(name, registry.get())
                    .contextualName(verb + lock)
                    .lowCardinalityKeyValue("lock", lock)
                    .highCardinalityKeyValue("path", path);
            return parent == null ? observation : observation.parentObservation(parent);
        } catch (RuntimeException e) {
            LOG.warn("cannot create a Micrometer observation for a lock path={}", path, e);
            return Observation.NOOP;
        }
    }

    /** Suppresses exceptions from the application's observation handlers, which would otherwise leave the lock held. */
    private static void quietly(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.warn("a lock observation handler failed", e);
        }
    }
}
