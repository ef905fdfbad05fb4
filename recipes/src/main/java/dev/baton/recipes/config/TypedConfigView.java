package dev.baton.recipes.config;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.data.InternalApi;
import dev.baton.recipes.internal.node.Listeners;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A local, continuously updated view of a configuration's active version as a typed value. {@link #value()} sends no
 * request. Thread-safe.
 *
 * <p>If a version cannot be converted, the view keeps the last valid value, both in memory and in its file, and
 * {@link #failure()} returns the reason. Otherwise it behaves like {@link ConfigView}.
 *
 * @param <T> the type of the value
 */
public final class TypedConfigView<T> implements AutoCloseable {
    private static final SafeLogger LOG = SafeLogger.of(TypedConfigView.class);

    private final ConfigType<T> type;
    private final ConfigView view;
    private final EventFutures<Optional<T>> readyFutures = new EventFutures<>(this::observeReady);

    /** The worker that converts versions to values, since that calls user code. */
    private final Executor worker;

    private final Listeners<State<T>> listeners = new Listeners<>();
    private volatile State<T> state = new State<>(null, ConfigVersion.NONE, null);
    private ConfigVersion converted = ConfigVersion.NONE; // confined to the worker

    /**
     * A version that cannot be converted to a value.
     *
     * @param version the version
     * @param cause the exception thrown by the codec or the check
     */
    public record Failure(ConfigVersion version, Throwable cause) {
        @InternalApi
        public Failure {}
    }

    /** The last valid value with its version, plus the conversion failure of any later version. */
    private record State<T>(
            @Nullable T value,
            ConfigVersion version,
            @Nullable Failure failure) {}

    TypedConfigView(ConfigType<T> type, ConfigView view) {
        this.type = type;
        this.view = view;
        this.worker = view.context().newWorker();
        // Convert the version loaded from the file, if any, so that the value is available immediately.
        onVersion(view.version());
        view.follow(worker, this::onVersion);
    }

    /** Returns the last valid value. */
    public Optional<T> value() {
        return Optional.ofNullable(state.value());
    }

    /** Returns the version of {@link #value()}, or {@link ConfigVersion#NONE} if there is no value. */
    public ConfigVersion version() {
        return state.version();
    }

    /** Returns the reason why the active version could not be converted, or empty if it was converted successfully. */
    public Optional<Failure> failure() {
        return Optional.ofNullable(state.failure());
    }

    /**
     * Returns a future that completes with {@link #value()} when the view has first read the active version. It fails
     * like {@link ConfigView#ready()}.
     */
    @CheckReturnValue
    public CompletableFuture<Optional<T>> ready() {
        return readyFutures.get();
    }

    private CompletableFuture<Optional<T>> observeReady() {
        RecipeContext context = view.context();
        // Complete the future on the worker thread that converts versions, so that it completes only after the first
        // version has been converted.
        return context.callNow(() -> Futures.composed(
                CallbackFuture.awaited(view.ready()),
                read -> CompletableFuture.supplyAsync(this::value, worker)
                        .thenApplyAsync(Function.identity(), context::execute)));
    }

    /** Waits for {@link #ready()} to complete. Returns whether the view was ready before the timeout. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return view.context().awaitCompletion(this::ready, timeout);
    }

    /**
     * Adds a listener, which receives the last valid value as soon as there is one, and then each newer value.
     *
     * @param listener called as described for {@link ConfigView#addListener}
     */
    public ListenerRegistration addListener(Consumer<T> listener) {
        return addListener(listener, failure -> {});
    }

    /**
     * Adds listeners for values and for conversion failures. The first receives the last valid value as soon as there
     * is one, and then each newer value. The second receives the current {@link #failure()}, if there is one, and each
     * later failure.
     */
    public ListenerRegistration addListener(Consumer<T> onValue, Consumer<Failure> onFailure) {
        Objects.requireNonNull(onValue, "onValue");
        Objects.requireNonNull(onFailure, "onFailure");
        return listeners.add(view.context()::callback, new Consumer<State<T>>() {
            private @Nullable ConfigVersion last;

            @Override
            public void accept(State<T> next) {
                try {
                    T value = next.value();
                    if (value != null && !next.version().equals(last)) {
                        last = next.version();
                        onValue.accept(value);
                    }
                } finally {
                    Failure failure = next.failure();
                    if (failure != null) {
                        onFailure.accept(failure);
                    }
                }
            }
        });
    }

    /** Stops tracking the configuration. {@link #value()} still returns the last valid value. */
    @Override
    public void close() {
        listeners.close();
        view.close();
    }

    private void onVersion(ConfigVersion version) {
        if (version.equals(converted)) {
            return;
        }
        converted = version;
        State<T> next;
        try {
            next = new State<>(type.valueOf(version), version, null);
        } catch (Throwable e) {
            LOG.warn(
                    "cannot convert a version, keeping the last value path={} number={}",
                    view.path(),
                    version.number(),
                    e);
            next = new State<>(state.value(), state.version(), new Failure(version, e));
        }
        state = next;
        if (next.failure() == null) {
            view.save(version);
        }
        listeners.publish(next);
    }

    @Override
    public String toString() {
        return "TypedConfigView[" + view + ", value of version " + version().number() + "]";
    }
}
