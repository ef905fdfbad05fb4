package dev.baton.client;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ConnectionStateListener;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.BlockingPolicy;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.HolderCallbacks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.access.CloseSequence;
import dev.baton.client.session.QuorumCheck;
import dev.baton.client.session.WatchUpdate;
import dev.baton.client.transport.BackgroundThreads;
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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client for a Baton or Apache ZooKeeper ensemble. It maintains one session and reconnects automatically. The package
 * documentation describes its guarantees.
 *
 * <p>Methods with the {@code Async} suffix return a future; their counterparts without it block until the result is
 * available. Futures complete on the callback thread. Dependent stages, watchers and listeners may call
 * the blocking methods, but delay the client's other callbacks meanwhile. They must not wait for a future.
 *
 * <p>The client is thread-safe and shares its threads with all other clients in the process. Create one client per
 * process.
 */
@CheckReturnValue
@SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
public final class BatonClient extends BlockingOperations implements AutoCloseable {
    /** The version that matches every version of a znode. */
    public static final int ANY_VERSION = -1;

    private static final SafeLogger LOG = SafeLogger.of(BatonClient.class);
    private static final long CLOSE_MARGIN_MILLIS = 1_000;
    private static final String CONFIG_PATH = "/zookeeper/config";
    private static final @Nullable Void NOTHING = null;

    final ClientOptions options;
    final RequestSender requests;
    /** The client that owns the session: this instance, unless it is a namespace or another kind of view. */
    final BatonClient owner;

    /** The caches and recipes to notify after {@link #addAuthAsync}. All views of a client share this queue. */
    final Queue<Runnable> authListeners;

    final CloseSequence closing;

    /** See {@code RecipeContext.shared}. All views of a client share this map, and only the event loop uses it. */
    final Map<Class<?>, Object> sharedByRecipes;

    /** See {@code RecipeContext.setLockCheck}. A view shares it with the client that it was derived from. */
    final AtomicReference<Consumer<String>> lockCheck;

    /**
     * The views of this client, one for each kind of {@code Caller}. They differ in the thread that completes their
     * futures.
     */
    private final Map<Caller, BatonClient> views;

    private BatonClient(ClientOptions options, SessionDriver driver) {
        this(options, driver, null, new RequestSender(driver, options, "", options.operationTimeout()), noLockCheck());
    }

    private BatonClient(
            ClientOptions options,
            SessionDriver driver,
            @Nullable BatonClient owner,
            RequestSender requests,
            AtomicReference<Consumer<String>> lockCheck) {
        super(driver, owner == null ? blockingPolicyOf(driver) : owner.blocking);
        this.options = options;
        this.owner = owner == null ? this : owner;
        authListeners = owner == null ? new ConcurrentLinkedQueue<>() : owner.authListeners;
        sharedByRecipes = owner == null ? new HashMap<>() : owner.sharedByRecipes;
        this.requests = requests;
        this.lockCheck = lockCheck;
        closing = owner == null ? new CloseSequence(driver, options.closeTimeout()) : owner.closing;
        views = new EnumMap<>(Caller.class);
        views.put(Caller.USER, this);
        views.put(Caller.WAITING_USER, new BatonClient(this, Caller.WAITING_USER));
        views.put(Caller.WRITE_IN_STEPS, new BatonClient(this, Caller.WRITE_IN_STEPS));
        views.put(Caller.LIBRARY, new BatonClient(this, Caller.LIBRARY));
    }

    private BatonClient(BatonClient other, Caller caller) {
        super(other.driver, other.blocking);
        options = other.options;
        owner = other.owner;
        authListeners = other.authListeners;
        sharedByRecipes = other.sharedByRecipes;
        lockCheck = other.lockCheck;
        requests = new RequestSender(other.requests, caller, other.requests.timeout());
        views = other.views;
        closing = other.closing;
    }

    /**
     * Creates a client with the default options. Returns immediately and connects in the background.
     *
     * @param hosts the connect string (see {@link ClientOptions#of(String)}), for example
     *     {@code "zk1:2181,zk2:2181,zk3:2181"}
     */
    public static BatonClient connect(String hosts) {
        return connect(ClientOptions.of(hosts));
    }

