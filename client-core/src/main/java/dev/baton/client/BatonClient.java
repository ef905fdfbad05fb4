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
import java.util.function.Consumer;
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
    /** The version that matches every version of a znode. */
    public static final int ANY_VERSION = -1;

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

    private BatonClient(ClientOptions options, SessionDriver driver) {
        this(options, driver, null, new RequestSender(driver, options, "", options.operationTimeout()));
    }

    private BatonClient(
            ClientOptions options, SessionDriver driver, @Nullable BatonClient owner, RequestSender requests) {
        super(driver);
        this.options = options;
        this.owner = owner == null ? this : owner;
        this.requests = requests;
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
        requests = new RequestSender(other.requests, caller, other.requests.timeout());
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
     * Creates a client with options. Returns at once; the client connects in the background.
     *
     * @param hosts as in {@link ClientOptions#of(String)}; they replace the servers and the chroot of the options
     * @param options for example {@code ClientOptions.DEFAULT.withSessionTimeout(timeout)}
     */
    public static BatonClient connect(String hosts, ClientOptions options) {
        return connect(options.withServers(hosts));
    }

    /**
     * Creates a client. Returns at once; the client connects in the background. Requests wait for the connection, at
     * most until their timeout.
     */
    public static BatonClient connect(ClientOptions options) {
        return new BatonClient(options, SessionDriver.start(DriverConfigFactory.of(options)));
    }

    /**
     * Creates a client that continues the session of another process, with its ephemeral znodes but without its watches
     * and credentials. If the session has expired, the listeners receive the state {@code LOST}, and the client opens a
     * new session.
     */
    public static BatonClient resume(ClientOptions options, DetachedSession session) {
        return new BatonClient(options, SessionDriver.start(DriverConfigFactory.of(options), session.take()));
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
        return viewWith(new RequestSender(driver, options, requests.namespace() + below, operationTimeout()));
    }

    /**
     * Returns a view of this client whose requests end after another time. Recipes and caches use the timeout of the
     * client that they get. The view shares the session of this client, and closing the view has no effect.
     *
     * <pre>{@code
     * client.withTimeout(Duration.ofMillis(200)).getData("/config");
     * }</pre>
     *
     * @param timeout the time for each request, including the time without a connection; positive, at most a year
     */
    public BatonClient withTimeout(Duration timeout) {
        return viewWith(new RequestSender(requests, Caller.USER, OptionChecks.positive("timeout", timeout)));
    }

    private BatonClient viewWith(RequestSender sender) {
        return new BatonClient(options, driver, owner, sender).view(requests.caller());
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
            return inSteps(view -> new RecursiveDelete(view, path).run());
        }
        return requests.call(path, at -> new Delete.Request(at, options.version()), (body, zxid) -> NOTHING);
    }

    /** Returns the stat of a znode, as {@link #exists(String)} does, without waiting. */
    public CompletableFuture<Optional<Stat>> existsAsync(String path) {
        return existsAsync(path, null);
    }

    /** Returns the stat of a znode, and sets a watch. */
    public CompletableFuture<Optional<Stat>> existsAsync(String path, @Nullable Watcher watcher) {
        WatchUpdate watch = requests.watch(WatchUpdate.Kind.EXISTS, watcher);
        return requests.call(
                path, at -> new Exists.Request(at, watch != null), watch, (body, zxid) -> ResponseMapper.exists(body));
    }

    /** Reads the data and the stat of a znode, as {@link #getData(String)} does, without waiting. */
    public CompletableFuture<NodeData> getDataAsync(String path) {
        return getDataAsync(path, null);
    }

    /** Reads the data and the stat of a znode, and sets a watch. */
    public CompletableFuture<NodeData> getDataAsync(String path, @Nullable Watcher watcher) {
        return requests.readData(requests.chroot().toServer(OptionChecks.path(path)), path, watcher);
    }

    /** Returns the names of a znode's children, as {@link #getChildren(String)} does, without waiting. */
    public CompletableFuture<NodeChildren> getChildrenAsync(String path) {
        return getChildrenAsync(path, null);
    }

    /** Returns the names of a znode's children, and sets a watch. */
    public CompletableFuture<NodeChildren> getChildrenAsync(String path, @Nullable Watcher watcher) {
        WatchUpdate watch = requests.watch(WatchUpdate.Kind.CHILDREN, watcher);
        return requests.call(
                path,
                at -> new GetChildren2.Request(at, watch != null),
                watch,
                (body, zxid) -> ResponseMapper.children(body));
    }

    /** Replaces the data of a znode, as {@link #setData(String, byte[])} does, without waiting. */
    public CompletableFuture<Stat> setDataAsync(String path, byte @Nullable [] data) {
        return setDataAsync(path, data, ANY_VERSION);
    }

    /** Replaces the data of a znode if it has a version. */
    public CompletableFuture<Stat> setDataAsync(String path, byte @Nullable [] data, int version) {
        return requests.call(
                path, at -> new SetData.Request(at, data, version), (body, zxid) -> ResponseMapper.setData(body));
    }

    /** Reads the ACL of a znode, as {@link #getAcl(String)} does, without waiting. */
    public CompletableFuture<NodeAcl> getAclAsync(String path) {
        return requests.call(path, at -> new GetAcl.Request(at), (body, zxid) -> ResponseMapper.acl(body));
    }

    /** Replaces the ACL of a znode, as {@link #setAcl(String, List)} does, without waiting. */
    public CompletableFuture<Stat> setAclAsync(String path, List<Acl> acl) {
        return setAclAsync(path, acl, ANY_VERSION);
    }

    /** Replaces the ACL of a znode if the ACL has a version. */
    public CompletableFuture<Stat> setAclAsync(String path, List<Acl> acl, int version) {
        return requests.call(
                path,
                at -> new SetAcl.Request(at, OptionChecks.acl(acl), version),
                (body, zxid) -> ResponseMapper.setAcl(body));
    }

    /**
     * Waits until the connected server has applied all committed transactions, as {@link #sync(String)} does, without
     * waiting.
     */
    public CompletableFuture<Void> syncAsync(String path) {
        return requests.call(path, at -> new Sync.Request(at), (body, zxid) -> NOTHING);
    }

    /** Executes several reads in one request, as {@link #multiRead(ReadBatch)} does, without waiting. */
    public CompletableFuture<List<ReadResult>> multiReadAsync(ReadBatch reads) {
        return requests.call(
                RequestMapper.multiRead(reads, requests.chroot()),
                (body, zxid) -> ResponseMapper.multiRead(body, zxid, reads));
    }

    /**
     * Registers a watcher that receives each further event of a znode, as
     * {@link #addWatch(String, AddWatchMode, Watcher)} does, without waiting.
     */
    public CompletableFuture<ListenerRegistration> addWatchAsync(String path, AddWatchMode mode, Watcher watcher) {
        return PersistentWatch.addAsync(this, path, mode, watcher);
    }

    /**
     * Removes all watches of this type that this client has on a path, as {@link #removeWatches(String, WatcherType)}
     * does, without waiting.
     */
    public CompletableFuture<Void> removeWatchesAsync(String path, WatcherType type) {
        return requests.call(
                path,
                at -> new RemoveWatches.Request(at, type.code()),
                WatchUpdate.removeAll(type),
                (body, zxid) -> NOTHING);
    }

    /**
     * Removes one watcher from a path, as {@link #removeWatcher(String, WatcherType, Watcher)} does, without waiting.
     */
    public CompletableFuture<Void> removeWatcherAsync(String path, WatcherType type, Watcher watcher) {
        return requests.call(
                path,
                at -> new RemoveWatches.Request(at, type.code()),
                WatchUpdate.removeOne(type, requests.scoped(watcher)),
                (body, zxid) -> NOTHING);
    }

    /**
     * Returns whether the server has a watch of this type on a path, as {@link #checkWatches(String, WatcherType)}
     * does, without waiting.
     */
    public CompletableFuture<Boolean> checkWatchesAsync(String path, WatcherType type) {
        return requests.checkWatches(path, type);
    }

    /**
     * Returns the paths of this session's ephemeral znodes, as {@link #getEphemerals(String)} does, without waiting.
     */
    public CompletableFuture<List<String>> getEphemeralsAsync(String prefix) {
        return requests.call(
                prefix,
                at -> new GetEphemerals.Request(at),
                (body, zxid) -> ResponseMapper.ephemerals(body, requests.chroot()));
    }

    /** Returns the number of a znode's descendants, as {@link #countDescendants(String)} does, without waiting. */
    public CompletableFuture<Integer> countDescendantsAsync(String path) {
        return requests.call(
                path,
                at -> new GetAllChildrenNumber.Request(at),
                (body, zxid) -> ResponseMapper.cast(GetAllChildrenNumber.Response.class, body)
                        .totalNumber());
    }

    /**
     * Returns the identities that the server has authenticated on this connection, as {@link #whoAmI()} does, without
     * waiting.
     */
    public CompletableFuture<List<ClientInfo>> whoAmIAsync() {
        return requests.call(
                new WhoAmI.Request(),
                (body, zxid) -> ResponseMapper.cast(WhoAmI.Response.class, body).clientInfo());
    }

    /**
     * Sends credentials to the server now, and after each reconnection, as {@link #addAuth(AuthInfo)} does, without
     * waiting.
     */
    public CompletableFuture<Void> addAuthAsync(AuthInfo auth) {
        return requests.call(new Auth.Request(0, auth.scheme(), auth.credentials()), (body, zxid) -> NOTHING);
    }

    /** Reads the configuration of the ensemble, as {@link #getConfig()} does, without waiting. */
    public CompletableFuture<NodeData> getConfigAsync() {
        return getConfigAsync(null);
    }

    /** Reads the configuration of the ensemble, and sets a watch. */
    public CompletableFuture<NodeData> getConfigAsync(@Nullable Watcher watcher) {
        return requests.readData(CONFIG_PATH, CONFIG_PATH, watcher);
    }

    /** Changes the members of the ensemble, as {@link #reconfig(Reconfiguration)} does, without waiting. */
    public CompletableFuture<NodeData> reconfigAsync(Reconfiguration change) {
        return requests.call(RequestMapper.reconfig(change), (body, zxid) -> ResponseMapper.data(body));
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

    /** Returns the timeout of each request, see {@link ClientOptions#withOperationTimeout} and {@link #withTimeout}. */
    public Duration operationTimeout() {
        return requests.timeout();
    }

    /** Returns the highest zxid that this client has seen in its session, or 0. */
    public long lastZxid() {
        return driver.lastZxid();
    }

    /**
     * Returns the rest of the session lease: the time for which the leader cannot have expired the session, by this
     * client's clock. The result is zero if there is no session, or if the leader may have expired it.
     *
     * <p>Only two writes or syncs, one after the other, extend the lease. A client that only reads must call
     * {@link #sync(String)} twice now and then to extend it.
     */
    public Duration remainingLease() {
        return Duration.ofNanos(Math.max(0, driver.leaseExpiryNanos() - System.nanoTime()));
    }

    /**
     * Adds a listener that receives the current state first, and then each change, in order. It runs on the callback
     * thread.
     */
    @CanIgnoreReturnValue
    public ListenerRegistration addConnectionStateListener(ConnectionStateListener listener) {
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
     * Waits until the client is connected, that is, has a session on a server. Returns at once if it is, and if the
     * client is closed or the server refused its credentials.
     *
     * @return whether the client is connected. If not, {@link #diagnostics()} shows why
     */
    public boolean awaitConnected(Duration timeout) throws InterruptedException {
        refuseOnCallbackThread();
        OptionChecks.positive("timeout", timeout);
        CompletableFuture<Boolean> connected = new CompletableFuture<>();
        Consumer<ConnectionState> decide = state -> {
            if (state.isConnected() || state.isFinal()) {
                connected.complete(state.isConnected());
            }
        };
        // on the event loop, so that a slow callback of the application does not delay the result
        try (ListenerRegistration unused = addRecipeListener(change -> decide.accept(change.state()))) {
            decide.accept(state());
            return connected.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return false;
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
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
     * latest if no callback blocks. On a view, this method does nothing.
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
     * session. On a view, this method throws an {@link IllegalStateException}.
     *
     * <p>The client does not release the locks and leaderships of its recipes. An ephemeral znode that waits for a
     * lock, an election or a semaphore blocks all participants behind it while the session lives. So first cancel
     * acquisitions, close elections, release permits, and then call {@link #sync(String)}. Another process can take
     * over only a mutex that this client holds.
     */
    public CompletableFuture<DetachedSession> detachSessionAsync() {
        if (owner != this) {
            throw new IllegalStateException("the session belongs to the client, not to one of its views");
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
