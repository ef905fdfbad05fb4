package dev.baton.client;

import dev.baton.client.error.BatonException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.Watcher;
import dev.baton.client.transport.SessionDriver;
import dev.baton.data.Acl;
import dev.baton.data.AddWatchMode;
import dev.baton.data.ClientInfo;
import dev.baton.data.Stat;
import dev.baton.data.WatcherType;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * The methods of {@link BatonClient} that wait for a reply. Each waits for the future of the method of the same name
 * with the ending {@code Async}, and throws the exception that it fails with.
 *
 * <p>A call on the client's callback thread throws an {@link IllegalStateException}. An interrupt ends the call with an
 * {@link InterruptedException}; the request continues, and the server may execute it.
 */
abstract sealed class BlockingOperations extends LibraryOperations permits BatonClient {
    /** After a shorter wait, the callback thread can simply be busy: the call itself has used up its time. */
    private static final long BLOCKED_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(500);

    BlockingOperations(SessionDriver driver) {
        super(driver);
    }

    /**
     * Creates a persistent znode. Throws {@code NoNodeException} if the parent does not exist, and
     * {@code NodeExistsException} if the znode exists.
     */
    public CreateResult create(String path, byte @Nullable [] data) throws InterruptedException {
        return await(client().createAsync(path, data));
    }

    /** Does the same as {@link #create(String, byte[])}, with options. */
    public CreateResult create(String path, byte @Nullable [] data, CreateOptions options) throws InterruptedException {
        return await(client().createAsync(path, data, options));
    }

    /**
     * Deletes a znode. Throws {@code NoNodeException} if it does not exist, and {@code NotEmptyException} if it has
     * children.
     */
    public void delete(String path) throws InterruptedException {
        await(client().deleteAsync(path));
    }

    /** Does the same as {@link #delete(String)}, with options. */
    public void delete(String path, DeleteOptions options) throws InterruptedException {
        await(client().deleteAsync(path, options));
    }

    /** Returns the stat of a znode, or empty if the znode does not exist. */
    public Optional<Stat> exists(String path) throws InterruptedException {
        return await(client().existsAsync(path));
    }

    /**
     * Does the same as {@link #exists(String)}, and sets a watcher that receives the next change, once. Unlike the
     * other reads, this one also sets the watch if the znode does not exist.
     */
    public Optional<Stat> exists(String path, @Nullable Watcher watcher) throws InterruptedException {
        return await(client().existsAsync(path, watcher));
    }

    /** Reads the data and the stat of a znode. Throws {@code NoNodeException} if it does not exist. */
    public NodeData getData(String path) throws InterruptedException {
        return await(client().getDataAsync(path));
    }

    /** Does the same as {@link #getData(String)}, and sets a watcher that receives the next change, once. */
    public NodeData getData(String path, @Nullable Watcher watcher) throws InterruptedException {
        return await(client().getDataAsync(path, watcher));
    }

    /**
     * Returns the names of a znode's children, in no particular order, and the znode's stat. Throws
     * {@code NoNodeException} if the znode does not exist.
     */
    public NodeChildren getChildren(String path) throws InterruptedException {
        return await(client().getChildrenAsync(path));
    }

    /** Does the same as {@link #getChildren(String)}, and sets a watcher that receives the next change, once. */
    public NodeChildren getChildren(String path, @Nullable Watcher watcher) throws InterruptedException {
        return await(client().getChildrenAsync(path, watcher));
    }

    /**
     * Replaces the data of a znode and returns the new stat. Throws {@code NoNodeException} if the znode does not
     * exist.
     */
    public Stat setData(String path, byte @Nullable [] data) throws InterruptedException {
        return await(client().setDataAsync(path, data));
    }

    /** Replaces the data only if they have this version. Otherwise it throws {@code BadVersionException}. */
    public Stat setData(String path, byte @Nullable [] data, int version) throws InterruptedException {
        return await(client().setDataAsync(path, data, version));
    }

    /** Reads the ACL of a znode. Throws {@code NoNodeException} if it does not exist. */
    public NodeAcl getAcl(String path) throws InterruptedException {
        return await(client().getAclAsync(path));
    }

    /**
     * Replaces the ACL of a znode. Throws {@code NoNodeException} if the znode does not exist, and
     * {@code InvalidAclException} if the server does not accept the ACL.
     */
    public Stat setAcl(String path, List<Acl> acl) throws InterruptedException {
        return await(client().setAclAsync(path, acl));
    }

    /** Replaces the ACL only if it has this version. Otherwise it throws {@code BadVersionException}. */
    public Stat setAcl(String path, List<Acl> acl, int version) throws InterruptedException {
        return await(client().setAclAsync(path, acl, version));
    }

    /**
     * Waits until the connected server has applied all transactions that were committed before this call. Later reads
     * of this client are then at least as new.
     */
    public void sync(String path) throws InterruptedException {
        await(client().syncAsync(path));
    }

