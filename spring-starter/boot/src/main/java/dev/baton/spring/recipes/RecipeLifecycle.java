package dev.baton.spring.recipes;

import dev.baton.client.internal.SafeLogger;
import dev.baton.data.InternalApi;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;

/**
 * Ties a recipe, such as a leader latch, a scheduled job or a registration, to the application's lifecycle.
 *
 * <pre>{@code
 * @Bean
 * RecipeLifecycle<LeaderLatch> reports(BatonClient client, Reports reports) {
 *     return new RecipeLifecycle<>(
 *             () -> LeaderLatch.on(client, "/leaders/reports").runWhileLeader(reports::write),
 *             LeaderLatch::closeAsync);
 * }
 * }</pre>
 *
 * <ul>
 *   <li><b>Start:</b> when Spring Boot reports that the application is ready, after all runners. A context without
 *       Spring Boot's {@code SpringApplication} starts the recipe in its last phase.
 *   <li><b>Stop:</b> as soon as the context begins to close, while Spring's thread pools still accept tasks. All
 *       recipes stop in parallel, and the context waits for them for up to
 *       {@code spring.lifecycle.timeout-per-shutdown-phase}.
 *   <li><b>Restart:</b> a context that starts again creates a new recipe.
 * </ul>
 *
 * @param <T> the type of the recipe
 */
public final class RecipeLifecycle<T> implements RecipeSource, SmartLifecycle, ApplicationContextAware {
    private static final SafeLogger LOG = SafeLogger.of(RecipeLifecycle.class);
    private static final String STOP_TIMEOUT = "spring.lifecycle.timeout-per-shutdown-phase";
    private static final Duration STOP_TIMEOUT_DEFAULT = Duration.ofSeconds(30);

    /**
     * Extra time after the shutdown timeout, so that interrupted work can roll back while its connection pool is still
     * open.
     */
    private static final Duration AFTER_INTERRUPT = Duration.ofSeconds(2);

    /**
     * The name of a singleton that only {@code SpringApplication} registers. If it is present, a ready event will be
     * published.
     */
    private static final String OF_SPRING_APPLICATION = "springApplicationArguments";

    private final Supplier<? extends T> start;
    private final BiFunction<? super T, Duration, ? extends CompletableFuture<?>> stop;
    private final Duration extraWait;
    private final boolean pauseable;
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicReference<@Nullable T> current = new AtomicReference<>();
    private final AtomicReference<@Nullable Stopping> stopping = new AtomicReference<>();
    private Duration stopTimeout = STOP_TIMEOUT_DEFAULT;
    private @Nullable ApplicationContext context;
    private volatile boolean ready = true;

    private record Stopping(Object recipe, CompletableFuture<?> stopped, long sinceNanos) {}

    /**
     * Creates the bean without starting the recipe.
     *
     * @param start creates and starts the recipe
     * @param stop stops the recipe and returns a future that completes when its work has finished
     */
    public RecipeLifecycle(Supplier<? extends T> start, Function<? super T, ? extends CompletableFuture<?>> stop) {
        this(start, (recipe, timeout) -> stop.apply(recipe), Duration.ZERO, true);
    }

    /**
     * Returns a bean for a recipe with a graceful shutdown, such as {@code ScheduledJob::closeAsync}.
     *
     * @param start creates and starts the recipe
     * @param stop stops the recipe, and receives {@code spring.lifecycle.timeout-per-shutdown-phase} as the time after
     *     which it should interrupt its work. The context waits up to two seconds longer for its future
     */
    public static <T> RecipeLifecycle<T> graceful(
            Supplier<? extends T> start, BiFunction<T, Duration, ? extends CompletableFuture<?>> stop) {
        return graceful(start, stop, true);
    }

    static <T> RecipeLifecycle<T> graceful(
            Supplier<? extends T> start,
            BiFunction<T, Duration, ? extends CompletableFuture<?>> stop,
            boolean pauseable) {
        return new RecipeLifecycle<>(start, stop, AFTER_INTERRUPT, pauseable);
    }

