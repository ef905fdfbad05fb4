package dev.baton.client;

import dev.baton.client.internal.BlockingPolicy;
import dev.baton.client.internal.access.ClientAccess;
import dev.baton.client.internal.access.CloseSequence;
import dev.baton.client.transport.SessionDriver;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Opens the package-private parts of a client view to {@code RecipeContext}. */
record ViewAccess(BatonClient view) implements ClientAccess<BatonClient, ClientOptions> {
    @Override
    public SessionDriver driver() {
        return view.driver;
    }

    @Override
    public ClientOptions options() {
        return view.options;
    }

    @Override
    public CloseSequence closing() {
        return view.closing;
    }

    @Override
    public BlockingPolicy blocking() {
        return view.blocking;
    }

    @Override
    public BatonClient owner() {
        return view.owner;
    }

    @Override
    public BatonClient libraryView() {
        return view.view(Caller.LIBRARY);
    }

    @Override
    public BatonClient until(BooleanSupplier abandoned, boolean receipts) {
        return view.until(abandoned, receipts);
    }

    @Override
    public Queue<Runnable> authListeners() {
        return view.authListeners;
    }

    @Override
    public Map<Class<?>, Object> sharedByRecipes() {
        return view.sharedByRecipes;
    }

    @Override
    public AtomicReference<Consumer<String>> lockCheck() {
        return view.lockCheck;
    }

    @Override
    public BatonClient withoutLockCheck() {
        return view.withoutLockCheck();
    }

    @Override
    public String serverPath(String path) {
        return view.requests.chroot().toServer(path);
    }

    @Override
    public long leaseExpiryNanos() {
        return view.leaseExpiryNanos();
    }

    @Override
    public CompletableFuture<Void> quorumSync(String path) {
        return view.quorumSyncAsync(path);
    }
}