    /**
     * Executes several reads in one request. Each read succeeds or fails on its own; the results are in the order of
     * the reads.
     */
    public List<ReadResult> multiRead(ReadBatch reads) throws InterruptedException {
        return await(client().multiReadAsync(reads));
    }

    /**
     * Registers a watcher that receives each further event of a znode, which need not exist. The client renews the
     * watch after a reconnection. The watch ends when the registration is closed or the session is lost.
     */
    public ListenerRegistration addWatch(String path, AddWatchMode mode, Watcher watcher) throws InterruptedException {
        return await(client().addWatchAsync(path, mode, watcher));
    }

    /**
     * Removes all watches of this type that this client has on a path. Their watchers receive an event of a
     * {@code REMOVED} type. Throws {@code NoWatcherException} if there is none.
     */
    public void removeWatches(String path, WatcherType type) throws InterruptedException {
        await(client().removeWatchesAsync(path, type));
    }

    /**
     * Removes one watcher from a path. With the last watcher of a type, the server removes the watch. Throws
     * {@code NoWatcherException} if the watcher is not registered.
     */
    public void removeWatcher(String path, WatcherType type, Watcher watcher) throws InterruptedException {
        await(client().removeWatcherAsync(path, type, watcher));
    }

    /** Returns whether the server has a watch of this type on a path for this client. */
    public boolean checkWatches(String path, WatcherType type) throws InterruptedException {
        return await(client().checkWatchesAsync(path, type));
    }

    /** Returns the paths of this session's ephemeral znodes that start with a prefix, in no particular order. */
    public List<String> getEphemerals(String prefix) throws InterruptedException {
        return await(client().getEphemeralsAsync(prefix));
    }

    /** Returns the number of a znode's descendants. Throws {@code NoNodeException} if the znode does not exist. */
    public int countDescendants(String path) throws InterruptedException {
        return await(client().countDescendantsAsync(path));
    }

    /** Returns the identities that the server has authenticated on this connection. */
    public List<ClientInfo> whoAmI() throws InterruptedException {
        return await(client().whoAmIAsync());
    }

    /** Sends credentials to the server now, and after each reconnection. */
    public void addAuth(AuthInfo auth) throws InterruptedException {
        await(client().addAuthAsync(auth));
    }

    /** Reads the configuration of the ensemble: the znode {@code /zookeeper/config}, whatever the chroot. */
    public NodeData getConfig() throws InterruptedException {
        return await(client().getConfigAsync());
    }

    /** Does the same as {@link #getConfig()}, and sets a watcher that receives the next change, once. */
    public NodeData getConfig(@Nullable Watcher watcher) throws InterruptedException {
        return await(client().getConfigAsync(watcher));
    }

    /** Changes the members of the ensemble and returns the new configuration. */
    public NodeData reconfig(Reconfiguration change) throws InterruptedException {
        return await(client().reconfigAsync(change));
    }

    /** Returns a view whose futures need no callback thread. The check comes before anything is sent. */
    private BatonClient client() {
        BatonClient client = (BatonClient) this;
        client.refuseOnCallbackThread();
        return client.view(Caller.WAITING_USER);
    }

    /**
     * Waits for a future that completes on the event loop, then until the watchers have received the events that the
     * result reflects. It does not wait for a watcher that blocks for longer than the timeout of the call, or that has
     * delayed another call for so long.
     */
    <T> T await(CompletableFuture<T> future) throws InterruptedException {
        return await(future, ((BatonClient) this).operationTimeout());
    }

    /** Does the same with another limit for the wait for watchers. */
    <T> T await(CompletableFuture<T> future, Duration timeout) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + timeout.toNanos();
        T result;
        try {
            result = future.get();
        } catch (ExecutionException e) {
            awaitEvents(deadlineNanos);
            throw thrown(e.getCause());
        }
        awaitEvents(deadlineNanos);
        return result;
    }

    private void awaitEvents(long deadlineNanos) throws InterruptedException {
        CompletableFuture<@Nullable Void> delivered = driver.eventsDelivered();
        if (delivered.isDone()) {
            return;
        }
        long waitNanos = Math.max(0, deadlineNanos - System.nanoTime());
        try {
            delivered.get(waitNanos, TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            if (waitNanos >= BLOCKED_NANOS_MIN) {
                delivered.cancel(false); // later calls will not wait for this callback
            }
            delivered.complete(null);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }

    private static RuntimeException thrown(@Nullable Throwable cause) {
        if (cause instanceof BatonException failure) {
            failure.fillInStackTrace();
            return failure;
        }
        return cause instanceof IllegalArgumentException wrong
                ? wrong
                : new IllegalStateException("the client failed in an unforeseen way", cause);
    }
}
