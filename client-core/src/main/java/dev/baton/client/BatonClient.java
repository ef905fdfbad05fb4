package dev.baton.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.session.WatchUpdate;
import dev.baton.client.transport.SessionDriver;
import dev.baton.data.Acl;
import dev.baton.data.AddWatchMode;
import dev.baton.data.ClientInfo;
import dev.baton.data.Stat;
import dev.baton.data.WatcherType;
import dev.baton.wire.op.Auth;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetAcl;
import dev.baton.wire.op.GetAllChildrenNumber;
import dev.baton.wire.op.GetChildren2;
import dev.baton.wire.op.GetEphemerals;
import dev.baton.wire.op.RemoveWatches;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.op.WhoAmI;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A client of an ensemble. It keeps one session and reconnects by itself. See the package for its guarantees.
 *
 * <p>A method whose name ends in {@code Async} returns a future. The method without this ending waits for the result.
 * Futures complete on the callback thread. Code after them delays only other callbacks, but a method that waits throws
 * an {@link IllegalStateException} there.
 *
 * <p>The client is thread-safe and shares its threads with all clients of the process. Create one client for each
 * process.
 */
@CheckReturnValue
@SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
public final class BatonClient extends BlockingOperations implements AutoCloseable {
    private static final Logger LOG = SafeLogger.of(BatonClient.class);
    private static final long CLOSE_MARGIN_MILLIS = 1_000;
    private static final String CONFIG_PATH = "/zookeeper/config";
    private static final @Nullable Void NOTHING = null;

    static {
        ClientHooks.install(new RecipeHooks());
    }

    private final ClientOptions options;
    final RequestSender requests;
    /** The client that owns the session: this one, unless it is a namespace or another view. */
    final BatonClient owner;

    private final LeaseRenewal leaseRenewal;

    /** This client and its views for other callers. */
    private final Map<Caller, BatonClient> views;

    private BatonClient(ClientOptions options, SessionDriver driver, @Nullable BatonClient owner, String namespace) {
        super(driver);
        this.options = options;
        this.owner = owner == null ? this : owner;
        requests = new RequestSender(driver, options, namespace);
        leaseRenewal = owner == null ? new LeaseRenewal(this) : owner.leaseRenewal;
        views = new EnumMap<>(Caller.class);
        views.put(Caller.USER, this);
        views.put(Caller.WAITING_USER, new BatonClient(this, Caller.WAITING_USER));
        views.put(Caller.LIBRARY, new BatonClient(this, Caller.LIBRARY));
    }

    private BatonClient(BatonClient other, Caller caller) {
        super(other.driver);
        options = other.options;
        owner = other.owner;
        requests = new RequestSender(other.requests, caller);
        views = other.views;
        leaseRenewal = other.leaseRenewal;
    }

    /**
     * Creates a client with default options. Returns at once; the client connects in the background.
     *
     * @param hosts as in {@link ClientOptions#of(String)}, for example {@code "zk1:2181,zk2:2181,zk3:2181"}
     */
    public static BatonClient connect(String hosts) {
        return connect(ClientOptions.of(hosts));
    }

    /**
     * Creates a client. Returns at once; the client connects in the background. Requests wait for the connection, at
     * most until their timeout.
     */
    public static BatonClient connect(ClientOptions options) {
        return new BatonClient(options, SessionDriver.start(DriverConfigFactory.of(options)), null, "");
    }

    /**
     * Creates a client that continues the session of another process, with its ephemeral znodes but without its watches
     * and credentials. If the session has expired, the listeners receive the state {@code LOST}, and the client opens a
     * new session.
     */
    public static BatonClient resume(ClientOptions options, DetachedSession session) {
        return new BatonClient(options, SessionDriver.start(DriverConfigFactory.of(options), session.take()), null, "");
    }

