package dev.baton.recipes.internal.node;

import dev.baton.client.event.ListenerRegistration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The listeners of a recipe. Each one receives the latest event first and then every later one, in order, on the
 * executor that it was added with. Nothing follows the {@linkplain #end last event}.
 *
 * <p>Thread-safe, because listeners are added and removed by any thread, and the lease watchdog publishes while the
 * event loop may be stalled. The monitor is held only to hand events to the executors.
 */
public final class Listeners<T> {
    private final List<Subscription> subscriptions = new CopyOnWriteArrayList<>();
    private volatile boolean closed;

    // guarded by this
    private @Nullable T latest;
    private boolean ended;

    private final class Subscription implements ListenerRegistration {
        private final Executor thread;
        private final Consumer<? super T> listener;
        private volatile boolean removed;

        Subscription(Executor thread, Consumer<? super T> listener) {
            this.thread = thread;
            this.listener = listener;
        }

        void send(T event) {
            thread.execute(() -> {
                if (!removed && !closed) {
                    listener.accept(event);
                }
            });
        }

        @Override
        public void close() {
            removed = true;
            subscriptions.remove(this);
        }
    }

    /** Creates an instance with no initial event. */
    public Listeners() {}

    /** Creates an instance with the given initial event. */
    public Listeners(T initial) {
        latest = initial;
    }

    /**
     * Adds a listener. No call starts after its registration is closed.
     *
     * @param thread the executor, which for user code is a callback thread. A direct executor calls the listener
     *     while holding the monitor, so use one only for code that forwards a lease's state and neither blocks nor runs
     *     user code
     */
    public synchronized ListenerRegistration add(Executor thread, Consumer<? super T> listener) {
        Objects.requireNonNull(listener, "listener");
        Subscription subscription = new Subscription(thread, listener);
        subscriptions.add(subscription);
        if (latest != null) {
            subscription.send(latest);
        }
        return subscription;
    }

    /** Sends an event to all listeners. */
    public void publish(T event) {
        publish(event, event);
    }

    /**
     * Sends an event to all listeners.
     *
     * @param forLaterListeners the initial event for listeners that are added later, or null for none
     */
    public synchronized void publish(T event, @Nullable T forLaterListeners) {
        if (!ended) {
            latest = forLaterListeners;
            subscriptions.forEach(subscription -> subscription.send(event));
        }
    }

    /** Publishes the final event. Any later events are dropped. */
    public synchronized void end(T event) {
        publish(event);
        ended = true;
    }

    /** Stops all listener calls, including those already queued on an executor. */
    public void close() {
        closed = true;
    }
}
