package dev.baton.spring.metrics;

import dev.baton.recipes.LockState;
import dev.baton.recipes.lock.LockHandle;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/**
 * Creates observations of locks. Micrometer makes spans and timers from them. Thread-safe.
 *
 * <ul>
 *   <li>{@code baton.lock.acquire}: the wait for a lock. The key {@code acquired} has the result.
 *   <li>{@code baton.lock.held}: the time from the acquisition to the release. The key {@code lost} has the value
 *       {@code true} if the client lost the lock before.
 * </ul>
 *
 * <p>Both have the key {@code lock}: the name of the lock without its key. Spans also have the {@code path}, and the
 * {@code fencing.token} while the lock is held.
 */
public final class LockObservations {
    /** Creates no observations. */
    public static final LockObservations NONE = new LockObservations(() -> ObservationRegistry.NOOP);

    private static final Logger LOG = LoggerFactory.getLogger(LockObservations.class);

    private final Supplier<ObservationRegistry> registry;
    private final LockNames names = new LockNames();

    private LockObservations(Supplier<ObservationRegistry> registry) {
        this.registry = registry;
    }

    /** Returns a factory that looks for the application's registry at its first use, since locks exist before it. */
    public static LockObservations of(ObjectProvider<ObservationRegistry> registry) {
        return new LockObservations(
                SingletonSupplier.of(() -> registry.getIfUnique(() -> ObservationRegistry.NOOP))::obtain);
    }

    /** Returns the current observation of this thread, or null if there is none. */
    public @Nullable Observation current() {
        return registry.get().getCurrentObservation();
    }

    /**
     * Observes the wait for a lock on this thread.
     *
     * @param isAcquired returns whether the result of the acquisition means that the client has the lock
     */
    public <T, E extends Exception> T acquire(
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
    public Observation startWait(String path, @Nullable Observation parent) {
        Observation wait = create("baton.lock.acquire", "acquire lock ", path, parent);
        quietly(wait::start);
        return wait;
    }

    /** Ends the observation of a wait. */
    public static void endWait(Observation wait, boolean acquired) {
        quietly(() -> wait.lowCardinalityKeyValue("acquired", String.valueOf(acquired))
                .stop());
    }

    /**
     * Starts the observation of the time in which a lock is held.
     *
     * @param parent null for the current observation of this thread
     */
    public Observation startHold(String path, LockHandle handle, @Nullable Observation parent) {
        Observation hold = create("baton.lock.held", "hold lock ", path, parent);
        quietly(() -> hold.highCardinalityKeyValue("fencing.token", String.valueOf(handle.fencingToken()))
                .start());
        return hold;
    }

    /** Ends the observation of a lock. Call it before the release, after which the client cannot lose the lock. */
    public static void endHold(Observation hold, LockHandle handle) {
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
            LOG.warn("cannot observe a lock path={}", path, e);
            return Observation.NOOP;
        }
    }

    /** Keeps errors of the application's handlers away from the lock, which would otherwise stay held. */
    private static void quietly(Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            LOG.warn("a handler for observations of locks failed", e);
        }
    }
}
