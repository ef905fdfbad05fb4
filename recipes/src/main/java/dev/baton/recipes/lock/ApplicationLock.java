package dev.baton.recipes.lock;

import dev.baton.client.internal.recipe.RecipeContext;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Adapts a lock that the application implements, such as a decorator or a mock. It is user code, so it is called on
 * worker threads and never on a client's event loop.
 */
final class ApplicationLock extends AbstractLock {
    private final FencedLock lock;
    private final RecipeContext context = RecipeContext.withoutClient();

    ApplicationLock(FencedLock lock) {
        this.lock = lock;
    }

    @Override
    public String path() {
        return lock.path();
    }

    @Override
    public CompletableFuture<LockHandle> acquireAsync(Duration timeout) {
        return lock.acquireAsync(timeout);
    }

    @Override
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return lock.tryAcquireAsync();
    }

    @Override
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout) {
        return lock.tryAcquireAsync(timeout);
    }

    @Override
    RecipeContext context() {
        return context;
    }

    @Override
    boolean isBuiltIn() {
        return false;
    }

    @Override
    String serverPath() {
        return path();
    }

    @Override
    Object identity() {
        return lock;
    }

    @Override
    Object queueKey() {
        return lock;
    }

    @Override
    Duration replyTimeout() {
        return Duration.ZERO;
    }

    @Override
    FencedLock forCaller(boolean keptByCaller) {
        return lock;
    }

    @Override
    CompletableFuture<TimeoutReport> describeHolder(Thread caller) {
        return CompletableFuture.completedFuture(TimeoutReport.notBusy("this process is still waiting for " + lock));
    }

    @Override
    public String toString() {
        return lock.toString();
    }
}
