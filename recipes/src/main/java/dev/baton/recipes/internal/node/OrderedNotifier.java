package dev.baton.recipes.internal.node;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Passes events to listeners, one at a time and in the order of {@link #publish}, whatever threads publish them. A new
 * listener receives the latest event first. The thread that calls {@link #deliver()} also delivers what others publish
 * meanwhile, so listeners must not block: listeners of the user need {@link Callbacks#subscribe}. If a listener throws,
 * the notifier logs the exception and continues. Thread-safe.
 */
public final class OrderedNotifier<T> {
    private static final Logger LOG = SafeLogger.of(OrderedNotifier.class);

    private final List<Subscription<T>> subscriptions = new CopyOnWriteArrayList<>();

    /** Deliveries and new subscriptions, in order. */
    private final SerialExecutor steps = new SerialExecutor();

    /** The latest event that was delivered; only the delivering thread uses it. */
    private @Nullable T last;

    private static final class Subscription<T> {
        private final Consumer<? super T> listener;
        private volatile boolean closed;

        Subscription(Consumer<? super T> listener) {
            this.listener = listener;
        }
    }

    /** Creates a notifier without a latest event. */
    public OrderedNotifier() {}

    /** Creates a notifier whose first listener receives {@code initial} first. */
    public OrderedNotifier(T initial) {
        last = initial;
    }

    /**
     * Adds a listener. The next call of {@link #deliver()} passes it the latest event, if there is one. After the
     * registration was closed, no further call of the listener begins.
     */
    public ListenerRegistration subscribe(Consumer<? super T> listener) {
        return subscribe(listener, () -> {
            T current = last;
            if (current != null) {
                listener.accept(current);
            }
        });
    }

    /**
     * Adds a listener.
     *
     * @param first runs before the listener receives its first event, in order with the deliveries to the other
     *     listeners
     */
    public ListenerRegistration subscribe(Consumer<? super T> listener, Runnable first) {
        Subscription<T> subscription = new Subscription<>(listener);
        steps.enqueue(() -> {
            if (!subscription.closed) {
                guarded(first, listener);
                subscriptions.add(subscription);
            }
            if (subscription.closed) {
                subscriptions.remove(subscription);
            }
        });
        return () -> {
            subscription.closed = true;
            subscriptions.remove(subscription);
        };
    }

    /** Adds an event to the queue. The caller must then call {@link #deliver()}, without holding a lock. */
    public void publish(T event) {
        steps.enqueue(() -> deliverEvent(event));
    }

    /** Delivers what is in the queue, unless another thread is doing so. */
    public void deliver() {
        steps.drain();
    }

    private void deliverEvent(T event) {
        last = event;
        for (Subscription<T> subscription : subscriptions) {
            if (!subscription.closed) {
                guarded(() -> subscription.listener.accept(event), event);
            }
        }
    }

    private static void guarded(Runnable call, Object subject) {
        try {
            call.run();
        } catch (Throwable e) {
            LOG.warn("listener failed event={}", subject, e);
        }
    }
}