    /**
     * Returns a view of this client with another root: all paths of requests, results, events and errors are relative
     * to it. The first creation of a znode creates the root as a container if it does not exist. Closing the view has
     * no effect.
     *
     * @param path the new root, relative to the root of this client
     */
    public BatonClient namespace(String path) {
        String below = OptionChecks.path(path).equals(ZnodePath.ROOT) ? "" : path;
        return new BatonClient(options, driver, owner, requests.namespace() + below).view(requests.caller());
    }

    /** Returns an empty transaction: several operations that the ensemble executes together or not at all. */
    public Transaction transaction() {
        return new Transaction(this, List.of());
    }

    /** Creates a znode, as {@link #create(String, byte[])} does, without waiting. */
    public CompletableFuture<CreateResult> createAsync(String path, byte @Nullable [] data) {
        return createAsync(path, data, CreateOptions.DEFAULT);
    }

    /** Creates a znode, with options. */
    public CompletableFuture<CreateResult> createAsync(String path, byte @Nullable [] data, CreateOptions options) {
        if (options.hasOverwrite()) {
            options.checkConsistent();
            return inSteps(view -> new CreateOrSetData(view, path, data, options.withoutOverwrite()).run());
        }
        return requests.createsInSteps(options)
                ? inSteps(view -> view.requests.create(path, data, options))
                : requests.create(path, data, options);
    }

    /** Deletes a znode, as {@link #delete(String)} does, without waiting. */
    public CompletableFuture<Void> deleteAsync(String path) {
        return deleteAsync(path, DeleteOptions.DEFAULT);
    }

    /** Deletes a znode, with options. */
    public CompletableFuture<Void> deleteAsync(String path, DeleteOptions options) {
        if (options.hasChildren()) {
            return inSteps(view -> new RecursiveDelete(view, path, options.timeout()).run());
        }
        return requests.call(
                path, options.timeout(), at -> new Delete.Request(at, options.version()), (body, zxid) -> NOTHING);
    }

    /** Returns the stat of a znode, as {@link #exists(String)} does, without waiting. */
    public CompletableFuture<Optional<Stat>> existsAsync(String path) {
        return existsAsync(path, ReadOptions.DEFAULT);
    }

    /** Returns the stat of a znode, with options. */
    public CompletableFuture<Optional<Stat>> existsAsync(String path, ReadOptions options) {
        WatchUpdate watch = requests.watch(WatchUpdate.Kind.EXISTS, options.watcher());
        return requests.call(
                path,
                options.timeout(),
                at -> new Exists.Request(at, watch != null),
                watch,
                (body, zxid) -> ResponseMapper.exists(body));
    }

    /** Reads the data and the stat of a znode, as {@link #getData(String)} does, without waiting. */
    public CompletableFuture<NodeData> getDataAsync(String path) {
        return getDataAsync(path, ReadOptions.DEFAULT);
    }

    /** Reads the data and the stat of a znode, with options. */
    public CompletableFuture<NodeData> getDataAsync(String path, ReadOptions options) {
        return requests.readData(requests.chroot().toServer(OptionChecks.path(path)), path, options);
    }

    /** Returns the names of a znode's children, as {@link #getChildren(String)} does, without waiting. */
    public CompletableFuture<NodeChildren> getChildrenAsync(String path) {
        return getChildrenAsync(path, ReadOptions.DEFAULT);
    }

    /** Returns the names of a znode's children, with options. */
    public CompletableFuture<NodeChildren> getChildrenAsync(String path, ReadOptions options) {
        WatchUpdate watch = requests.watch(WatchUpdate.Kind.CHILDREN, options.watcher());
        return requests.call(
                path,
                options.timeout(),
                at -> new GetChildren2.Request(at, watch != null),
                watch,
                (body, zxid) -> ResponseMapper.children(body));
    }

    /** Replaces the data of a znode, as {@link #setData(String, byte[])} does, without waiting. */
    public CompletableFuture<Stat> setDataAsync(String path, byte @Nullable [] data) {
        return setDataAsync(path, data, WriteOptions.DEFAULT);
    }

