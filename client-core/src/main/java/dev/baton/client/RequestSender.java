package dev.baton.client;

import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NoWatcherException;
import dev.baton.client.event.Watcher;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.session.Chroot;
import dev.baton.client.session.Operation;
import dev.baton.client.session.Receipts;
import dev.baton.client.session.ScopedWatcher;
import dev.baton.client.session.WatchUpdate;
import dev.baton.client.transport.SessionDriver;
import dev.baton.data.Acl;
import dev.baton.data.Stat;
import dev.baton.data.WatcherType;
import dev.baton.wire.op.CheckWatches;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds the operations of a client or one of its namespaces and submits them to the driver, translating the caller's
 * paths to server paths. Thread-safe.
 */
final class RequestSender implements ParentCreator.Requests {
    private static final SafeLogger LOG = SafeLogger.of(RequestSender.class);

    /** Long enough to outlast any disconnection that the session survives. */
    private static final Duration CLEANUP_TIMEOUT = Duration.ofDays(1);

    private final SessionDriver driver;
    private final Chroot chroot;
    /**
     * The namespace, relative to the session's chroot. The session is unaware of it, so watchers are wrapped to strip
     * it from event paths.
     */
    private final Chroot namespace;

    /** The session's chroot alone. The ACL provider serves all namespaces, so it receives paths relative to this. */
    private final Chroot sessionRoot;

    private final AclProvider acls;
    private final @Nullable RequestListener listener;
    private final Duration timeout;
    private final Caller caller;
    private final BooleanSupplier abandoned;

    /** Whether writes are sent with {@link Receipts}. */
    private final boolean receipts;

    /** Whether the namespace root existed when a create last needed it. Shared by all senders for the namespace. */
    private final AtomicBoolean namespaceMade;

    /** Creates a sender for the user's requests. */
    RequestSender(SessionDriver driver, ClientOptions options, String namespace, Duration timeout) {
        this.driver = driver;
        this.caller = Caller.USER;
        this.abandoned = () -> false;
        this.receipts = false;
        this.namespace = new Chroot(namespace);
        chroot = new Chroot(options.chroot() + namespace);
        sessionRoot = new Chroot(options.chroot());
        acls = options.aclProvider();
        listener = options.requestListener();
        this.timeout = timeout;
        namespaceMade = new AtomicBoolean(namespace.isEmpty());
    }

    /** Creates a sender for a different kind of caller or with a different timeout. */
    RequestSender(RequestSender other, Caller caller, Duration timeout) {
        this(other, caller, timeout, other.abandoned, other.receipts);
    }

    private RequestSender(
            RequestSender other, Caller caller, Duration timeout, BooleanSupplier abandoned, boolean receipts) {
        this.receipts = receipts;
        this.abandoned = abandoned;
        this.driver = other.driver;
        this.caller = caller;
        this.namespace = other.namespace;
        this.chroot = other.chroot;
        this.sessionRoot = other.sessionRoot;
        this.acls = other.acls;
        this.listener = other.listener;
        this.timeout = timeout;
        this.namespaceMade = other.namespaceMade;
    }

    /**
     * Returns a sender whose unsent requests are also dropped once {@code condition} returns true.
     *
     * @param addReceipts whether to send writes with receipts even if this sender does not
     */
    RequestSender until(BooleanSupplier condition, boolean addReceipts) {
        return new RequestSender(
                this,
                Caller.USER,
                timeout,
                () -> abandoned.getAsBoolean() || condition.getAsBoolean(),
                receipts || addReceipts);
    }

    /**
     * Returns a sender for removing what an earlier request has left on the server. Nobody would repeat such a request,
     * so neither the caller's timeout nor its cancellation applies.
     */
    RequestSender forCleanup() {
        return new RequestSender(this, Caller.USER, CLEANUP_TIMEOUT, () -> false, /* receipts= */ false);
    }

    Chroot chroot() {
        return chroot;
    }

    Caller caller() {
        return caller;
    }

    Duration timeout() {
        return timeout;
    }

    /** Returns whether creating a znode may take several requests. */
    boolean createsInSteps(CreateOptions options) {
        return options.hasParents() || !namespaceMade.get();
    }

    /** Returns the path of the namespace below the session's chroot, or "". */
    String namespace() {
        return namespace.prefix();
    }

