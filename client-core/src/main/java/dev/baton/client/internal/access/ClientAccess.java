package dev.baton.client.internal.access;

import dev.baton.client.internal.BlockingPolicy;
import dev.baton.client.transport.SessionDriver;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * What one view of a client offers to {@code RecipeContext} beyond its public methods. The client's package depends on
 * this one, so its types are parameters here.
 *
 * @param <C> {@code BatonClient}
 * @param <O> {@code ClientOptions}
 */
public interface ClientAccess<C, O> {
    /** The superclass of the client. Its method is protected, so only this package can call it. */
    abstract class Source<C, O> {
        /** Null in a mock, for which no constructor runs. */
        private final Object constructed = this;

        protected abstract ClientAccess<C, O> access();
    }

    static <C, O> ClientAccess<C, O> to(Source<C, O> client) {
        return client.access();
    }

    static boolean isMock(Source<?, ?> client) {
        return client.constructed == null;
    }

    SessionDriver driver();

    O options();

    CloseSequence closing();

    BlockingPolicy blocking();

    /** Returns the client that owns the session. */
    C owner();

    /** Returns the view for recipes and caches, whose futures complete on the event loop. */
    C libraryView();

    /**
     * Returns a view that sends no more requests once {@code abandoned} is true.
     *
     * @param receipts whether its writes get receipts; if not, they get them only if those of this view do
     */
    C until(BooleanSupplier abandoned, boolean receipts);

    Queue<Runnable> authListeners();

    Map<Class<?>, Object> sharedByRecipes();

    AtomicReference<Consumer<String>> lockCheck();

    C withoutLockCheck();

    String serverPath(String path);

    long leaseExpiryNanos();

    CompletableFuture<Void> quorumSync(String path);
}