    /**
     * Creates a client with the given options. Returns immediately and connects in the background.
     *
     * @param hosts the connect string (see {@link ClientOptions#of(String)}), which overrides the servers and the
     *     chroot in {@code options}
     * @param options for example {@code ClientOptions.DEFAULT.withSessionTimeout(timeout)}
     */
    public static BatonClient connect(String hosts, ClientOptions options) {
        return connect(options.withServers(hosts));
    }

    /**
     * Creates a client with the given options. Returns immediately and connects in the background. Requests made before
     * the client is connected wait for the connection until they time out.
     */
    public static BatonClient connect(ClientOptions options) {
        return new BatonClient(options, SessionDriver.start(DriverConfigFactory.of(options)));
    }

    /**
     * Returns a view of this client with a different root. All paths in requests, results, events and errors are
     * relative to that root. Whenever a create outside a transaction finds the root missing, it creates the root as a
     * persistent znode, which remains while the namespace is empty. Closing the view has no effect.
     *
     * @param path the new root, relative to the root of this client
     */
    public BatonClient namespace(String path) {
        String below = Arguments.anyPath(path).equals(ZnodePath.ROOT) ? "" : path;
        return viewWith(new RequestSender(driver, options, requests.namespace() + below, operationTimeout()));
    }

    /**
     * Returns a view of this client with a different operation timeout. Recipes and caches use the timeout of the
     * client or view they were created with. The view shares this client's session, and closing it has no effect.
     *
     * <pre>{@code
     * client.withTimeout(Duration.ofMillis(200)).getData("/config");
     * }</pre>
     *
     * @param timeout the timeout of each request, including any time spent waiting for a connection; must be positive
     *     and at most one year
     */
    public BatonClient withTimeout(Duration timeout) {
        return viewWith(new RequestSender(
                requests,
                Caller.USER,
                Arguments.between("timeout", timeout, Duration.ofNanos(1), Duration.ofDays(365))));
    }

    BatonClient until(BooleanSupplier abandoned, boolean receipts) {
        return viewWith(requests.until(abandoned, receipts));
    }

    /** Returns a view for {@linkplain RequestSender#forCleanup cleanup}, which is exempt from the in-flight limit. */
    BatonClient forCleanup() {
        return viewWith(requests.forCleanup()).view(Caller.LIBRARY);
    }

    BatonClient withoutLockCheck() {
        return new BatonClient(options, driver, owner, requests, noLockCheck()).view(requests.caller());
    }

    private static BlockingPolicy blockingPolicyOf(SessionDriver driver) {
        Executor workers = task -> BackgroundThreads.background(driver.application(), task);
        return new BlockingPolicy(driver::isEventLoop, driver::isCallbackThread, new HolderCallbacks(workers));
    }

    private static AtomicReference<Consumer<String>> noLockCheck() {
        return new AtomicReference<>(path -> {});
    }

    private BatonClient viewWith(RequestSender sender) {
        return new BatonClient(options, driver, owner, sender, lockCheck).view(requests.caller());
    }

    /** Returns an empty transaction, to which you add operations that the ensemble executes atomically. */
    public Transaction transaction() {
        return new Transaction(this, List.of());
    }

    /** Asynchronous version of {@link #create(String, byte[])}: creates a persistent znode. */
    public CompletableFuture<CreateResult> createAsync(String path, byte @Nullable [] data) {
        return createAsync(path, data, CreateOptions.DEFAULT);
    }

    /** Asynchronously creates a znode with the given options. */
    public CompletableFuture<CreateResult> createAsync(String path, byte @Nullable [] data, CreateOptions options) {
        if (options.hasOverwrite()) {
            options.checkConsistent();
            return inSteps(view -> new CreateOrSetData(view, path, data, options.withoutOverwrite()).run());
        }
        if (options.protectedId() == null) {
            return sendCreate(path, data, options);
        }
        // Generate a new protection id for each call. If an id were reused, the lookup after a lost reply would find
        // the znode of the earlier call.
        CreateOptions unique = options.withProtection();
        if (!options.mode().isEphemeral()) {
            return sendCreate(path, data, unique);
        }
        ProtectedEphemeral znode = new ProtectedEphemeral(this, path, unique);
        return requests.caller() == Caller.USER
                ? CallbackFuture.of(
                        znode.guard(view(Caller.WAITING_USER).sendCreate(path, data, unique)),
                        driver::runCallback,
                        late -> znode.delete())
                : znode.guard(sendCreate(path, data, unique));
    }

