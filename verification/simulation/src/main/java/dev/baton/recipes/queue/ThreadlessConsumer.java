package dev.baton.recipes.queue;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;

/** Lets the simulator play the threads of a {@link WorkQueueConsumer}, with the real {@link ItemFeed}. */
@NullMarked
public final class ThreadlessConsumer<T> {
    private final RecipeContext context;
    private final ItemFeed<T> feed;

    /** Creates a consumer that expects the given number of {@linkplain #newHandler handlers}. */
    public ThreadlessConsumer(BatonClient client, WorkQueue<T> queue, int handlers) {
        this.context = RecipeContext.of(client);
        this.feed = queue.dispatcher.newFeed(handlers);
    }

    /** Returns a function that asks for one handler's next item. Its futures complete on the event loop. */
    public Supplier<CompletableFuture<Optional<WorkItem<T>>>> newHandler() {
        return feed.new Handler()::next;
    }

    /** Acknowledges an item as a consumer does when its handler returns. */
    public static CompletableFuture<Void> acknowledge(WorkItem<?> item) {
        return item.ackAndGoOn();
    }

    /** Starts no more items. */
    public void close() {
        context.execute(feed::close);
    }

    /** Waits for the remaining claims, after the last handler has returned. */
    public CompletableFuture<Void> drained() {
        return context.callNow(() -> feed.drained().copy());
    }
}