    /** Sends a request that operates on a path. */
    <T> CompletableFuture<T> call(String path, Function<String, OpRequest> request, RequestFuture.Answer<T> answer) {

        return call(path, request, null, answer);
    }

    /** Sends a request that operates on a path and adds or removes a watch. */
    <T> CompletableFuture<T> call(
            String path,
            Function<String, OpRequest> request,
            @Nullable WatchUpdate watch,
            RequestFuture.Answer<T> answer) {
        String server = chroot.toServer(Arguments.anyPath(path));
        OpRequest made = request.apply(server);
        RequestFuture<T> future = begin(made, path, answer);
        Operation operation = Operation.of(made, server, path, deadline(), future);
        submit(watch == null ? operation : operation.withWatch(watch));
        return future;
    }

    /** Sends a request without a path. */
    <T> CompletableFuture<T> call(OpRequest request, RequestFuture.Answer<T> answer) {
        RequestFuture<T> future = begin(request, null, answer);
        submit(Operation.of(request, null, null, deadline(), future));
        return future;
    }

    /** Reads a znode by its server path, which may be outside the chroot. */
    CompletableFuture<NodeData> readData(String server, String path, @Nullable Watcher watcher) {
        OpRequest request = new GetData.Request(server, watcher != null);
        RequestFuture<NodeData> future = begin(request, path, (body, zxid) -> ResponseMapper.data(body));
        Operation operation = Operation.of(request, server, path, deadline(), future);
        submit(watcher == null ? operation : operation.withWatch(watch(WatchUpdate.Kind.DATA, watcher)));
        return future;
    }

    CompletableFuture<Boolean> checkWatches(String path, WatcherType type) {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        call(path, at -> new CheckWatches.Request(at, type.code()), (body, zxid) -> true)
                .whenComplete((present, error) -> {
                    if (error == null || error instanceof NoWatcherException) {
                        result.complete(error == null);
                    } else {
                        result.completeExceptionally(error);
                    }
                });
        return result;
    }

    CompletableFuture<CreateResult> create(String path, byte @Nullable [] data, CreateOptions options) {
        options.checkConsistent();
        String target = chroot.toServer(protectedPath(Transaction.creatablePath(path, options.mode()), options));
        if (options.hasParents()) {
            return new ParentCreator(this, target, data, options).run();
        }
        return namespace().isEmpty() ? createOnce(target, data, options) : createInNamespace(target, data, options);
    }

    @Nullable
    WatchUpdate watch(WatchUpdate.Kind kind, @Nullable Watcher watcher) {
        return watcher == null ? null : WatchUpdate.register(kind, scoped(watcher));
    }

    /** Wraps a watcher so that it receives event paths relative to the namespace. */
    Watcher scoped(Watcher watcher) {
        return new ScopedWatcher(watcher, System.identityHashCode(watcher), namespace, caller == Caller.LIBRARY);
    }

    CompletableFuture<TransactionResult> commit(Transaction transaction) {
        List<Transaction.Step> steps = transaction.steps();
        OpRequest request;
        try {
            request = new Multi.Request(
                    steps.stream().map(Transaction.Step::toRequest).toList());
        } catch (IllegalArgumentException e) {
            return CompletableFuture.failedFuture(e);
        }
        return call(request, (body, zxid) -> ResponseMapper.multi(body, zxid, steps));
    }

    /**
     * Returns the ACL of a new znode, given its server path.
     *
     * @throws IllegalArgumentException if the provider fails or returns an empty list
     */
    List<Acl> aclOf(String server, CreateOptions options) {
        List<Acl> explicit = options.acl();
        if (explicit != null) {
            return explicit;
        }
        String path = sessionRoot.toClient(server);
        List<Acl> given;
        try {
            given = Arguments.acl(acls.aclOf(path));
        } catch (Throwable e) {
            throw new IllegalArgumentException("the AclProvider failed for " + path, e);
        }
        if (given.isEmpty()) {
            throw new IllegalArgumentException("the AclProvider returned an empty list for " + path);
        }
        return given;
    }

