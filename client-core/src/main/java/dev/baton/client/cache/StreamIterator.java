package dev.baton.client.cache;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.stream.StreamItem;
import java.time.Duration;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A blocking iterator over a {@link WatchStream}, for use by a single thread. */
public final class StreamIterator implements AutoCloseable {
    private static final int AHEAD = 64;
    private static final StreamItem END = new StreamItem.Resynced(-1, -1);

    private final BatonClient client;
    private final LinkedBlockingQueue<StreamItem> items = new LinkedBlockingQueue<>();
    private volatile Flow.@Nullable Subscription subscription;
    private volatile boolean closed;
    private volatile @Nullable Throwable failure;

    StreamIterator(BatonClient client) {
        this.client = client;
    }

    /**
     * Returns the next item, or empty if none arrives before the timeout.
     *
     * @throws NoSuchElementException if the stream has ended; if it failed, the failure is the cause
     * @throws IllegalStateException if called on the client's callback thread
     */
    public Optional<StreamItem> next(Duration timeout) throws InterruptedException {
        Arguments.notNegative("timeout", timeout);
        RecipeContext.of(client).blocking().checkMayWait();
        StreamItem item = items.poll(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
        if (item == END) {
            items.add(END);
            throw new NoSuchElementException(
                    failure == null ? "the stream has ended" : "the stream has failed", failure);
        }
        Flow.Subscription source = subscription;
        if (item != null && source != null) {
            source.request(1);
        }
        return Optional.ofNullable(item);
    }

    /** Cancels the subscription. */
    @Override
    public void close() {
        closed = true;
        Flow.Subscription source = subscription;
        if (source != null) {
            source.cancel();
        }
        items.add(END);
    }

    final class Subscriber implements Flow.Subscriber<StreamItem> {
        @Override
        public void onSubscribe(Flow.Subscription source) {
            subscription = source;
            if (closed) {
                source.cancel();
            } else {
                source.request(AHEAD);
            }
        }

        @Override
        public void onNext(StreamItem item) {
            items.add(item);
        }

        @Override
        public void onError(Throwable error) {
            failure = error;
            items.add(END);
        }

        @Override
        public void onComplete() {
            items.add(END);
        }
    }
}
