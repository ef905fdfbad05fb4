package dev.baton.client.internal.access;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.transport.BackgroundThreads;
import dev.baton.client.transport.SessionDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Closes a client in an order that is safe for lock holders. Closing the session hands its locks to other clients, so
 * the lease is revoked first, then the recipes stop their work, and only then is the session closed. If work under a
 * lease outlasts the timeout, the session is left to expire instead. Thread-safe.
 */
public final class CloseSequence {
    private static final SafeLogger LOG = SafeLogger.of(CloseSequence.class);

    private final SessionDriver driver;
    private final Duration timeout;
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    // guarded by this
    private final Map<Supplier<CompletableFuture<?>>, BooleanSupplier> steps = new LinkedHashMap<>();
    private final Set<Thread> closers = Collections.newSetFromMap(new WeakHashMap<>());
    private volatile boolean started;
    private volatile boolean stepsOver;

    public CloseSequence(SessionDriver driver, Duration timeout) {
        this.driver = driver;
        this.timeout = timeout;
    }

    public Duration timeout() {
        return timeout;
    }

    public boolean isStarted() {
        return started;
    }

    /** Returns whether closing has started, but has not reached the session yet. */
    public boolean isWaiting() {
        return started && !stepsOver;
    }

    /** Returns whether a thread has asked for the client to be closed. */
    public synchronized boolean isClosedBy(Thread thread) {
        return closers.contains(thread);
    }

    /**
     * Adds a step to run before the session is closed. It does not run if closing has already started.
     *
     * @param isWorking whether the application still works under a lease that the step is to end
     */
    public synchronized ListenerRegistration add(Supplier<CompletableFuture<?>> step, BooleanSupplier isWorking) {
        steps.put(step, isWorking);
        return () -> remove(step);
    }

    private synchronized void remove(Supplier<CompletableFuture<?>> step) {
        steps.remove(step);
    }

    /** Starts closing if it has not started yet. The future completes when the client is closed. */
    public CompletableFuture<Void> start() {
        synchronized (this) {
            closers.add(Thread.currentThread());
            if (started) {
                return closed;
            }
            started = true;
        }
        driver.execute(this::stopRecipes);
        return closed;
    }

    private void stopRecipes() {
        List<Supplier<CompletableFuture<?>>> due;
        synchronized (this) {
            due = List.copyOf(steps.keySet());
        }
        List<CompletableFuture<?>> stopping = new ArrayList<>();
        for (Supplier<CompletableFuture<?>> step : due) {
            try {
                stopping.add(step.get());
            } catch (Throwable e) {
                LOG.warn("a recipe failed to stop before the session was closed", e);
            }
        }
        CompletableFuture<Void> stopped = CompletableFuture.allOf(stopping.toArray(new CompletableFuture<?>[0]));
        if (driver.state().isFinal()) {
            stopped.complete(null); // the client has terminated and its session is gone, so do not wait for the recipes
        } else if (!stopped.isDone()) {
            var timer =
                    BackgroundThreads.afterNanos(timeout.toNanos(), () -> driver.execute(() -> stopWaiting(stopped)));
            stopped.whenComplete((done, error) -> timer.cancel(false));
        }
        stopped.whenComplete((done, error) -> {
            stepsOver = true;
            driver.closeAsync().thenRun(() -> closed.complete(null));
        });
    }

    private void stopWaiting(CompletableFuture<Void> stopped) {
        if (stopped.isDone()) {
            return;
        }
        List<BooleanSupplier> work;
        synchronized (this) {
            work = List.copyOf(steps.values());
        }
        String session = Long.toHexString(driver.sessionId());
        if (work.stream().anyMatch(BooleanSupplier::getAsBoolean)) {
            LOG.warn(
                    "leaving session 0x{} to expire, because a task or listener still runs under one of its locks after"
                            + " {} ms. Other clients wait for its locks until then. Make the task respond to"
                            + " interrupts, or raise the close timeout",
                    session,
                    timeout.toMillis());
            driver.abandon();
        } else {
            LOG.warn(
                    "closing session 0x{} although a thread has not released its lock, or a recipe's listener or cleanup"
                            + " has not finished within {} ms. Stop such threads first, or raise the close timeout",
                    session,
                    timeout.toMillis());
        }
        stopped.complete(null);
    }
}