    /** Creates a znode in the namespace. If the namespace root turns out to be missing, creates it and retries. */
    private CompletableFuture<CreateResult> createInNamespace(
            String target, byte @Nullable [] data, CreateOptions options) {
        boolean madeBefore = namespaceMade.get();
        CompletableFuture<CreateResult> first = createOnce(target, data, options);
        CompletableFuture<CreateResult> result = new CompletableFuture<>();
        first.whenComplete((created, error) -> {
            // The root can disappear at any time: Curator, or a recipe outside the namespace, may have created it as
            // a container. Clearing the flag also retries the creates of descendants that follow this one.
            if (error instanceof NoNodeException
                    && target.lastIndexOf('/') <= chroot.prefix().length()) {
                namespaceMade.set(false);
            }
            if (error instanceof NoNodeException && !(madeBefore && namespaceMade.get())) {
                makeNamespace().whenComplete((made, failure) -> {
                    if (failure == null) {
                        namespaceMade.set(true);
                        pass(createOnce(target, data, options), result);
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
            } else {
                if (error == null) {
                    namespaceMade.set(true);
                }
                pass(first, result);
            }
        });
        return result;
    }

    private CompletableFuture<?> makeNamespace() {
        return new ParentCreator(this, chroot.prefix(), null, CreateOptions.DEFAULT).ensureExists();
    }

    @Override
    public boolean containsRoot(String server) {
        return ZnodePath.isWithin(chroot.toServer(ZnodePath.ROOT), server);
    }

    /** Returns the stat of a znode by its server path, which may be part of the chroot. */
    @Override
    public CompletableFuture<Optional<Stat>> existsOnServer(String server) {
        OpRequest request = new Exists.Request(server, false);
        String path = chroot.toClient(server);
        RequestFuture<Optional<Stat>> future = begin(request, path, (body, zxid) -> ResponseMapper.exists(body));
        submit(Operation.of(request, server, path, deadline(), future));
        return future;
    }

    private static <T> void pass(CompletableFuture<T> from, CompletableFuture<T> to) {
        from.whenComplete((value, error) -> {
            if (error == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(error);
            }
        });
    }

    /** Creates one znode by its server path, which may be part of the chroot. */
    @Override
    public CompletableFuture<CreateResult> createOnce(String server, byte @Nullable [] data, CreateOptions options) {
        String prefix = options.protectedId() == null ? null : protectedPrefix(options.protectedId());
        String path = chroot.toClient(server);
        OpRequest request;
        try {
            request = RequestMapper.create(server, data, options, aclOf(server, options));
        } catch (IllegalArgumentException e) {
            // Fail the future instead of throwing: this may be a later step that runs in a callback.
            return CompletableFuture.failedFuture(e);
        }
        RequestFuture<CreateResult> future = begin(request, path, (body, zxid) -> ResponseMapper.created(body, chroot));
        submit(Operation.of(request, server, path, deadline(), future).withProtectedPrefix(prefix));
        return future;
    }

    private void submit(Operation operation) {
        if (receipts && Receipts.supports(operation.request())) {
            operation.requireReceipt(aclOfReceipts());
        }
        driver.submit(operation);
    }

    private List<Acl> aclOfReceipts() {
        try {
            return aclOf(sessionRoot.toServer(Receipts.PARENT), CreateOptions.DEFAULT);
        } catch (IllegalArgumentException e) {
            // The provider knows only the application's own paths. The server refuses an empty ACL, upon which the
            // client warns and writes without receipts.
            return List.of();
        }
    }

    private <T> RequestFuture<T> begin(OpRequest request, @Nullable String path, RequestFuture.Answer<T> answer) {
        RequestListener.Pending pending = null;
        if (listener != null) {
            try {
                pending = listener.onStart(request.op().spec().userName(), path);
            } catch (Throwable e) {
                LOG.warn("request listener failed: listener={}", listener, e);
            }
        }
        return new RequestFuture<>(answer, pending, caller, abandoned);
    }

    private long deadline() {
        return driver.nowNanos() + timeout.toNanos();
    }

    private static String protectedPath(String path, CreateOptions options) {
        return options.protectedId() == null
                ? path
                : Arguments.anyPath(ZnodePath.child(
                        ZnodePath.parent(path), protectedPrefix(options.protectedId()) + ZnodePath.name(path)));
    }

    static String protectedPrefix(String protectedId) {
        return "_c_" + protectedId + "-";
    }
}
