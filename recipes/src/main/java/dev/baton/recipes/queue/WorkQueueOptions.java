package dev.baton.recipes.queue;

import dev.baton.client.internal.Arguments;
import dev.baton.data.InternalApi;
import dev.baton.recipes.internal.node.RetryBackoff;
import dev.baton.recipes.internal.queue.delivery.DeliverySettings;
import dev.baton.recipes.internal.queue.layout.QueueLayout;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Options for a {@link WorkQueue}. Immutable. All clients of a queue must use the same order and the same claim path.
 *
 * @param <T> the type of the items
 */
public final class WorkQueueOptions<T> {
    /**
     * The default options: at most 10,000 items in FIFO order, 15 attempts with a backoff from one second to one
     * hour, which is about three hours in all, at most 1,000 dead letters, and claims under {@code <path>-claims}.
     */
    public static final WorkQueueOptions<Object> DEFAULT = of(QueueOrder.arrival());

    /** The upper limit on dead letters, whose names must all fit into one reply. */
    private static final int DEAD_LETTERS_LIMIT = 10_000;

    private final Values<T> values;

    /** Holds the option values. Must not be modified after being passed to the options constructor. */
    private static final class Values<T> {
        private final QueueOrder<T> order;
        private @Nullable String claimPath;
        private int maxItems = SimpleQueue.ITEMS_MAX_DEFAULT;
        private int maxAttempts = 15;
        private RetryBackoff backoff = new RetryBackoff(Duration.ofSeconds(1), Duration.ofHours(1));
        private int maxDeadLetters = 1_000;
        private boolean virtualThreads;
        private Supplier<? extends @Nullable String> traceContext = () -> "";
        private LongSupplier clockMillis = () -> System.currentTimeMillis();

        Values(QueueOrder<T> order) {
            this.order = order;
        }
    }

    private WorkQueueOptions(Values<T> values) {
        this.values = values;
    }

    private WorkQueueOptions<T> with(Consumer<Values<T>> change) {
        Values<T> copy = new Values<>(values.order);
        copy.claimPath = values.claimPath;
        copy.maxItems = values.maxItems;
        copy.maxAttempts = values.maxAttempts;
        copy.backoff = values.backoff;
        copy.maxDeadLetters = values.maxDeadLetters;
        copy.virtualThreads = values.virtualThreads;
        copy.traceContext = values.traceContext;
        copy.clockMillis = values.clockMillis;
        change.accept(copy);
        return new WorkQueueOptions<>(copy);
    }

    /** Returns the default options with the given order. */
    public static <T> WorkQueueOptions<T> of(QueueOrder<T> order) {
        Objects.requireNonNull(order, "order");
        return new WorkQueueOptions<>(new Values<>(order));
    }

    /**
     * Sets the parent path of the claims, which Curator calls {@code lockPath}. It must not be the queue's path or a
     * descendant of it.
     */
    public WorkQueueOptions<T> withClaimPath(String newClaimPath) {
        return with(v -> v.claimPath = Arguments.path(newClaimPath));
    }

    /**
     * Sets the maximum number of items, including claimed ones.
     *
     * <p>A consumer needs the names of all items in one reply, so {@link WorkQueue#on} rejects a limit that,
     * together with {@link #withMaxDeadLetters}, does not fit into
     * {@link dev.baton.client.ClientOptions#withMaxFrameBytes}. The default frame size allows a total of about
     * 28,000, or 22,000 in priority order.
     */
    public WorkQueueOptions<T> withMaxItems(int newMaxItems) {
        Arguments.atLeast("maxItems", newMaxItems, 1);
        return with(v -> v.maxItems = newMaxItems);
    }

    /**
     * Sets the number of attempts after which an item becomes a dead letter. The default is 15, and
     * {@link Integer#MAX_VALUE} retries forever. Each consumer applies its own limit.
     *
     * <p>An attempt counts if it {@linkplain WorkItem#fail fails}, or if its consumer crashes or loses its session. It
     * does not count if the item is released. A crash counts for every item that the client held, so an
     * item that crashes the process costs each of the others about one attempt. With a limit of 1, they become dead
     * letters too.
     */
    public WorkQueueOptions<T> withMaxAttempts(int newMaxAttempts) {
        Arguments.atLeast("maxAttempts", newMaxAttempts, 1);
        return with(v -> v.maxAttempts = newMaxAttempts);
    }