    /** Replaces the data of a znode, with options. */
    public CompletableFuture<Stat> setDataAsync(String path, byte @Nullable [] data, WriteOptions options) {
        return requests.call(
                path,
                options.timeout(),
                at -> new SetData.Request(at, data, options.version()),
                (body, zxid) -> ResponseMapper.setData(body));
    }

    /** Reads the ACL of a znode, as {@link #getAcl(String)} does, without waiting. */
    public CompletableFuture<NodeAcl> getAclAsync(String path) {
        return getAclAsync(path, options.operationTimeout());
    }

    /** Reads the ACL of a znode, with a timeout for this request. */
    public CompletableFuture<NodeAcl> getAclAsync(String path, Duration timeout) {
        return requests.call(path, timeout, at -> new GetAcl.Request(at), (body, zxid) -> ResponseMapper.acl(body));
    }

    /** Replaces the ACL of a znode, as {@link #setAcl(String, List)} does, without waiting. */
    public CompletableFuture<Stat> setAclAsync(String path, List<Acl> acl) {
        return setAclAsync(path, acl, WriteOptions.DEFAULT);
    }

    /** Replaces the ACL of a znode, with options. */
    public CompletableFuture<Stat> setAclAsync(String path, List<Acl> acl, WriteOptions options) {
        return requests.call(
                path,
                options.timeout(),
                at -> new SetAcl.Request(at, OptionChecks.acl(acl), options.version()),
                (body, zxid) -> ResponseMapper.setAcl(body));
    }

    /**
     * Waits until the connected server has applied all committed transactions, as {@link #sync(String)} does, without
     * waiting.
     */
    public CompletableFuture<Void> syncAsync(String path) {
        return syncAsync(path, options.operationTimeout());
    }

    /** Waits until the connected server has applied all committed transactions, with a timeout for this request. */
    public CompletableFuture<Void> syncAsync(String path, Duration timeout) {
        return requests.call(path, timeout, at -> new Sync.Request(at), (body, zxid) -> NOTHING);
    }

    /** Executes several reads in one request, as {@link #multiRead(ReadBatch)} does, without waiting. */
    public CompletableFuture<List<ReadResult>> multiReadAsync(ReadBatch reads) {
        return multiReadAsync(reads, options.operationTimeout());
    }

    /** Executes several reads in one request, with a timeout for this request. */
    public CompletableFuture<List<ReadResult>> multiReadAsync(ReadBatch reads, Duration timeout) {
        return requests.call(
                RequestMapper.multiRead(reads, requests.chroot()),
                timeout,
                (body, zxid) -> ResponseMapper.multiRead(body, zxid, reads));
    }

    /**
     * Registers a watcher that receives each further event of a znode, as
     * {@link #addWatch(String, AddWatchMode, Watcher)} does, without waiting.
     */
    public CompletableFuture<ListenerRegistration> addWatchAsync(String path, AddWatchMode mode, Watcher watcher) {
        return addWatchAsync(path, mode, watcher, options.operationTimeout());
    }

    /** Registers a watcher that receives each further event of a znode, with a timeout for this request. */
    public CompletableFuture<ListenerRegistration> addWatchAsync(
            String path, AddWatchMode mode, Watcher watcher, Duration timeout) {
        return PersistentWatch.addAsync(this, path, mode, watcher, timeout);
    }

    /**
     * Removes all watches of this type that this client has on a path, as {@link #removeWatches(String, WatcherType)}
     * does, without waiting.
     */
    public CompletableFuture<Void> removeWatchesAsync(String path, WatcherType type) {
        return removeWatchesAsync(path, type, options.operationTimeout());
    }

    /** Removes all watches of this type that this client has on a path, with a timeout for this request. */
    public CompletableFuture<Void> removeWatchesAsync(String path, WatcherType type, Duration timeout) {
        return requests.call(
                path,
                timeout,
                at -> new RemoveWatches.Request(at, type.code()),
                WatchUpdate.removeAll(type),
                (body, zxid) -> NOTHING);
    }

