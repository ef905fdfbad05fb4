package dev.baton.client.internal;

import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ListenerRegistration;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Functions of a client that the caches and recipes use, and other programs do not.
 *
 * <p>The class of the client implements them and installs them when it is initialised. The type of the client is a
 * parameter, since this package must not depend on the package of the client: packages form no cycles.
 *
 * @param <C> the type of the client
 */
public abstract class ClientHooks<C> {
    private static volatile @Nullable ClientHooks<?> installed;

    /**
     * A znode as one session sees it.
     *
     * @param owner the client that owns the session
     * @param path the path below the root of that client
     */
    public record NodeKey(Object owner, String path) {}

    protected ClientHooks() {}

    /** Sets the implementation. Only the class of the client calls this method. */
    public static void install(ClientHooks<?> implementation) {
        installed = implementation;
    }

    /**
     * Returns the view of the client for caches and recipes. It is always the same object, and the view of a view is the
     * view itself. Its futures and watchers run on the event loop, in the order of the server. So callbacks of the user
     * cannot delay them.
     *
     * <p>The event loop does nothing else meanwhile, for this client and for others. So the code must be fast and never
     * block, and code of the user must never run there: pass it on with {@link #runCallback} or
     * {@link CallbackFuture}. Requests of the user do not count for the limit of requests in flight. At the limit, a
     * request fails at once, whatever the {@code OverloadPolicy}.
     */
    public static <C> C onEventLoop(C client) {
        return of(client).eventLoopView(client);
    }

    /** Runs a callback of the user on the callback thread, after all callbacks before it. Returns at once. */
    public static <C> void runCallback(C client, Runnable callback) {
        of(client).callback(client, callback);
    }

    /**
     * Runs a task on the event loop, after all tasks before it. The task must be fast and never block. It may not run
     * if the client is closed.
     */
    public static <C> void runOnEventLoop(C client, Runnable task) {
        of(client).eventLoopTask(client, task);
    }

    /** Does the same as {@link #runOnEventLoop(Object, Runnable)} after a time. */
    public static <C> void runOnEventLoop(C client, Runnable task, Duration delay) {
        of(client).eventLoopTask(client, task, delay);
    }

    /**
     * Extends the session lease with syncs, unless this is not necessary or another recipe does so. A recipe that needs
     * the lease calls this method in each sixth of the session timeout.
     */
    public static <C> void renewLease(C client) {
        of(client).renewal(client);
    }

    /** Returns whether this thread runs callbacks of the client, or is its event loop, so that it must not wait. */
    public static <C> boolean isCallbackThread(C client) {
        return of(client).callbackThread(client);
    }

    /**
     * Returns the end of the session lease, on the scale of {@link System#nanoTime()}: before it, the leader cannot
     * have expired the session. The result is in the past if there is no session.
     *
     * <p>The lease ends one negotiated timeout after the client opened or resumed the session. It moves when the server
     * answers two writes or syncs, one after the other. The new lease begins at the last request that is at least a
     * third of the timeout older than the first. It ends one timeout later.
     *
     * <p>A read, a ping or a new write alone proves nothing. A
     * follower can answer or forward them without renewing the session at the leader. So a recipe that relies on the
     * lease calls {@link #renewLease}. This is correct if half a tick of the servers is at most a third of the timeout.
     * The default limits of Baton and Apache ZooKeeper ensure that.
     */
    public static <C> long leaseExpiryNanos(C client) {
        return of(client).leaseExpiry(client);
    }

    /**
     * Adds a listener that receives each further change of the connection's state, but not the current state. It runs on
     * the event loop, before the listeners of the application.
     */
    public static <C> ListenerRegistration addListener(C client, ConnectionStateListener listener) {
        return of(client).listener(client, listener);
    }

    /** Returns a key for a znode. The keys are equal for all views of a client, whatever their roots and timeouts. */
    public static <C> NodeKey nodeKey(C client, String path) {
        return of(client).key(client, path);
    }

    /**
     * Waits for the future of a request, and throws the exception that it fails with.
     *
     * @throws IllegalStateException if this thread runs callbacks of the client, or is its event loop
     */
    public static <C, T> T await(C client, CompletableFuture<T> future) throws InterruptedException {
        return of(client).result(client, future);
    }

    protected abstract C eventLoopView(C client);

    protected abstract void callback(C client, Runnable callback);

    protected abstract void eventLoopTask(C client, Runnable task);

    protected abstract void eventLoopTask(C client, Runnable task, Duration delay);

    protected abstract void renewal(C client);

    protected abstract boolean callbackThread(C client);

    protected abstract long leaseExpiry(C client);

    protected abstract ListenerRegistration listener(C client, ConnectionStateListener listener);

    protected abstract NodeKey key(C client, String path);

    protected abstract <T> T result(C client, CompletableFuture<T> future) throws InterruptedException;

    @SuppressWarnings("unchecked") // there is one type of client
    private static <C> ClientHooks<C> of(C client) {
        ClientHooks<?> hooks = installed;
        if (hooks == null) {
            throw new IllegalStateException("not a client: " + client);
        }
        return (ClientHooks<C>) hooks;
    }
}