    private CompletableFuture<CreateResult> sendCreate(String path, byte @Nullable [] data, CreateOptions options) {
        return requests.createsInSteps(options)
                ? inSteps(view -> view.requests.create(path, data, options))
                : requests.create(path, data, options);
    }

    /** Asynchronous version of {@link #delete(String)}: deletes a znode. */
    public CompletableFuture<Void> deleteAsync(String path) {
        return deleteAsync(path, DeleteOptions.DEFAULT);
    }

    /** Asynchronously deletes a znode with the given options. */
    public CompletableFuture<Void> deleteAsync(String path, DeleteOptions options) {
        if (options.hasChildren()) {
            return inSteps(view -> new RecursiveDelete(view, path).run());
        }
        return requests.call(path, at -> new Delete.Request(at, options.version()), (body, zxid) -> NOTHING);
    }

    /** Asynchronous version of {@link #exists(String)}: reads the stat of a znode, if it exists. */
    public CompletableFuture<Optional<Stat>> existsAsync(String path) {
        return existsAsync(path, null);
    }

    /** Asynchronously reads the stat of a znode and sets a one-time watch, even if the znode does not exist. */
    public CompletableFuture<Optional<Stat>> existsAsync(String path, @Nullable Watcher watcher) {
        WatchUpdate watch = requests.watch(WatchUpdate.Kind.EXISTS, watcher);
        return requests.call(
                path, at -> new Exists.Request(at, watch != null), watch, (body, zxid) -> ResponseMapper.exists(body));
    }

    /** Asynchronous version of {@link #getData(String)}: reads the data and stat of a znode. */
    public CompletableFuture<NodeData> getDataAsync(String path) {
        return getDataAsync(path, null);
    }

    /** Asynchronously reads the data and stat of a znode and sets a one-time watch. */
    public CompletableFuture<NodeData> getDataAsync(String path, @Nullable Watcher watcher) {
        return requests.readData(requests.chroot().toServer(Arguments.anyPath(path)), path, watcher);
    }

    /** Asynchronous version of {@link #getChildren(String)}: lists the children of a znode. */
    public CompletableFuture<NodeChildren> getChildrenAsync(String path) {
        return getChildrenAsync(path, null);
    }

    /** Asynchronously lists the children of a znode and sets a one-time watch. */
    public CompletableFuture<NodeChildren> getChildrenAsync(String path, @Nullable Watcher watcher) {
        WatchUpdate watch = requests.watch(WatchUpdate.Kind.CHILDREN, watcher);
        return requests.call(
                path,
                at -> new GetChildren2.Request(at, watch != null),
                watch,
                (body, zxid) -> ResponseMapper.children(body));
    }

    /** Asynchronous version of {@link #setData(String, byte[])}: replaces the data of a znode. */
    public CompletableFuture<Stat> setDataAsync(String path, byte @Nullable [] data) {
        return setDataAsync(path, data, ANY_VERSION);
    }

    /** Asynchronously replaces the data of a znode if its version matches {@code version}. */
    public CompletableFuture<Stat> setDataAsync(String path, byte @Nullable [] data, int version) {
        return requests.call(
                path, at -> new SetData.Request(at, data, version), (body, zxid) -> ResponseMapper.setData(body));
    }

    /** Asynchronous version of {@link #getAcl(String)}: reads the ACL of a znode. */
    public CompletableFuture<NodeAcl> getAclAsync(String path) {
        return requests.call(path, at -> new GetAcl.Request(at), (body, zxid) -> ResponseMapper.acl(body));
    }

    /** Asynchronous version of {@link #setAcl(String, List)}: replaces the ACL of a znode. */
    public CompletableFuture<Stat> setAclAsync(String path, List<Acl> acl) {
        return setAclAsync(path, acl, ANY_VERSION);
    }

    /** Asynchronously replaces the ACL of a znode if the ACL version matches {@code version}. */
    public CompletableFuture<Stat> setAclAsync(String path, List<Acl> acl, int version) {
        return requests.call(
                path,
                at -> new SetAcl.Request(at, Arguments.acl(acl), version),
                (body, zxid) -> ResponseMapper.setAcl(body));
    }

    /**
     * Asynchronous version of {@link #sync(String)}: completes when the connected server has applied all transactions
     * committed before this call.
     */
    public CompletableFuture<Void> syncAsync(String path) {
        return requests.call(path, at -> new Sync.Request(at), (body, zxid) -> NOTHING);
    }