    /**
     * Removes one watcher from a path, as {@link #removeWatcher(String, WatcherType, Watcher)} does, without waiting.
     */
    public CompletableFuture<Void> removeWatcherAsync(String path, WatcherType type, Watcher watcher) {
        return removeWatcherAsync(path, type, watcher, options.operationTimeout());
    }

    /** Removes one watcher from a path, with a timeout for this request. */
    public CompletableFuture<Void> removeWatcherAsync(
            String path, WatcherType type, Watcher watcher, Duration timeout) {
        return requests.call(
                path,
                timeout,
                at -> new RemoveWatches.Request(at, type.code()),
                WatchUpdate.removeOne(type, requests.scoped(watcher)),
                (body, zxid) -> NOTHING);
    }

    /**
     * Returns whether the server has a watch of this type on a path, as {@link #checkWatches(String, WatcherType)}
     * does, without waiting.
     */
    public CompletableFuture<Boolean> checkWatchesAsync(String path, WatcherType type) {
        return checkWatchesAsync(path, type, options.operationTimeout());
    }

    /** Returns whether the server has a watch of this type on a path, with a timeout for this request. */
    public CompletableFuture<Boolean> checkWatchesAsync(String path, WatcherType type, Duration timeout) {
        return requests.checkWatches(path, type, timeout);
    }

    /**
     * Returns the paths of this session's ephemeral znodes, as {@link #getEphemerals(String)} does, without waiting.
     */
    public CompletableFuture<List<String>> getEphemeralsAsync(String prefix) {
        return getEphemeralsAsync(prefix, options.operationTimeout());
    }

    /** Returns the paths of this session's ephemeral znodes, with a timeout for this request. */
    public CompletableFuture<List<String>> getEphemeralsAsync(String prefix, Duration timeout) {
        return requests.call(
                prefix,
                timeout,
                at -> new GetEphemerals.Request(at),
                (body, zxid) -> ResponseMapper.ephemerals(body, requests.chroot()));
    }

    /** Returns the number of a znode's descendants, as {@link #countDescendants(String)} does, without waiting. */
    public CompletableFuture<Integer> countDescendantsAsync(String path) {
        return countDescendantsAsync(path, options.operationTimeout());
    }

    /** Returns the number of a znode's descendants, with a timeout for this request. */
    public CompletableFuture<Integer> countDescendantsAsync(String path, Duration timeout) {
        return requests.call(
                path,
                timeout,
                at -> new GetAllChildrenNumber.Request(at),
                (body, zxid) -> ResponseMapper.cast(GetAllChildrenNumber.Response.class, body)
                        .totalNumber());
    }

    /**
     * Returns the identities that the server has authenticated on this connection, as {@link #whoAmI()} does, without
     * waiting.
     */
    public CompletableFuture<List<ClientInfo>> whoAmIAsync() {
        return whoAmIAsync(options.operationTimeout());
    }

    /** Returns the identities that the server has authenticated on this connection, with a timeout for this request. */
    public CompletableFuture<List<ClientInfo>> whoAmIAsync(Duration timeout) {
        return requests.call(
                new WhoAmI.Request(),
                timeout,
                (body, zxid) -> ResponseMapper.cast(WhoAmI.Response.class, body).clientInfo());
    }

    /**
     * Sends credentials to the server now, and after each reconnection, as {@link #addAuth(AuthInfo)} does, without
     * waiting.
     */
    public CompletableFuture<Void> addAuthAsync(AuthInfo auth) {
        return addAuthAsync(auth, options.operationTimeout());
    }

    /** Sends credentials to the server now, and after each reconnection, with a timeout for this request. */
    public CompletableFuture<Void> addAuthAsync(AuthInfo auth, Duration timeout) {
        return requests.call(new Auth.Request(0, auth.scheme(), auth.credentials()), timeout, (body, zxid) -> NOTHING);
    }

    /** Reads the configuration of the ensemble, as {@link #getConfig()} does, without waiting. */
    public CompletableFuture<NodeData> getConfigAsync() {
        return getConfigAsync(ReadOptions.DEFAULT);
    }

