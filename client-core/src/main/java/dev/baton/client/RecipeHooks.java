package dev.baton.client;

import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Gives the caches and recipes access to methods of the client that are not public. */
final class RecipeHooks extends ClientHooks<BatonClient> {
    @Override
    protected BatonClient eventLoopView(BatonClient client) {
        return client.view(Caller.LIBRARY);
    }

    @Override
    protected void callback(BatonClient client, Runnable callback) {
        client.runCallback(callback);
    }

    @Override
    protected void eventLoopTask(BatonClient client, Runnable task) {
        client.runOnEventLoop(task);
    }

    @Override
    protected void eventLoopTask(BatonClient client, Runnable task, Duration delay) {
        client.runOnEventLoop(task, delay);
    }

    @Override
    protected void renewal(BatonClient client) {
        client.renewLease();
    }

    @Override
    protected boolean callbackThread(BatonClient client) {
        return client.isCallbackThread();
    }

    @Override
    protected long leaseExpiry(BatonClient client) {
        return client.leaseExpiryNanos();
    }

    @Override
    protected ListenerRegistration listener(BatonClient client, ConnectionStateListener listener) {
        return client.addRecipeListener(listener);
    }

    @Override
    protected NodeKey key(BatonClient client, String path) {
        return new NodeKey(client.owner, client.requests.namespace() + path);
    }

    @Override
    protected <T> T result(BatonClient client, CompletableFuture<T> future) throws InterruptedException {
        if (!future.isDone()) {
            client.refuseOnCallbackThread();
        }
        return client.await(CallbackFuture.awaited(future));
    }
}
