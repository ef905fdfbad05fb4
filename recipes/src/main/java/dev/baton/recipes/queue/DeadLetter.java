package dev.baton.recipes.queue;

import dev.baton.recipes.node.MalformedValueException;
import java.time.Instant;
import java.util.function.Supplier;

/**
 * An item that has exhausted its delivery attempts. See {@link WorkQueue#deadLetters}. Immutable.
 *
 * @param <T> the type of the value
 */
public final class DeadLetter<T> {
    private final String id;
    private final int attempts;
    private final String lastError;
    private final Instant failedAt;
    private final Supplier<T> value;

    DeadLetter(String id, int attempts, String lastError, Instant failedAt, Supplier<T> value) {
        this.id = id;
        this.attempts = attempts;
        this.lastError = lastError;
        this.failedAt = failedAt;
        this.value = value;
    }

    /** Returns the id that the item had in the queue. */
    public String id() {
        return id;
    }

    /**
     * Decodes and returns the value, like {@link WorkItem#value()}.
     *
     * @throws MalformedValueException if the codec fails; you can still requeue or purge the dead letter
     */
    public T value() {
        return value.get();
    }

    /** Returns the number of attempts that were made. */
    public int attempts() {
        return attempts;
    }

    /**
     * Returns a description of the last exception and its causes, or a note that the consumer crashed. It is at most
     * 1,024 bytes long.
     */
    public String lastError() {
        return lastError;
    }

    /** Returns when the item became a dead letter, by the server's clock. */
    public Instant failedAt() {
        return failedAt;
    }

    @Override
    public String toString() {
        return "DeadLetter[" + id + ", attempts=" + attempts + ", lastError=" + lastError + "]";
    }
}