    /** Asynchronous version of {@link #multiRead(ReadBatch)}: executes several reads in one request. */
    public CompletableFuture<List<ReadResult>> multiReadAsync(ReadBatch reads) {
        return requests.call(
                RequestMapper.multiRead(reads, requests.chroot()),
                (body, zxid) -> ResponseMapper.multiRead(body, zxid, reads));
    }

    /** Asynchronous version of {@link #addWatch(String, AddWatchMode, Watcher)}: adds a persistent watch. */
    public CompletableFuture<ListenerRegistration> addWatchAsync(String path, AddWatchMode mode, Watcher watcher) {
        return PersistentWatch.addAsync(this, path, mode, watcher);
    }

    /**
     * Asynchronous version of {@link #removeWatches(String, WatcherType)}: removes all of this client's watches of the
     * given type from a path.
     */
    public CompletableFuture<Void> removeWatchesAsync(String path, WatcherType type) {
        return requests.call(
                path,
                at -> new RemoveWatches.Request(at, type.code()),
                WatchUpdate.removeAll(type),
                (body, zxid) -> NOTHING);
    }

    /**
     * Asynchronous version of {@link #removeWatcher(String, WatcherType, Watcher)}: removes one watcher from a path.
     */
    public CompletableFuture<Void> removeWatcherAsync(String path, WatcherType type, Watcher watcher) {
        return removeScopedWatcher(path, type, requests.scoped(Objects.requireNonNull(watcher, "watcher")));
    }

    /** Removes a watcher that this or another view has {@linkplain RequestSender#scoped scoped}. */
    CompletableFuture<Void> removeScopedWatcher(String path, WatcherType type, Watcher scoped) {
        return requests.call(
                path,
                at -> new RemoveWatches.Request(at, type.code()),
                WatchUpdate.removeOne(type, scoped),
                (body, zxid) -> NOTHING);
    }

    /**
     * Asynchronous version of {@link #checkWatches(String, WatcherType)}: checks whether the server has a watch of the
     * given type on a path.
     */
    public CompletableFuture<Boolean> checkWatchesAsync(String path, WatcherType type) {
        return requests.checkWatches(path, type);
    }

    /** Asynchronous version of {@link #getEphemerals(String)}: lists this session's ephemeral znodes. */
    public CompletableFuture<List<String>> getEphemeralsAsync(String prefix) {
        return requests.call(
                prefix,
                at -> new GetEphemerals.Request(at),
                (body, zxid) -> ResponseMapper.ephemerals(body, requests.chroot()));
    }

    /** Asynchronous version of {@link #countDescendants(String)}: counts the descendants of a znode. */
    public CompletableFuture<Integer> countDescendantsAsync(String path) {
        return requests.call(
                path,
                at -> new GetAllChildrenNumber.Request(at),
                (body, zxid) -> ResponseMapper.cast(GetAllChildrenNumber.Response.class, body)
                        .totalNumber());
    }

    /** Asynchronous version of {@link #whoAmI()}: lists the identities that are authenticated on this connection. */
    public CompletableFuture<List<ClientInfo>> whoAmIAsync() {
        return requests.call(
                new WhoAmI.Request(),
                (body, zxid) -> ResponseMapper.cast(WhoAmI.Response.class, body).clientInfo());
    }

    /** Asynchronous version of {@link #addAuth(AuthInfo)}: sends credentials now and after every reconnection. */
    public CompletableFuture<Void> addAuthAsync(AuthInfo auth) {
        return requests.call(new Auth.Request(0, auth.scheme(), auth.credentials()), (body, zxid) -> {
            authListeners.forEach(driver::execute);
            return NOTHING;
        });
    }

    /** Asynchronous version of {@link #getConfig()}: reads the ensemble configuration. */
    public CompletableFuture<NodeData> getConfigAsync() {
        return getConfigAsync(null);
    }

    /** Asynchronously reads the ensemble configuration and sets a one-time watch. */
    public CompletableFuture<NodeData> getConfigAsync(@Nullable Watcher watcher) {
        return requests.readData(CONFIG_PATH, CONFIG_PATH, watcher);
    }

    /** Asynchronous version of {@link #reconfig(Reconfiguration)}: changes the members of the ensemble. */
    public CompletableFuture<NodeData> reconfigAsync(Reconfiguration change) {
        return requests.call(RequestMapper.reconfig(change), (body, zxid) -> ResponseMapper.data(body));
    }

