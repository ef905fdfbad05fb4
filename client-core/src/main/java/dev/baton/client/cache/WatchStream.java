package dev.baton.client.cache;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.mirror.TreeMirrorDriver;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;

/**
 * A stream of all changes to a subtree. It works with any server that speaks the ZooKeeper protocol.
 *
 * <p>A subscriber first receives the current state as one {@code PRESENT} change per znode, followed by
 * {@code Resynced}. After that it receives every change, in transaction order. After a disconnection, the stream
 * rereads the subtree and reports the differences, with a {@code Gap} wherever it may have missed changes, followed by
 * {@code Resynced}.
 *
 * <p>A slow subscriber never delays the client. If its buffer overflows, the excess items are replaced by a {@code Gap}
 * for the whole subtree, and the subscriber should then reread the subtree. Subscribers run on the client's worker
 * threads or the given executor, and each is called serially. If a subscriber throws an exception or the executor
 * rejects it, the stream logs a warning and calls {@code onError}.
 */
public final class WatchStream implements Flow.Publisher<StreamItem>, AutoCloseable {
    /** The default number of items buffered for a slow subscriber. */
    private static final int DEFAULT_BUFFER_ITEMS = 4_096;

    private final BatonClient client;
    private final String root;
    private final int bufferItems;
    private final Executor executor;
    private final TreeMirrorDriver driver;

    private WatchStream(BatonClient client, String root, int bufferItems, Executor executor) {
        Arguments.atLeast("bufferItems", bufferItems, 1);
        Objects.requireNonNull(executor, "executor");
        this.client = client;
        this.root = root;
        this.bufferItems = bufferItems;
        this.executor = executor;
        driver = TreeMirrorDriver.ofSubtree(client, root, true);
    }

    /**
     * Creates a stream of the changes to a znode and all its descendants, with a buffer of 4,096 items. Sends no
     * request.
     */
    @CheckReturnValue
    public static WatchStream on(BatonClient client, String root) {
        return on(client, root, DEFAULT_BUFFER_ITEMS, RecipeContext.of(client)::runOffLoop);
    }

    /**
     * Creates a stream with the given buffer size and executor for subscribers.
     *
     * @param bufferItems the number of items buffered for a slow subscriber
     */
    @CheckReturnValue
    public static WatchStream on(BatonClient client, String root, int bufferItems, Executor executor) {
        return new WatchStream(client, root, bufferItems, executor);
    }

    /**
     * Starts loading the subtree in the background and follows its changes until {@link #close} is called. Returns
     * immediately. The stream also starts when it is first subscribed to or awaited. Calling this method again has no
     * effect.
     */
    public WatchStream start() {
        driver.start();
        return this;
    }

    /** Returns how up to date the stream is. */
    public Freshness freshness() {
        return driver.freshness();
    }

    /** Returns a future that completes when the stream has reported the initial state. */
    @CheckReturnValue
    public CompletableFuture<Void> ready() {
        return driver.ready();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super StreamItem> subscriber) {
        Objects.requireNonNull(subscriber, "subscriber");
        new StreamSubscription(subscriber, root, bufferItems, executor).listenTo(driver);
    }

    /** Returns a blocking iterator over the items. Close it after use. */
    @CheckReturnValue
    public StreamIterator iterator() {
        StreamIterator iterator = new StreamIterator(client);
        subscribe(iterator.new Subscriber());
        return iterator;
    }

    /**
     * Closes the stream and completes its subscribers after their buffered items. Changes that the client has not read
     * yet are not reported, not even as a {@code Gap}, although they may have been committed before this call.
     */
    @Override
    public void close() {
        driver.close();
    }

    @Override
    public String toString() {
        return "WatchStream[" + root + ", " + freshness().level() + "]";
    }
}
