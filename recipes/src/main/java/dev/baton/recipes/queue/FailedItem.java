package dev.baton.recipes.queue;

import dev.baton.client.DataCodec;
import dev.baton.client.error.ErrorContext;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.queue.layout.Failure;
import dev.baton.recipes.internal.queue.layout.ItemCodec;
import dev.baton.recipes.node.MalformedValueException;
import java.io.IOException;
import java.util.Optional;

/**
 * An item on which a consumer has failed, and what is known about the latest failure. Immutable.
 *
 * @param <T> the type of the value
 */
public abstract sealed class FailedItem<T> permits DeadLetter, RetryingItem {
    private final Stored<T> item;
    private final int attempts;
    private final Failure failure;

    /**
     * An item as it is stored, which is decoded only on the caller's thread.
     *
     * @param where the context for an error of the decoding
     */
    record Stored<T>(String id, byte[] data, DataCodec<T> codec, ErrorContext where) {}

    FailedItem(Stored<T> item, int attempts, Failure failure) {
        this.item = item;
        this.attempts = attempts;
        this.failure = failure;
    }

    /** Returns the item's id in the queue; see {@link WorkItem#id()}. */
    public String id() {
        return item.id();
    }

    /** Returns the key, if the item is a task; see {@link WorkItem#key()}. */
    public Optional<String> key() {
        return ItemCodec.keyOf(item.data());
    }

    /**
     * Decodes and returns the value, like {@link WorkItem#value()}.
     *
     * @throws MalformedValueException if the codec fails; you can still requeue or purge a dead letter
     */
    public T value() {
        try {
            return ItemCodec.valueOf(ItemCodec.decode(item.data()).values().getFirst(), item.codec(), item.where());
        } catch (IOException e) {
            throw Failures.withStackTrace(new MalformedValueException(item.where(), DeadLetterStore.UNKNOWN_FORMAT, e));
        }
    }

    /** Returns the number of attempts that have failed. */
    public int attempts() {
        return attempts;
    }

    /**
     * Returns a description of the last exception and its causes, or a note that the consumer crashed. It is at most
     * 1,024 bytes long.
     */
    public String lastError() {
        return failure.error();
    }

    /**
     * Returns where the last exception was thrown: its causes, root cause first, with the top frames and the first ones
     * of the application. Together with {@link #lastError()}, it has about 2 kB at most. It is empty if no consumer has
     * recorded one, as after a crash.
     */
    public String stackTrace() {
        return failure.stackTrace();
    }

    /** Returns the host and the process id of the consumer that got the last exception, or an empty string. */
    public String instance() {
        return failure.instance();
    }

    @Override
    public String toString() {
        return getClass().getSimpleName() + "[" + id() + ItemCodec.describeKey(key()) + ", attempts=" + attempts
                + ", lastError=" + lastError() + "]";
    }
}