    private RecipeLifecycle(
            Supplier<? extends T> start,
            BiFunction<? super T, Duration, ? extends CompletableFuture<?>> stop,
            Duration extraWait,
            boolean pauseable) {
        this.extraWait = extraWait;
        this.start = start;
        this.stop = stop;
        this.pauseable = pauseable;
    }

    /** Returns the recipe, or empty while it is not started. */
    public Optional<T> recipe() {
        return Optional.ofNullable(current.get());
    }

    /** Returns the recipe and any recipes that it contains. Empty while it is not started. */
    @InternalApi
    @Override
    public Stream<?> recipes() {
        return recipe().stream()
                .flatMap(one -> one instanceof RecipeSource several ? several.recipes() : Stream.of(one));
    }

    @Override
    public void setApplicationContext(ApplicationContext applicationContext) {
        context = applicationContext;
        ready = !applicationContext.containsLocalBean(OF_SPRING_APPLICATION);
        stopTimeout = stopTimeoutOf(applicationContext);
    }

    static Duration stopTimeoutOf(ApplicationContext application) {
        return Binder.get(application.getEnvironment())
                .bind(STOP_TIMEOUT, Duration.class)
                .orElseGet(() -> STOP_TIMEOUT_DEFAULT);
    }

    /** Starts the recipe, unless the application is not ready yet. */
    @Override
    public void start() {
        if (ready && running.compareAndSet(false, true)) {
            current.set(start.get());
            if (!running.get()) {
                // Another thread began closing the context while the recipe was starting.
                stop();
            } else if (context != null) {
                context.getBeanProvider(RecipeListener.class)
                        .forEach(listener -> recipes().forEach(listener::onStarted));
            }
        }
    }

    @EventListener
    @Order(Ordered.LOWEST_PRECEDENCE)
    void onReady(ApplicationReadyEvent event) {
        if (event.getApplicationContext() == context) {
            ready = true;
            start();
        }
    }

    /**
     * Begins to stop the recipe without waiting for it. Otherwise, other recipes would keep starting new work while the
     * context waits for this one.
     */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE)
    void onClosing(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            beginStop();
        }
    }

    /** Stops the recipe before Spring's thread pools receive the event, since they reject new tasks after that. */
    @EventListener
    @Order(Ordered.HIGHEST_PRECEDENCE + 1)
    void onClosed(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            stop();
        }
    }

    @Override
    public void stop() {
        beginStop();
        awaitStop();
    }

    private void beginStop() {
        CompletableFuture<Boolean> unlocked = new CompletableFuture<>();
        // Update the state atomically: a thread that finds the recipe gone must also find the future to wait for.
        synchronized (this) {
            running.set(false);
            T last = current.getAndSet(null);
            if (last != null) {
                CompletableFuture<?> stopped =
                        unlocked.thenCompose(go -> CompletableFuture.allOf(stop.apply(last, stopTimeout)));
                stopping.set(new Stopping(last, stopped, System.nanoTime()));
            }
        }
        unlocked.complete(true); // calls the application's stop function outside the lock
    }

    private void awaitStop() {
        Stopping pending = stopping.get();
        if (pending == null) {
            return;
        }
        Object last = pending.recipe();
        Duration left = stopTimeout.plus(extraWait).minusNanos(System.nanoTime() - pending.sinceNanos());
        boolean interrupted = Thread.interrupted(); // an earlier interrupt must not cut the shutdown short
        try {
            pending.stopped().get(left.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            LOG.warn(
                    "a recipe is still running after {} ms, continuing the shutdown without it: {}",
                    stopTimeout.toMillis(),
                    last);
        } catch (ExecutionException e) {
            LOG.warn("a recipe failed while stopping: {}", last, e.getCause());
        } catch (InterruptedException e) {
            interrupted = true;
        }
        stopping.compareAndSet(pending, null);
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Returns true from the time the recipe starts until it has completely stopped. This makes the context wait for a
     * stopping recipe even if application events are delivered asynchronously.
     */
    @Override
    public synchronized boolean isRunning() {
        return running.get() || stopping.get() != null;
    }

    @Override
    public boolean isPauseable() {
        return pauseable;
    }
}