    /**
     * Starts an operation that takes several requests. Its intermediate steps run on the event loop, and only its final
     * result is delivered on the callback thread.
     */
    private <T> CompletableFuture<T> inSteps(Function<BatonClient, CompletableFuture<T>> operation) {
        CompletableFuture<T> result =
                operation.apply(requests.caller() == Caller.LIBRARY ? this : view(Caller.WRITE_IN_STEPS));
        return requests.caller() == Caller.USER ? forUser(result) : result;
    }

    /** Returns a future that mirrors {@code result} but completes on the callback thread. */
    private <T> CompletableFuture<T> forUser(CompletableFuture<T> result) {
        return CallbackFuture.of(result, driver::runCallback, unused -> {});
    }

    /** Returns the current connection state. Listeners may not have been notified of it yet. */
    public ConnectionState state() {
        return driver.state();
    }

    /** Returns the session id, or 0 if there is no session. */
    public long sessionId() {
        return driver.sessionId();
    }

    /** Returns the negotiated session timeout, or the requested timeout if there is no session. */
    public Duration sessionTimeout() {
        return Duration.ofNanos(driver.timeoutNanos());
    }

    /** Returns the timeout of each request; see {@link ClientOptions#withOperationTimeout} and {@link #withTimeout}. */
    public Duration operationTimeout() {
        return requests.timeout();
    }

    /** Returns the highest zxid that this client has seen in its session, or 0. */
    public long lastZxid() {
        return driver.lastZxid();
    }

    /**
     * Returns the remaining session lease: the time, measured on this client's clock, during which the leader cannot
     * have expired the session. Returns zero if there is no session or if the leader may already have expired it. What
     * the wall clock gains counts as elapsed, because only that clock runs while the machine sleeps.
     *
     * <p>Recipes renew the lease while they hold or wait for something. Otherwise only the application's own writes
     * extend it, so a client that only reads sees its lease run out even though its session stays alive. If the client
     * is connected to an Apache ZooKeeper observer that follows an observer master, the result can be an overestimate;
     * see {@code docs/guarantees.md}.
     */
    public Duration remainingLease() {
        return Duration.ofNanos(Math.max(0, leaseExpiryNanos() - System.nanoTime()));
    }

    /**
     * Adds a listener that is called with the current state first and then with every change, in order. The listener
     * runs on the callback thread.
     */
    @CanIgnoreReturnValue
    public ListenerRegistration addConnectionStateListener(ConnectionStateListener listener) {
        Objects.requireNonNull(listener, "listener");
        return driver.addListener(listener);
    }

    /**
     * Adds a listener that runs on an executor, where it may block for long and acquire locks. It is still called one
     * change at a time and in order, but no longer in order with the client's other callbacks.
     */
    @CanIgnoreReturnValue
    public ListenerRegistration addConnectionStateListener(ConnectionStateListener listener, Executor executor) {
        Objects.requireNonNull(listener, "listener");
        Executor calls = driver.handOverTo(executor);
        AtomicBoolean removed = new AtomicBoolean();
        ListenerRegistration registration = driver.addLoopListener(change -> calls.execute(() -> {
            if (!removed.get()) {
                listener.onStateChange(change);
            }
        }));
        return () -> {
            removed.set(true);
            registration.close();
        };
    }

    /**
     * Replaces the server list. If the new list contains the connected server, the client stays on it unless clients
     * need to be rebalanced across added servers. Otherwise the client moves to another server within two seconds, at a
     * moment when no request is in flight, and keeps its session.
     *
     * @param connectString the new servers (see {@link ClientOptions#of(String)}); if it includes a chroot, that must
     *     be this client's chroot. It must list the servers, rather than begin with {@code dns-srv://}
     */
    public void updateServers(String connectString) {
        ConnectString parsed = ConnectString.parse(connectString);
        if (parsed.provider() != null) {
            throw new IllegalArgumentException("cannot switch a running client to " + connectString
                    + "; create the client with this connect string, and it follows the DNS records by itself");
        }
        if (!parsed.chroot().isEmpty() && !parsed.chroot().equals(options.chroot())) {
            throw new IllegalArgumentException("cannot change the chroot of a client from '" + options.chroot()
                    + "' to '" + parsed.chroot() + "'");
        }
        driver.updateHosts(DriverConfigFactory.hosts(parsed.servers(), options.shuffledServers()));
    }