    /** Reads the configuration of the ensemble, with options. */
    public CompletableFuture<NodeData> getConfigAsync(ReadOptions options) {
        return requests.readData(CONFIG_PATH, CONFIG_PATH, options);
    }

    /** Changes the members of the ensemble, as {@link #reconfig(Reconfiguration)} does, without waiting. */
    public CompletableFuture<NodeData> reconfigAsync(Reconfiguration change) {
        return reconfigAsync(change, options.operationTimeout());
    }

    /** Changes the members of the ensemble, with a timeout for this request. */
    public CompletableFuture<NodeData> reconfigAsync(Reconfiguration change, Duration timeout) {
        return requests.call(RequestMapper.reconfig(change), timeout, (body, zxid) -> ResponseMapper.data(body));
    }

    /** Starts an operation of several requests. Only its result needs the callback thread. */
    private <T> CompletableFuture<T> inSteps(Function<BatonClient, CompletableFuture<T>> operation) {
        return requests.caller() == Caller.USER
                ? forUser(operation.apply(view(Caller.WAITING_USER)))
                : operation.apply(this);
    }

    /** Returns a future that completes as another one does, but on the callback thread. */
    private <T> CompletableFuture<T> forUser(CompletableFuture<T> result) {
        return CallbackFuture.of(result, driver::runCallback, unused -> {});
    }

    /** Returns the current state of the connection. Listeners may not have received it yet. */
    public ConnectionState state() {
        return driver.state();
    }

    /** Returns the id of the session, or 0 if there is none. */
    public long sessionId() {
        return driver.sessionId();
    }

    /** Returns the session timeout that the server granted, or the requested one if there is no session. */
    public Duration sessionTimeout() {
        return Duration.ofNanos(driver.timeoutNanos());
    }

    /**
     * Returns the timeout of operations that are called without one, see {@link ClientOptions#withOperationTimeout}.
     */
    public Duration operationTimeout() {
        return options.operationTimeout();
    }

    /** Returns the highest zxid that this client has seen in its session, or 0. */
    public long lastZxid() {
        return driver.lastZxid();
    }

    /**
     * Returns the rest of the session lease: the time for which the leader cannot have expired the session, by this
     * client's clock. The result is zero if there is no session, or if the leader may have expired it.
     *
     * <p>Only an answered write or sync extends the lease. A client that only reads must send a
     * {@link #sync(String)} now and then to extend it.
     */
    public Duration remainingLease() {
        return Duration.ofNanos(Math.max(0, driver.leaseExpiryNanos() - System.nanoTime()));
    }

    /**
     * Adds a listener that receives the current state first, and then each change, in order. It runs on the callback
     * thread.
     */
    @CanIgnoreReturnValue
    public ListenerRegistration addListener(ConnectionStateListener listener) {
        return driver.addListener(listener);
    }

    /**
     * Replaces the list of servers. The client keeps its connection if the list contains its server, except when
     * clients must spread over added servers. Otherwise it moves to another server within two seconds, at a moment
     * without requests in flight, and keeps its session.
     *
     * @param connectString as in {@link ClientOptions#of(String)}; a chroot in it must be the chroot of this client
     */
    public void updateServers(String connectString) {
        ConnectString parsed = ConnectString.parse(connectString);
        if (!parsed.chroot().isEmpty() && !parsed.chroot().equals(options.chroot())) {
            throw new IllegalArgumentException("the chroot of a client cannot change: it is '" + options.chroot()
                    + "', not '" + parsed.chroot() + "'");
        }
        driver.updateHosts(DriverConfigFactory.hosts(parsed.servers(), options.shuffledServers()));
    }

    /**
     * Waits until the client is connected, that is, has a session on a server. Returns at once if it is.
     *
     * @throws dev.baton.client.error.NotConnectedException if the client is not connected when the time is over. It
     *     comes at once if the client is closed or the server refused its credentials
     */
    public void awaitConnected(Duration timeout) throws InterruptedException {
        refuseOnCallbackThread();
        ConnectionWaiter.await(this, timeout);
    }

