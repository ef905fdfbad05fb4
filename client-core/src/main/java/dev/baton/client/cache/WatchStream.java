package dev.baton.client.cache;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.mirror.TreeMirrorDriver;
import dev.baton.client.stream.Freshness;
import dev.baton.client.stream.StreamItem;
import dev.baton.client.stream.StreamItem.Change;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Flow;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.SubmissionPublisher;

/**
 * A stream of all changes of a subtree, with any server of the protocol.
 *
 * <p>A subscriber first receives the current state: a change of type {@code PRESENT} for each znode, and then
 * {@code Resynced}. Then it receives each change, in the order of the transactions. After a disconnection, the stream
 * reads the subtree again and reports the differences. It marks places where it may have missed changes with a
 * {@code Gap}, and ends the comparison with {@code Resynced}.
 *
 * <p>A slow subscriber never delays the client. It loses the items that do not fit its buffer, and then receives a
 * {@code Gap} of the whole subtree before the next item. Subscribers run on the given executor, one call at a time for
 * each.
 */
public final class WatchStream implements Flow.Publisher<StreamItem>, AutoCloseable {
    /** The default number of items that the stream keeps for a slow subscriber. */
    public static final int DEFAULT_BUFFER_ITEMS = 4_096;

    private final BatonClient client;
    private final String root;
    private final int bufferItems;
    private final Executor executor;
    private final TreeMirrorDriver driver;

    private WatchStream(BatonClient client, String root, int bufferItems, Executor executor) {
        if (bufferItems < 1) {
            throw new IllegalArgumentException("bufferItems is " + bufferItems + "; allowed is 1 and more");
        }
        this.client = client;
        this.root = root;
        this.bufferItems = bufferItems;
        this.executor = executor;
        driver = TreeMirrorDriver.ofSubtree(client, root, true);
    }

    /** Returns a stream of the changes of a znode and all its descendants. Sends no request. */
    @CheckReturnValue
    public static WatchStream on(BatonClient client, String root) {
        return on(client, root, DEFAULT_BUFFER_ITEMS, ForkJoinPool.commonPool());
    }

    /**
     * Returns a stream with a buffer size and the executor that subscribers run on.
     *
     * @param bufferItems number of items that the stream keeps for a slow subscriber
     */
    @CheckReturnValue
    public static WatchStream on(BatonClient client, String root, int bufferItems, Executor executor) {
        return new WatchStream(client, root, bufferItems, executor);
    }

    /**
     * Reads the znodes in the background, and follows them until {@link #close}. Returns at once. The first subscriber
     * or wait starts the stream, too. A second call does nothing.
     */
    public WatchStream start() {
        driver.start();
        return this;
    }

    /** Returns how current the stream is. */
    public Freshness freshness() {
        return driver.freshness();
    }

    /** Returns a future that completes when the stream has reported the current state for the first time. */
    @CheckReturnValue
    public CompletableFuture<Void> ready() {
        return driver.ready();
    }

    @Override
    public void subscribe(Flow.Subscriber<? super StreamItem> subscriber) {
        driver.addListener(new SubscriberQueue(subscriber));
    }

    /** Returns an iterator that waits for the items. Close it after use. */
    @CheckReturnValue
    public StreamIterator iterator() {
        StreamIterator iterator = new StreamIterator(client);
        subscribe(iterator);
        return iterator;
    }

    /** Ends the stream and completes its subscribers. */
    @Override
    public void close() {
        driver.close();
    }

    @Override
    public String toString() {
        return "WatchStream[" + root + ", " + freshness().level() + "]";
    }

    /** One subscriber. All calls come from the callback thread. */
    private final class SubscriberQueue implements TreeMirrorDriver.Listener {
        private final Flow.Subscriber<? super StreamItem> subscriber;
        private SubmissionPublisher<StreamItem> publisher = new SubmissionPublisher<>(executor, 1);
        private boolean lossy;
        private long zxid;

        SubscriberQueue(Flow.Subscriber<? super StreamItem> subscriber) {
            this.subscriber = subscriber;
        }

        /**
         * Starts the subscription with the current state. The buffer has room for all of it, since it is in memory
         * anyway.
         */
        @Override
        public void begin(List<StreamItem> state) {
            publisher = new SubmissionPublisher<>(executor, bufferItems + state.size());
            publisher.subscribe(subscriber);
            state.forEach(this::item);
        }

        @Override
        public void item(StreamItem item) {
            long now = zxidOf(item);
            if (lossy) {
                lossy = publisher.offer(new StreamItem.Gap(root, zxid, now), null) < 0;
            }
            if (!lossy) {
                lossy = publisher.offer(item, null) < 0;
            }
            if (!lossy) {
                zxid = Math.max(zxid, now);
            }
        }

        /** Returns the highest zxid that the item includes. */
        private long zxidOf(StreamItem item) {
            return switch (item.kind()) {
                case CHANGE -> Math.max(zxid, ((Change) item).zxid());
                case GAP -> Math.max(zxid, ((StreamItem.Gap) item).toZxid());
                case RESYNCED -> Math.max(zxid, ((StreamItem.Resynced) item).toZxid());
            };
        }

        @Override
        public void ended() {
            publisher.close();
        }
    }
}