    /**
     * Sets the exponential backoff between retries, which doubles with each failure of an item. By default it starts at
     * one second and is capped at one hour.
     *
     * @param initial the delay after the first failure; zero retries immediately
     * @param max the maximum delay
     */
    public WorkQueueOptions<T> withBackoff(Duration initial, Duration max) {
        return with(v -> v.backoff = new RetryBackoff(initial, max));
    }

    /**
     * Sets the maximum number of dead letters that are kept outside the queue, up to 10,000. The default is 1,000.
     * Their total size is limited to 64 MiB. Further dead letters stay in the queue and count toward
     * {@link #withMaxItems} until they are requeued or purged.
     */
    public WorkQueueOptions<T> withMaxDeadLetters(int newMaxDeadLetters) {
        Arguments.between("maxDeadLetters", newMaxDeadLetters, 1, DEAD_LETTERS_LIMIT);
        return with(v -> v.maxDeadLetters = newMaxDeadLetters);
    }

    /**
     * Sets whether consumers run their handlers on virtual threads, which suits thousands of handlers that wait. The
     * default is false. If a shutdown interrupts a virtual thread during socket I/O, the JDK closes that socket.
     */
    public WorkQueueOptions<T> withVirtualThreads(boolean enabled) {
        return with(v -> v.virtualThreads = enabled);
    }

    /**
     * Sets the source of the trace context for new items; see {@link WorkItem#traceContext()}. The context is stored
     * after the item's data, where Curator consumers ignore it.
     *
     * @param current called by {@code put} on the caller's thread; nothing is stored if it returns null, an empty
     *     string, or more than 512 bytes
     */
    public WorkQueueOptions<T> withTraceContext(Supplier<? extends @Nullable String> current) {
        Objects.requireNonNull(current, "current");
        return with(v -> v.traceContext = current);
    }

    int maxAttempts() {
        return values.maxAttempts;
    }

    /** Returns the backoff after the given number of failures, starting at 1. */
    Duration backoff(int failures) {
        return values.backoff.after(failures);
    }

    DeliverySettings delivery() {
        QueueOrder<T> order = values.order;
        int nameLength = QueueLayout.PREFIX.length() + order.nameLength() + QueueLayout.SEQUENCE_LENGTH;
        return new DeliverySettings(
                order.comparator(), order.isByArrival(), nameLength, values.maxAttempts, values.backoff);
    }

    boolean virtualThreads() {
        return values.virtualThreads;
    }

    int maxDeadLetters() {
        return values.maxDeadLetters;
    }

    String traceContext() {
        String current = values.traceContext.get();
        return current == null ? "" : current;
    }

    /** Replaces the clock used for due times. Intended for tests. */
    WorkQueueOptions<T> withClock(LongSupplier millis) {
        return with(v -> v.clockMillis = millis);
    }

    LongSupplier clockMillis() {
        return values.clockMillis;
    }

    QueueOrder<T> order() {
        return values.order;
    }

    /** Returns the size limit. */
    @InternalApi
    public int maxItems() {
        return values.maxItems;
    }

    /** Returns the parent of the claims for a queue's path. */
    String claimPath(String queuePath) {
        if (values.claimPath == null) {
            return queuePath + QueueLayout.CLAIMS;
        }
        for (String used : List.of(queuePath, queuePath + QueueLayout.STATE, queuePath + QueueLayout.DEAD)) {
            if (values.claimPath.equals(used) || values.claimPath.startsWith(used + "/")) {
                throw new IllegalArgumentException("the claim path " + values.claimPath + " is inside the queue " + used
                        + "; choose a path outside it");
            }
        }
        return values.claimPath;
    }

    @Override
    public String toString() {
        return "WorkQueueOptions[" + values.order + ", claimPath=" + values.claimPath + ", maxItems="
                + values.maxItems + ", maxAttempts=" + values.maxAttempts + ", backoff="
                + values.backoff
                + ", maxDeadLetters=" + values.maxDeadLetters + ", virtualThreads=" + values.virtualThreads + "]";
    }
}