    /** Returns the last events of this client, for logs and support. This also works after closing. */
    public ConnectionDiagnostics diagnostics() {
        return ConnectionDiagnostics.of(this, options.sessionTimeout(), driver.timeline());
    }

    /**
     * Ends the session and closes the client. The server deletes the session's ephemeral znodes. Watchers
     * do not see this deletion.
     *
     * <p>Requests that were sent before still receive their replies. Other requests fail with
     * {@code ClientClosedException}. If the connection is broken, the client looks for a server until the close timeout
     * is over. If it finds none, the session expires on the servers after its timeout, and the ephemeral znodes stay
     * until then.
     *
     * <p>The future never fails. It completes after the futures of all requests, shortly after the close timeout at the
     * latest if no callback blocks. On a namespace, this method does nothing.
     */
    public CompletableFuture<Void> closeAsync() {
        if (owner != this) {
            return CompletableFuture.completedFuture(NOTHING);
        }
        return driver.closeAsync().thenRunAsync(() -> {}, driver::runCallback);
    }

    /**
     * Closes the client without ending the session. Its ephemeral znodes stay for the rest of the session timeout.
     * Another process can continue the session with {@link #resume}.
     *
     * <p>Requests that were sent before still receive their replies. Other requests fail with
     * {@code ClientClosedException}. The future fails with the same exception if the client was closed before or has no
     * session. On a namespace, this method throws an {@link IllegalStateException}.
     *
     * <p>The client does not release the locks and leaderships of its recipes. An ephemeral znode that waits for a
     * lock, an election or a semaphore blocks all participants behind it while the session lives. So first cancel
     * acquisitions, close elections, release permits, and then call {@link #sync(String)}. Another process can take
     * over only a mutex that this client holds.
     */
    public CompletableFuture<DetachedSession> detachSessionAsync() {
        if (owner != this) {
            throw new IllegalStateException("the session of a namespace belongs to the client it is of");
        }
        CompletableFuture<DetachedSession> result = new CompletableFuture<>();
        driver.handOverAsync().whenComplete((ticket, error) -> {
            if (ticket == null) {
                result.completeExceptionally(
                        new ClientClosedException(new ErrorContext("detachSession", null, lastZxid()), Applied.NO));
            } else {
                result.complete(new DetachedSession(ticket));
            }
        });
        return forUser(result);
    }

    /**
     * Does the same as {@link #detachSessionAsync()}, and waits until the client has ended, shortly after the close
     * timeout at the latest.
     */
    public DetachedSession detachSession() throws InterruptedException {
        refuseOnCallbackThread();
        return await(CallbackFuture.awaited(detachSessionAsync()), options.closeTimeout());
    }

    /**
     * Closes the client as {@link #closeAsync()} does, and waits until it is closed. On the callback thread, this
     * method returns at once.
     */
    @Override
    public void close() {
        if (owner != this) {
            return;
        }
        CompletableFuture<Void> closed = driver.closeAsync();
        if (driver.isCallbackThread()) {
            return;
        }
        long limitMillis = options.closeTimeout().toMillis() + CLOSE_MARGIN_MILLIS;
        try {
            closed.get(limitMillis, TimeUnit.MILLISECONDS);
            driver.awaitThreads(Duration.ofMillis(limitMillis));
            driver.eventsDelivered().get(limitMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // The session expires on the server. A callback that never returns must not block the caller.
            LOG.warn("close was not confirmed: client={}", this, e);
        }
    }

    @Override
    public String toString() {
        return "BatonClient[" + options.connectString() + requests.namespace() + ", " + state() + ", session=0x"
                + Long.toHexString(sessionId()) + "]";
    }

    RequestSender requests() {
        return requests;
    }

    BatonClient view(Caller caller) {
        return Objects.requireNonNull(views.get(caller));
    }

    void renewLease() {
        leaseRenewal.renew();
    }
}
