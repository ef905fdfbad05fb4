package dev.baton.client.cache;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.mirror.TreeMirrorDriver;
import dev.baton.client.stream.StreamItem;
import dev.baton.client.stream.StreamItem.Change;
import dev.baton.client.stream.StreamItem.Gap;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * Buffers the items of a {@link WatchStream} for one subscriber. Thread-safe.
 *
 * <p>An item that does not fit is replaced by a {@link Gap} in one extra slot at the end of the buffer. The subscriber
 * therefore learns of the loss even if no further change ever arrives.
 */
final class StreamSubscription implements Flow.Subscription, TreeMirrorDriver.Listener {
    private static final SafeLogger LOG = SafeLogger.of(WatchStream.class);

    private final Flow.Subscriber<? super StreamItem> subscriber;
    private final String root;
    private final Executor executor;

    /**
     * The subscription's registration with the driver. It is a future because the subscriber may cancel before the
     * driver has returned it.
     */
    private final CompletableFuture<ListenerRegistration> registration = new CompletableFuture<>();

    // guarded by this
    private final Deque<StreamItem> buffer = new ArrayDeque<>();
    private long capacity;
    private long zxid;
    private long demand;
    private boolean subscribed;
    private boolean delivering;
    private boolean ended;
    private boolean cancelled;
    private @Nullable Throwable failure;

    StreamSubscription(Flow.Subscriber<? super StreamItem> subscriber, String root, int capacity, Executor executor) {
        this.subscriber = subscriber;
        this.root = root;
        this.capacity = capacity;
        this.executor = executor;
    }

    /** Receives the driver's items until the subscription is cancelled or fails. */
    void listenTo(TreeMirrorDriver driver) {
        // Receive them on a worker thread, so that a busy callback thread cannot hold up the subscriber.
        registration.complete(driver.addListener(this, Runnable::run));
    }

    @Override
    public void begin(List<StreamItem> state) {
        synchronized (this) {
            capacity += state.size(); // the initial state is already in memory, so grow the buffer to fit it
            state.forEach(this::add);
        }
        deliverSoon();
    }

    @Override
    public void item(StreamItem item) {
        add(item);
        deliverSoon();
    }

    private synchronized void add(StreamItem item) {
        if (cancelled) {
            return;
        }
        long before = zxid;
        zxid = Math.max(zxid, lastZxidOf(item));
        if (buffer.size() < capacity) {
            buffer.add(item);
            return;
        }
        long from = Math.min(before, lastZxidBefore(item, before));
        if (buffer.getLast() instanceof Gap last && last.path().equals(root)) {
            from = Math.min(from, last.fromZxid());
            buffer.removeLast();
        }
        buffer.add(new Gap(root, from, zxid));
    }

    private static long lastZxidOf(StreamItem item) {
        if (item instanceof Change change) {
            return change.zxid();
        }
        return item instanceof Gap gap ? gap.toZxid() : ((StreamItem.Resynced) item).toZxid();
    }

    /**
     * Returns the zxid from which to report a gap if the given item is dropped. This is the last transaction whose
     * changes the subscriber is certain to have received.
     */
    private static long lastZxidBefore(StreamItem item, long otherwise) {
        if (item instanceof Change change && change.zxid() > 0) {
            // Start the gap before this transaction: it can make many changes, and the subscriber may have received
            // only some of them.
            return change.zxid() - 1;
        }
        return item instanceof Gap gap ? gap.fromZxid() : otherwise;
    }

    @Override
    public void ended() {
        synchronized (this) {
            ended = true;
        }
        deliverSoon();
    }

    @Override
    public void request(long count) {
        synchronized (this) {
            if (count <= 0) {
                failure = new IllegalArgumentException("requested " + count + " items; the number must be positive");
            } else {
                demand = demand + count < 0 ? Long.MAX_VALUE : demand + count;
            }
        }
        deliverSoon();
    }

    @Override
    public void cancel() {
        stopBuffering();
        // Unregister outside the monitor, because that takes the driver's lock.
        registration.thenAccept(ListenerRegistration::close);
    }

    private synchronized void stopBuffering() {
        cancelled = true;
        buffer.clear();
    }

    private void deliverSoon() {
        synchronized (this) {
            if (delivering || !hasSignal()) {
                return;
            }
            delivering = true;
        }
        try {
            executor.execute(this::deliver);
        } catch (RuntimeException rejected) {
            abort("the executor rejected a stream subscriber", rejected);
        }
    }

    private synchronized boolean hasSignal() {
        return !cancelled && (!subscribed || failure != null || (buffer.isEmpty() ? ended : demand > 0));
    }

    private void deliver() {
        try {
            for (Runnable signal = nextSignal(); signal != null; signal = nextSignal()) {
                signal.run();
            }
        } catch (Throwable e) {
            abort("a stream subscriber threw an exception", e);
        }
    }

    /**
     * Returns the next signal to deliver to the subscriber, or null if there is none. Run it without holding the lock.
     */
    private synchronized @Nullable Runnable nextSignal() {
        if (!hasSignal()) {
            delivering = false;
            return null;
        }
        if (!subscribed) {
            subscribed = true;
            return () -> subscriber.onSubscribe(this);
        }
        Throwable error = failure;
        if (error != null || buffer.isEmpty()) {
            stopBuffering();
            return error == null ? subscriber::onComplete : () -> fail(error);
        }
        demand--;
        StreamItem item = buffer.remove();
        return () -> subscriber.onNext(item);
    }

    private void abort(String message, Throwable error) {
        LOG.warn("{}; it receives no further changes path={}", message, root, error);
        boolean first;
        synchronized (this) {
            if (cancelled) {
                return;
            }
            stopBuffering();
            first = !subscribed;
        }
        if (first) {
            subscriber.onSubscribe(this);
        }
        fail(error);
    }

    private void fail(Throwable error) {
        cancel();
        subscriber.onError(error);
    }
}
