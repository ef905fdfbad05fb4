package dev.baton.recipes.config;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.OrderedNotifier;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.node.SerialExecutor;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Follows the active version of a configuration as a value of a type. {@link #value()} sends no request. Thread-safe.
 *
 * <p>If a version cannot be converted, the view keeps the last valid value, also in its file, and {@link #failure()}
 * returns the reason. For the rest it behaves as {@link ConfigView}.
 *
 * @param <T> the type of the value
 */
public final class TypedConfigView<T> implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(TypedConfigView.class);

    private final ConfigType<T> type;
    private final ConfigView view;

    /** Converts the versions with code of the user. */
    private final SerialExecutor serial = new SerialExecutor(RecipeTimer::background);

    private final OrderedNotifier<State<T>> listeners = new OrderedNotifier<>();
    private volatile State<T> state = new State<>(null, ConfigVersion.NONE, null);
    private ConfigVersion converted = ConfigVersion.NONE; // only the serial executor uses it

    /**
     * A version that cannot be converted to a value.
     *
     * @param version the version
     * @param cause what the codec or the check has thrown
     */
    public record Failure(ConfigVersion version, Throwable cause) {}

    /** The last valid value with its version, and the failure of a later version. */
    private record State<T>(
            @Nullable T value,
            ConfigVersion version,
            @Nullable Failure failure) {}

    TypedConfigView(ConfigType<T> type, ConfigView view) {
        this.type = type;
        this.view = view;
        onVersion(view.version()); // of the file, if there is one: the value must be there at once
        view.follow(version -> serial.execute(() -> onVersion(version)));
    }

    /** Returns the last valid value. */
    public Optional<T> value() {
        return Optional.ofNullable(state.value());
    }

    /** Returns the version of {@link #value()}, or {@link ConfigVersion#NONE} if there is no value. */
    public ConfigVersion version() {
        return state.version();
    }

    /** Returns why the active version cannot be converted. Empty if it can. */
    public Optional<Failure> failure() {
        return Optional.ofNullable(state.failure());
    }

    /**
     * Completes with {@link #value()} when the view has read the active version for the first time. Fails as
     * {@link ConfigView#ready()} does.
     */
    @CheckReturnValue
    public CompletableFuture<Optional<T>> ready() {
        CompletableFuture<Optional<T>> ready = new CompletableFuture<>();
        CallbackFuture.sourceOf(view.ready())
                .whenComplete((version, error) -> serial.execute(() -> {
                    if (error == null) {
                        ready.complete(value());
                    } else {
                        ready.completeExceptionally(CallbackFuture.unwrapped(error));
                    }
                }));
        return view.callbacks().result(ready);
    }

    /** Waits for {@link #ready()}. Returns whether the view was ready in time. */
    public boolean awaitReady(Duration timeout) throws InterruptedException {
        return RecipeUtils.isInTime(view.client(), this::ready, timeout);
    }

    /**
     * Calls a listener with the last valid value first, as soon as there is one, and then with each newer value.
     *
     * @param listener the view calls it as {@link ConfigView#addListener} does
     */
    public ListenerRegistration addListener(Consumer<T> listener) {
        return addListener(listener, failure -> {});
    }

    /**
     * Calls a listener with the last valid value first, as soon as there is one, and then with each newer value. Calls
     * a second listener with the current {@link #failure()}, if there is one, and with each later one.
     */
    public ListenerRegistration addListener(Consumer<T> onValue, Consumer<Failure> onFailure) {
        return view.callbacks().subscribe(listeners, new Consumer<State<T>>() {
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

    /** Stops following the configuration. {@link #value()} still returns the last valid value. */
    @Override
    public void close() {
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
                    "a version cannot be converted, the view keeps the last value path={} number={}",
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
        listeners.deliver();
    }

    @Override
    public String toString() {
        return "TypedConfigView[" + view + ", value of version " + version().number() + "]";
    }
}
