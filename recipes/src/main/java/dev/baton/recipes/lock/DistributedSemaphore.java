package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.LocalParticipants;
import dev.baton.recipes.internal.contention.ParentPath;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A counting semaphore whose permits are shared by all clients that use the same path in an ensemble. Keep the
 * {@link LockHandle} that you acquire, because it is the only way to release the permits. If a handle loses one of its
 * permits, it loses all of them. Thread-safe.
 *
 * <p>The semaphore is fair: acquisitions succeed in the order in which they reached the ensemble, regardless of how
 * many permits they request. The exception is a call that does not wait, or whose timeout is under two seconds and has
 * expired. Such a call never overtakes the first waiting acquisition, but can take a free permit before the next one
 * has moved up.
 *
 * <p>A waiting acquisition behaves like that of a {@link Mutex} when the connection is lost, the session expires or the
 * client is closed. If it loses a znode before it has all its permits, it returns them and goes to the back of the
 * queue.
 *
 * <p>All clients must use the same limit. {@link #on(BatonClient, String, String, int)} stores the limit in a znode, so
 * that it can be changed at run time.
 *
 * <p>The znode layout is that of Curator's {@code InterProcessSemaphoreV2}, so Baton and Curator clients can share the
 * permits. Acquisitions queue on a mutex at {@code <path>/locks}. The one at the head creates an ephemeral znode
 * {@code _c_<uuid>-lease-<number>} under {@code <path>/leases} for each permit, waits until they are within the limit,
 * and then leaves the queue.
 */
public final class DistributedSemaphore implements AutoCloseable {
    private static final String LABEL = "lease-";

    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    private static final CompletableFuture<Void> CONSTANT = CompletableFuture.completedFuture(null);

    private final RecipeContext context;
    private final BatonClient client;
    private final String path;
    private final String leases;
    private final int maxPermits;
    private final LockOptions options;
    private final Mutex queue;

    private final @Nullable LimitNode limitNode;
    private final Set<PermitAcquisition> acquisitions = new LinkedHashSet<>();
    private volatile boolean closed;

    private DistributedSemaphore(
            BatonClient client, String path, int maxPermits, @Nullable String limitPath, LockOptions options) {
        this.context = RecipeContext.of(client);
        this.client = context.client();
        this.path = path;
        this.leases = ZnodePath.child(path, "leases");
        this.maxPermits = maxPermits;
        this.limitNode = limitPath == null
                ? null
                : new LimitNode(
                        this.client,
                        limitPath,
                        maxPermits,
                        () -> acquisitions.forEach(PermitAcquisition::limitChanged));
        this.options = options;
        this.queue = Mutex.on(this.client, ZnodePath.child(path, "locks"));
    }

    /**
     * Returns a semaphore with a fixed limit. Sends no request.
     *
     * @param path any path except the root; it must be dedicated to this semaphore and have no other children
     * @param maxPermits the number of permits, which must be the same in all clients; at least 1
     */
    @CheckReturnValue
    public static DistributedSemaphore on(BatonClient client, String path, int maxPermits) {
        return on(client, path, maxPermits, LockOptions.DEFAULT);
    }

    /**
     * Returns a semaphore with a fixed limit and with options that apply to the permits of each acquisition. Sends no
     * request.
     *
     * @param options the options; a semaphore does not use the layout or the listener
     */
    @CheckReturnValue
    public static DistributedSemaphore on(BatonClient client, String path, int maxPermits, LockOptions options) {
        Objects.requireNonNull(options, "options");
        Arguments.atLeast("maxPermits", maxPermits, 1);
        return new DistributedSemaphore(client, Arguments.path(path), maxPermits, null, options);
    }

    /**
     * Returns a semaphore whose limit is stored in a znode. Sends no request. The client watches that znode from the
     * first use until {@link #close}. {@link #setMaxPermits} writes a four-byte big-endian integer, which is the only format that
     * Curator's {@code SharedCount} reads. Data that is all printable ASCII, except for final line breaks and tabs, is text:
     * digits are that number, and anything else is unreadable. The semaphore then keeps the last limit that it has read.
     * If there is none, acquisitions fail with {@link dev.baton.recipes.node.MalformedValueException}.
     *
     * <p>Raising the limit admits waiting acquisitions. Lowering it revokes no permits, but no new ones are granted
     * until enough have been released. Acquisitions wait until the client has read the limit.
     *
     * @param limitPath the path of the znode that stores the limit; must not be under {@code path}
     * @param maxPermits the limit to use while that znode does not exist
     */
    @CheckReturnValue
    public static DistributedSemaphore on(BatonClient client, String path, String limitPath, int maxPermits) {
        return on(client, path, limitPath, maxPermits, LockOptions.DEFAULT);
    }

    /**
     * Returns a semaphore whose limit is stored in a znode, with options as in {@link #on(BatonClient, String, int,
     * LockOptions)}.
     */
    @CheckReturnValue
    public static DistributedSemaphore on(
            BatonClient client, String path, String limitPath, int maxPermits, LockOptions options) {
        Objects.requireNonNull(options, "options");
        Arguments.atLeast("maxPermits", maxPermits, 0);
        return new DistributedSemaphore(client, Arguments.path(path), maxPermits, Arguments.path(limitPath), options);
    }

    /** Starts watching a shared limit, unless it is already being watched. */
    private void followLimit() {
        if (limitNode != null) {
            context.runOnLoop(limitNode::follow);
        }
    }

    /** Returns the path of the semaphore. */
    public String path() {
        return path;
    }

    /**
     * Returns the limit as last seen by this client. A shared limit has its initial value until the client has read it.
     */
    public int maxPermits() {
        followLimit();
        return limitNode == null ? maxPermits : limitNode.value();
    }

    /**
     * Changes a shared limit for all clients.
     *
     * @param newMax the number of permits; 0 blocks all further acquisitions
     * @throws IllegalStateException if this semaphore has a fixed limit
     * @throws IllegalArgumentException if the number is one of those above 500 million whose four bytes are text.
     *     {@code Integer.MAX_VALUE} is not
     */
    public void setMaxPermits(int newMax) {
        context.awaitWrite("setMaxPermits", path, () -> setMaxPermitsAsync(newMax));
    }

    /** Asynchronous version of {@link #setMaxPermits}. */
    @CheckReturnValue
    public CompletableFuture<Void> setMaxPermitsAsync(int newMax) {
        if (limitNode == null) {
            throw new IllegalStateException("the limit of " + this
                    + " is fixed; to make it adjustable, pass a limit path to DistributedSemaphore.on");
        }
        Arguments.atLeast("maxPermits", newMax, 0);
        byte[] data = limitNode.encode(newMax);
        return context.call(() -> limitNode.set(data));
    }

    /** Acquires one permit. See {@link #acquire(int, Duration)}. */
    @CheckReturnValue
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        return AbstractHandle.keptByCaller(context.await(() -> acquireAsync(timeout)));
    }

    /** Asynchronous version of {@link #acquire(Duration)}. Cancel the future to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(Duration timeout) {
        return acquireAsync(1, timeout);
    }

    /**
     * Acquires the given number of permits, all or none, waiting if necessary. Keep the handle, because it is the only
     * way to release the permits.
     *
     * <p>The fencing token is larger than those of all earlier acquisitions. However, concurrent holders have different
     * tokens, so a resource can reject smaller tokens only if a single handle holds all the permits.
     *
     * @param permits the number of permits; at least 1. A request for more than the limit waits until the limit is
     *     raised
     * @param timeout the maximum time to wait, including time spent disconnected; positive
     * @throws LockTimeoutException if the timeout expires
     * @throws InterruptedException if the thread is interrupted, in which case no permits remain held
     */
    @CheckReturnValue
    public LockHandle acquire(int permits, Duration timeout) throws InterruptedException {
        return AbstractHandle.keptByCaller(context.await(() -> acquireAsync(permits, timeout)));
    }

    /** Asynchronous version of {@link #acquire(int, Duration)}. Cancel the future to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(int permits, Duration timeout) {
        PermitAcquisition acquisition =
                new PermitAcquisition(this, checked(permits), true, Arguments.positive(timeout), true);
        return context.callNow(
                () -> Futures.mapped(begin(acquisition), Optional::orElseThrow, LockHandle::release),
                LockHandle::release);
    }

    /** Acquires one permit if it is available and no blocked acquisition needs it. */
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire() {
        return context.awaitRead("tryAcquire", path, () -> tryAcquireAsync()).map(AbstractHandle::keptByCaller);
    }

    /** Asynchronous version of {@link #tryAcquire()}. Cancel the future to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return tryAcquireAsync(1, Duration.ZERO);
    }

    /**
     * Acquires permits if they are available and no blocked acquisition needs them. Concurrent calls that together
     * request more than is available can all fail.
     */
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(int permits) {
        return context.awaitRead("tryAcquire", path, () -> tryAcquireAsync(permits))
                .map(AbstractHandle::keptByCaller);
    }

    /** Asynchronous version of {@link #tryAcquire(int)}. Cancel the future to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(int permits) {
        return tryAcquireAsync(permits, Duration.ZERO);
    }

    /** Acquires one permit if it becomes available before the timeout. See {@link #tryAcquire(int, Duration)}. */
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        return context.await(timeout, () -> tryAcquireAsync(timeout)).map(AbstractHandle::keptByCaller);
    }

    /** Asynchronous version of {@link #tryAcquire(Duration)}. Cancel the future to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout) {
        return tryAcquireAsync(1, timeout);
    }

    /**
     * Acquires permits if they become available before the timeout. Otherwise behaves like {@link #acquire(int,
     * Duration)}.
     *
     * @param timeout the maximum time to wait. If zero, the call waits only for a server, and throws
     *     {@link LockTimeoutException} if none replies within the client's timeout
     * @return the handle, or empty if the timeout expires
     */
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(int permits, Duration timeout) throws InterruptedException {
        return context.await(timeout, () -> tryAcquireAsync(permits, timeout)).map(AbstractHandle::keptByCaller);
    }

    /** Asynchronous version of {@link #tryAcquire(int, Duration)}. Cancel the future to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(int permits, Duration timeout) {
        PermitAcquisition acquisition = timeout.isZero()
                ? new PermitAcquisition(this, checked(permits), false, client.operationTimeout(), true)
                : new PermitAcquisition(this, checked(permits), true, Arguments.positive(timeout), false);
        return context.callNow(() -> begin(acquisition), taken -> taken.ifPresent(LockHandle::release));
    }

    private CompletableFuture<Optional<LockHandle>> begin(PermitAcquisition acquisition) {
        return Waits.whenRoom(context, acquisition.left(), left -> start(acquisition), acquisition::foundNoRoom);
    }

    private CompletableFuture<Optional<LockHandle>> start(PermitAcquisition acquisition) {
        if (closed) {
            throw closed();
        }
        acquisitions.add(acquisition);
        CompletableFuture<Optional<LockHandle>> outcome = acquisition.start();
        outcome.whenComplete((permits, error) -> acquisitions.remove(acquisition));
        return outcome;
    }

    private int checked(int count) {
        Arguments.atLeast("permits", count, 1);
        if (closed) {
            throw closed();
        }
        return count;
    }

    /**
     * Returns the number of permits taken, as seen by the connected server. This includes the permits requested by the
     * first waiting acquisition.
     */
    public int permitsTaken() {
        return context.awaitRead("permitsTaken", path, this::permitsTakenAsync);
    }

    /** Asynchronous version of {@link #permitsTaken()}. */
    @CheckReturnValue
    public CompletableFuture<Integer> permitsTakenAsync() {
        return context.call(() -> client.existsAsync(leases)
                .thenApply(stat -> stat.map(s -> s.numChildren()).orElse(0)));
    }

    /**
     * Returns one entry per permit, in order, as seen by the connected server. Entries beyond the limit belong to the
     * first waiting acquisition.
     */
    public List<LockParticipant> participants() {
        return context.awaitRead("participants", path, this::participantsAsync);
    }

    /** Asynchronous version of {@link #participants()}. */
    @CheckReturnValue
    public CompletableFuture<List<LockParticipant>> participantsAsync() {
        return context.call(() -> LockParticipants.list(client, leases));
    }

    /**
     * Asks the client that has held a permit longest to release it. See {@link LockHandle#revocationRequested()}.
     *
     * @return the holder that received the request, or empty if there is none
     */
    public Optional<LockParticipant> requestRevocation() {
        return context.awaitWrite("requestRevocation", path, this::requestRevocationAsync);
    }

    /** Asynchronous version of {@link #requestRevocation()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockParticipant>> requestRevocationAsync() {
        return context.call(view -> LockParticipants.revokeFirst(view, leases));
    }

    /**
     * Stops watching a shared limit. Waiting and subsequent acquisitions fail with {@link IllegalStateException};
     * permits already held are not released. Has no effect on a semaphore with a fixed limit.
     */
    @Override
    public void close() {
        if (limitNode != null) {
            closed = true;
            context.execute(() -> {
                List.copyOf(acquisitions).forEach(acquisition -> acquisition.fail(closed()));
                limitNode.close();
            });
        }
    }

    private IllegalStateException closed() {
        return new IllegalStateException(this + " is closed");
    }

    BatonClient client() {
        return client;
    }

    /** Returns the mutex on which an acquisition queues. Its znode identifies the caller. */
    FencedLock queueFor(LockOwner owner) {
        return queue.with(LockOptions.DEFAULT.forCaller(owner, null));
    }

    /** Returns whether this client has not used the semaphore recently, in which case it is probably uncontended. */
    boolean isNewName() {
        return ParentPath.isNew(context, queue.path());
    }

    RecipeContext context() {
        return context;
    }

    LockOptions options() {
        return options;
    }

    /** Returns a future that completes when the limit is known, or when the client or the semaphore is closed. */
    CompletableFuture<Void> limitKnown() {
        followLimit();
        return limitNode == null ? CONSTANT : limitNode.known();
    }

    String describeWaitForLimit() {
        return Objects.requireNonNull(limitNode).describeWait();
    }

    void requireReadableLimit() {
        if (limitNode != null) {
            limitNode.requireReadable();
        }
    }

    /** Returns this client's participant that is waiting for a permit at the head of the queue, or null. */
    @Nullable
    ContentionDriver headOfQueue() {
        return LocalParticipants.longestWaiting(context, leases);
    }

    /** Describes the holders that blocked an acquisition until it timed out; see {@link TimeoutReport#ofSemaphore}. */
    CompletableFuture<TimeoutReport> describeHolders(@Nullable ContentionDriver waiter, Thread caller) {
        return TimeoutReport.ofSemaphore(client, leases, queue.path(), maxPermits(), waiter, caller);
    }

    ContentionSpec contest(boolean waits, Duration timeout, LockOwner owner) {
        return ContentionSpec.of(leases, LABEL, AdmissionRule.limited(limit()), waits, timeout)
                .withData(owner::encode);
    }

    private AdmissionRule.Limit limit() {
        LimitNode node = limitNode;
        return node == null ? () -> maxPermits : node::grantable;
    }

    @Override
    public String toString() {
        return "DistributedSemaphore[" + path + "]";
    }
}
