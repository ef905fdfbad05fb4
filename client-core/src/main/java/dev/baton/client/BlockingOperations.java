package dev.baton.client;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.error.OverloadedException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.BlockingPolicy;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.access.ClientAccess;
import dev.baton.client.transport.SessionDriver;
import dev.baton.data.Acl;
import dev.baton.data.AddWatchMode;
import dev.baton.data.ClientInfo;
import dev.baton.data.Stat;
import dev.baton.data.WatcherType;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The blocking methods of {@link BatonClient}. Each one waits for the future of its {@code Async} counterpart and
 * throws the exception that the future fails with. It does not wait for the callback thread, so it may return before a
 * watcher has received the event for a change that the result reflects.
 *
 * <p>An interrupt aborts the call with a {@link RequestInterruptedException} and leaves the interrupt flag set. If the
 * flag was set before the call, nothing is sent; otherwise the server may still execute the request. A call that has
 * already succeeded returns its result and leaves the interrupt flag set.
 */
abstract sealed class BlockingOperations extends ClientAccess.Source<BatonClient, ClientOptions> permits BatonClient {
    final SessionDriver driver;

    /** Shared by all views of a client. */
    final BlockingPolicy blocking;

    BlockingOperations(SessionDriver driver, BlockingPolicy blocking) {
        this.driver = driver;
        this.blocking = blocking;
    }

    /**
     * Not part of the API.
     *
     * @hidden
     */
    @Override
    protected final ClientAccess<BatonClient, ClientOptions> access() {
        return new ViewAccess((BatonClient) this);
    }

    /**
     * Creates a persistent znode. Throws {@code NoNodeException} if the parent does not exist, and
     * {@code NodeExistsException} if the znode already exists.
     */
    public CreateResult create(String path, byte @Nullable [] data) {
        return write("create", path, client -> client.createAsync(path, data));
    }

    /** Creates a znode like {@link #create(String, byte[])}, with the given options. */
    public CreateResult create(String path, byte @Nullable [] data, CreateOptions options) {
        return write("create", path, client -> client.createAsync(path, data, options));
    }

    /**
     * Deletes a znode. Throws {@code NoNodeException} if it does not exist, and {@code NotEmptyException} if it has
     * children.
     */
    public void delete(String path) {
        write("delete", path, client -> client.deleteAsync(path));
    }

    /** Deletes a znode like {@link #delete(String)}, with the given options. */
    public void delete(String path, DeleteOptions options) {
        write("delete", path, client -> client.deleteAsync(path, options));
    }

    /** Returns the stat of a znode, or empty if the znode does not exist. */
    public Optional<Stat> exists(String path) {
        return read("exists", path, client -> client.existsAsync(path));
    }

    /**
     * Returns the stat of a znode like {@link #exists(String)}, and sets a one-time watch that reports the next change.
     * Unlike the other reads, this method sets the watch even if the znode does not exist.
     */
    public Optional<Stat> exists(String path, @Nullable Watcher watcher) {
        return read("exists", path, client -> client.existsAsync(path, watcher));
    }

    /** Reads the data and stat of a znode. Throws {@code NoNodeException} if it does not exist. */
    public NodeData getData(String path) {
        return read("getData", path, client -> client.getDataAsync(path));
    }

    /** Reads a znode like {@link #getData(String)}, and sets a one-time watch that reports the next change. */
    public NodeData getData(String path, @Nullable Watcher watcher) {
        return read("getData", path, client -> client.getDataAsync(path, watcher));
    }

    /**
     * Returns the names of a znode's children, in no particular order, and the znode's stat. Throws
     * {@code NoNodeException} if the znode does not exist.
     */
    public NodeChildren getChildren(String path) {
        return read("getChildren", path, client -> client.getChildrenAsync(path));
    }

    /** Lists the children like {@link #getChildren(String)}, and sets a one-time watch that reports the next change. */
    public NodeChildren getChildren(String path, @Nullable Watcher watcher) {
        return read("getChildren", path, client -> client.getChildrenAsync(path, watcher));
    }

    /**
     * Replaces the data of a znode and returns the new stat. Throws {@code NoNodeException} if the znode does not
     * exist.
     */
    public Stat setData(String path, byte @Nullable [] data) {
        return write("setData", path, client -> client.setDataAsync(path, data));
    }

    /** Replaces the data of a znode if its version matches, and throws {@code BadVersionException} otherwise. */
    public Stat setData(String path, byte @Nullable [] data, int version) {
        return write("setData", path, client -> client.setDataAsync(path, data, version));
    }

    /** Reads the ACL of a znode. Throws {@code NoNodeException} if it does not exist. */
    public NodeAcl getAcl(String path) {
        return read("getAcl", path, client -> client.getAclAsync(path));
    }

    /**
     * Replaces the ACL of a znode. Throws {@code NoNodeException} if the znode does not exist, and
     * {@code ServerErrorException} if the server does not accept the ACL.
     */
    public Stat setAcl(String path, List<Acl> acl) {
        return write("setAcl", path, client -> client.setAclAsync(path, acl));
    }

    /** Replaces the ACL of a znode if the ACL version matches, and throws {@code BadVersionException} otherwise. */
    public Stat setAcl(String path, List<Acl> acl, int version) {
        return write("setAcl", path, client -> client.setAclAsync(path, acl, version));
    }