    /**
     * Waits until the client is connected, that is, until it has a session on a server. Returns immediately if the
     * client is already connected, is closed, or has failed to authenticate.
     *
     * @return whether the client is connected; if it is not, {@link #diagnostics()} shows why
     */
    public boolean awaitConnected(Duration timeout) throws InterruptedException {
        blocking.checkMayBlock();
        Arguments.positive(timeout);
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        CompletableFuture<Boolean> connected = new CompletableFuture<>();
        Consumer<ConnectionState> decide = state -> {
            if (state.isConnected() || state.isFinal()) {
                connected.complete(state.isConnected());
            }
        };
        // Listen on the event loop, so that a slow application callback cannot delay the result.
        try (ListenerRegistration unused = driver.addRecipeListener(change -> decide.accept(change.state()))) {
            decide.accept(state());
            return Futures.completesWithin(connected, timeout) && connected.join();
        }
    }

    /**
     * Returns this client's recent connection events, for logging and troubleshooting. Also works on a closed client.
     */
    public ConnectionDiagnostics diagnostics() {
        return ConnectionDiagnostics.of(this, options.sessionTimeout(), driver.timeline());
    }

    /**
     * Closes the session and shuts the client down gracefully. The server deletes the session's ephemeral znodes; this
     * client's watchers are not notified of those deletions.
     *
     * <p>Closing the session hands this client's locks to other clients, so the holders are told first:
     * {@code isHeld()} and {@code isLeader()} return false as soon as this method is called, and tasks running under a
     * lock or leadership are interrupted. The session stays open until those tasks return or the close timeout elapses.
     * If the timeout elapses first, the client logs a warning, disconnects and leaves the session to expire, so that
     * its locks and ephemeral znodes remain for a session timeout.
     *
     * <p>Within the same timeout, the client also waits for the release of each lock or permit that another living thread
     * has acquired with a blocking call. That thread is not interrupted and can still send requests, but cannot acquire
     * further locks. If it has not released its lock in time, the session is closed anyway.
     *
     * <p>Requests that have been sent by then still receive their replies; all others fail with
     * {@code ClientClosedException}. If the client is disconnected, it tries to reconnect until the close timeout
     * elapses. If it reaches no server, the session and its ephemeral znodes remain until the session expires.
     *
     * <p>The returned future never fails. It completes after the futures of all requests and, unless a callback blocks,
     * within about twice the close timeout. Calling this method on a view has no effect.
     */
    public CompletableFuture<Void> closeAsync() {
        if (owner != this) {
            return CompletableFuture.completedFuture(NOTHING);
        }
        return closing.start().thenRunAsync(() -> {}, driver::runCallback);
    }

    /**
     * Closes the client like {@link #closeAsync()} and waits until it is closed. In a callback, this method
     * returns immediately. If the interrupt flag is already set, the method still waits and leaves the flag set.
     */
    @Override
    public void close() {
        if (owner != this) {
            return;
        }
        if (blocking.isClientThread()) {
            var unused = closing.start();
            return;
        }
        // Clear the interrupt flag first, so that an earlier interrupt does not abort the wait below. A new interrupt
        // still does: closing interrupts the caller if it is a task running under one of this client's locks.
        boolean interrupted = Thread.interrupted();
        CompletableFuture<Void> closed = closing.start();
        long limitMillis = options.closeTimeout().toMillis() + CLOSE_MARGIN_MILLIS;
        try {
            closed.get(limitMillis + options.closeTimeout().toMillis(), TimeUnit.MILLISECONDS);
            driver.awaitThreads(Duration.ofMillis(limitMillis));
            closeAsync().get(limitMillis, TimeUnit.MILLISECONDS); // completes after all earlier callbacks
        } catch (InterruptedException e) {
            interrupted = true;
        } catch (ExecutionException | TimeoutException e) {
            // Give up waiting: a callback that never returns must not block the caller, and the server will expire the
            // session anyway.
            LOG.warn("gave up waiting for the client to close: client={}", this, e);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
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

    long leaseExpiryNanos() {
        return closing.isStarted() ? System.nanoTime() - 1 : driver.leaseExpiryNanos();
    }

    /** See {@code RecipeContext.quorumSync}. The path is used only in error messages. */
    CompletableFuture<Void> quorumSyncAsync(String path) {
        return requests.call(path, at -> QuorumCheck.REQUEST, (body, zxid) -> NOTHING);
    }
}