    /**
     * Waits until the connected server has applied all transactions committed before this call, so that this client's
     * subsequent reads reflect them. On Apache ZooKeeper this guarantee does not hold for up to {@code syncLimit} ticks
     * after a leader change, because the deposed leader answers without consulting a quorum.
     */
    public void sync(String path) {
        read("sync", path, client -> client.syncAsync(path));
    }

    /**
     * Executes several reads in one request. Each read succeeds or fails independently, and the results are in the same
     * order as the reads.
     */
    public List<ReadResult> multiRead(ReadBatch reads) {
        return read("multiRead", null, client -> client.multiReadAsync(reads));
    }

    /**
     * Adds a persistent watch, which reports every subsequent event of a znode. The znode does not have to exist. The
     * client restores the watch after a reconnection, and it stays active until the registration is closed or the
     * session is lost.
     *
     * <p>If 65,536 callbacks are waiting for the callback thread, and at least 1,024 of them are events of this watch,
     * it drops further events. In their place, the watcher receives one
     * {@link dev.baton.data.WatchEventType#EVENTS_DROPPED} event, after which the watch continues.
     */
    public ListenerRegistration addWatch(String path, AddWatchMode mode, Watcher watcher) {
        return read("addWatch", path, client -> client.addWatchAsync(path, mode, watcher));
    }

    /**
     * Removes all of this client's watches of the given type from a path. Their watchers receive one of the
     * {@code REMOVED} event types. Throws {@code NoWatcherException} if there is no such watch.
     */
    public void removeWatches(String path, WatcherType type) {
        write("removeWatches", path, client -> client.removeWatchesAsync(path, type));
    }

    /**
     * Removes one watcher from a path. Removing the last watcher of a type also removes the watch on the server. Throws
     * {@code NoWatcherException} if the watcher is not registered.
     */
    public void removeWatcher(String path, WatcherType type, Watcher watcher) {
        write("removeWatcher", path, client -> client.removeWatcherAsync(path, type, watcher));
    }

    /** Returns whether the server has a watch of the given type on a path for this client. */
    public boolean checkWatches(String path, WatcherType type) {
        return read("checkWatches", path, client -> client.checkWatchesAsync(path, type));
    }

    /** Returns the paths of this session's ephemeral znodes that start with a prefix, in no particular order. */
    public List<String> getEphemerals(String prefix) {
        return read("getEphemerals", prefix, client -> client.getEphemeralsAsync(prefix));
    }

    /** Returns the number of a znode's descendants. Throws {@code NoNodeException} if the znode does not exist. */
    public int countDescendants(String path) {
        return read("countDescendants", path, client -> client.countDescendantsAsync(path));
    }

    /** Returns the identities that the server has authenticated on this connection. */
    public List<ClientInfo> whoAmI() {
        return read("whoAmI", null, client -> client.whoAmIAsync());
    }

    /** Sends credentials to the server now and again after every reconnection. */
    public void addAuth(AuthInfo auth) {
        write("addAuth", null, client -> client.addAuthAsync(auth));
    }

    /** Reads the ensemble configuration from the znode {@code /zookeeper/config}, regardless of the chroot. */
    public NodeData getConfig() {
        return read("getConfig", null, client -> client.getConfigAsync());
    }

    /** Reads the configuration like {@link #getConfig()}, and sets a one-time watch that reports the next change. */
    public NodeData getConfig(@Nullable Watcher watcher) {
        return read("getConfig", null, client -> client.getConfigAsync(watcher));
    }

    /** Changes the members of the ensemble and returns the new configuration. */
    public NodeData reconfig(Reconfiguration change) {
        return write("reconfig", null, client -> client.reconfigAsync(change));
    }

    /** Sends a read-only request and waits for its result. */
    <T> T read(String operation, @Nullable String path, Function<BatonClient, CompletableFuture<T>> request) {
        return send(operation, path, Applied.NO, request);
    }

    /** Sends a request that may change data and waits for its result. */
    <T> T write(String operation, @Nullable String path, Function<BatonClient, CompletableFuture<T>> request) {
        return send(operation, path, Applied.UNKNOWN, request);
    }

    private <T> T send(
            String operation,
            @Nullable String path,
            Applied ifInterrupted,
            Function<BatonClient, CompletableFuture<T>> request) {
        BatonClient client = (BatonClient) this;
        blocking.checkMayBlock();
        if (Thread.interrupted()) {
            throw Futures.interrupted(new ErrorContext(operation, path, client.lastZxid()), Applied.NO);
        }
        try {
            // This view's futures complete on the event loop, so a busy callback thread cannot hold up the result.
            return Futures.await(request.apply(client.view(Caller.WAITING_USER)));
        } catch (InterruptedException e) {
            throw Futures.interrupted(new ErrorContext(operation, path, client.lastZxid()), ifInterrupted);
        } catch (OverloadedException e) {
            // With OverloadPolicy.AWAIT, an interrupt aborts the wait for capacity before anything is sent.
            throw Thread.interrupted()
                    ? Futures.interrupted(new ErrorContext(operation, path, client.lastZxid()), Applied.NO)
                    : e;
        }
    }
}
