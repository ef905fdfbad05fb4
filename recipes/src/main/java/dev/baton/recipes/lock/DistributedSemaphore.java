package dev.baton.recipes.lock;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.BatonClient;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.contention.ContentionSpec;
import dev.baton.recipes.internal.contention.SessionMonitor;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.AdmissionRule;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A limited number of permits, which all clients that use the same path of an ensemble share. Keep the
 * {@link LockHandle} that you acquire: only it releases the permits. The loss of one of its permits is the loss of all.
 * Thread-safe.
 *
 * <p>The semaphore is fair: acquisitions succeed in the order in which they reached the ensemble, whatever number of
 * permits they want. A waiting acquisition behaves like that of a {@link Mutex} when the connection breaks, the session
 * is lost or the client is closed. If it loses a znode before it has all its permits, it returns them and waits again,
 * behind the others.
 *
 * <p>All clients must use the same limit. {@link #on(BatonClient, String, String, int)} keeps it in a znode, so that it can change.
 *
 * <p>The znodes are those of Curator's {@code InterProcessSemaphoreV2}, so clients of both kinds share the permits.
 * Acquisitions wait in a queue at {@code <path>/locks}, which is a mutex. The first one creates an ephemeral znode
 * {@code _c_<uuid>-lease-<number>} below {@code <path>/leases} for each permit. It waits until the limit allows them,
 * and then leaves the queue.
 */
public final class DistributedSemaphore implements AutoCloseable {
    private static final String LABEL = "lease-";

    @SuppressWarnings("NullAway") // a CompletableFuture<Void> completes with null
    private static final CompletableFuture<Void> CONSTANT = CompletableFuture.completedFuture(null);

    private final BatonClient client;
    private final Callbacks callbacks;
    private final String path;
    private final String leases;
    private final int maxPermits;
    private final LockOptions options;
    private final Mutex queue;

    private final SessionMonitor monitor;
    private final ActiveAcquisitions activeAcquisitions = new ActiveAcquisitions();
    private final @Nullable LimitNode limitNode;

    private DistributedSemaphore(
            BatonClient client, String path, int maxPermits, @Nullable LimitNode node, LockOptions options) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.path = path;
        this.leases = ZnodePath.child(path, "leases");
        this.maxPermits = maxPermits;
        this.limitNode = node;
        this.options = options;
        this.queue = Mutex.on(this.client, ZnodePath.child(path, "locks"));
        this.monitor = new SessionMonitor(client, leases);
    }

    /**
     * Returns a semaphore with a constant limit. Sends no request.
     *
     * @param path any path except the root; only for this semaphore, without other children
     * @param maxPermits the number of permits, which must be the same in all clients; at least 1
     */
    @CheckReturnValue
    public static DistributedSemaphore on(BatonClient client, String path, int maxPermits) {
        return on(client, path, maxPermits, LockOptions.DEFAULT);
    }

    /**
     * Returns a semaphore with a constant limit and with options, which apply to the permits of each acquisition. Sends
     * no request.
     *
     * @param options the semaphore does not use the layout and the listener
     */
    @CheckReturnValue
    public static DistributedSemaphore on(BatonClient client, String path, int maxPermits, LockOptions options) {
        if (maxPermits < 1) {
            throw new IllegalArgumentException("maxPermits is " + maxPermits + "; it must be at least 1");
        }
        return new DistributedSemaphore(client, RecipeUtils.path(path), maxPermits, null, options);
    }

    /**
     * Returns a semaphore whose limit is in a znode. Sends no request, see {@link #start}. The data are those of
     * Curator's {@code SharedCount}: four bytes, the highest first.
     *
     * <p>A larger limit admits waiting acquisitions. A smaller limit takes no permits away, but the semaphore grants no
     * new ones until enough have been released. Acquisitions wait until the client has read the limit.
     *
     * @param limitPath the path of the limit; not below {@code path}
     * @param maxPermits the limit while this znode does not exist
     */
    @CheckReturnValue
    public static DistributedSemaphore on(BatonClient client, String path, String limitPath, int maxPermits) {
        return on(client, path, limitPath, maxPermits, LockOptions.DEFAULT);
    }

    /**
     * Returns a semaphore whose limit is in a znode, with options, see
     * {@link #on(BatonClient, String, int, LockOptions)}.
     */
    @CheckReturnValue
    public static DistributedSemaphore on(
            BatonClient client, String path, String limitPath, int maxPermits, LockOptions options) {
        LimitNode node = new LimitNode(ClientHooks.onEventLoop(client), RecipeUtils.path(limitPath), maxPermits);
        return new DistributedSemaphore(client, RecipeUtils.path(path), maxPermits, node, options);
    }

    /**
     * Follows a shared limit until {@link #close}. Returns at once. The first acquisition or read of the limit starts to
     * follow it, too. A second call does nothing, and a constant limit needs none.
     */
    public DistributedSemaphore start() {
        if (limitNode != null) {
            limitNode.follow(activeAcquisitions::ruleChanged);
        }
        return this;
    }

    /** Returns the path of the semaphore. */
    public String path() {
        return path;
    }

    /**
     * Returns the number of permits that this client knows. A shared limit has its initial value until the client has
     * read it.
     */
    public int maxPermits() {
        start();
        return limitNode == null ? maxPermits : limitNode.value();
    }

    /**
     * Changes a shared limit for all clients.
     *
     * @param newMax the number of permits; 0 admits no further acquisition
     * @throws IllegalStateException if the limit of this semaphore is constant
     */
    public void setMaxPermits(int newMax) throws InterruptedException {
        RecipeUtils.await(client, () -> setMaxPermitsAsync(newMax));
    }

    /** Changes a shared limit for all clients, as {@link #setMaxPermits}. */
    @CheckReturnValue
    public CompletableFuture<Void> setMaxPermitsAsync(int newMax) {
        if (limitNode == null) {
            throw new IllegalStateException("the limit of " + this
                    + " is constant; give DistributedSemaphore.on the path of a limit to change it");
        }
        if (newMax < 0) {
            throw new IllegalArgumentException("maxPermits is " + newMax + "; it must not be negative");
        }
        return callbacks.unwrappedResult(limitNode.set(newMax));
    }

    /** Acquires one permit, see {@link #acquire(int, Duration)}. */
    @CheckReturnValue
    public LockHandle acquire(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> acquireAsync(timeout), LockHandle::release);
    }

    /** Does the same as {@link #acquire(Duration)} and returns a future. Cancel it to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(Duration timeout) {
        return acquireAsync(1, timeout);
    }

    /**
     * Acquires permits, all together, and waits for them if necessary. Keep the handle: only it releases the permits.
     *
     * <p>The fencing token is larger than those of all earlier acquisitions. But clients that hold permits at the same
     * time have different tokens. So a resource can reject smaller tokens only if one handle has all permits.
     *
     * @param permits how many; at least 1. A number above the limit waits until the limit has grown
     * @param timeout how long to wait at most, including the time without a connection; positive
     * @throws LockTimeoutException if the time is up
     * @throws InterruptedException if the thread is interrupted; then this call leaves no permits behind
     */
    @CheckReturnValue
    public LockHandle acquire(int permits, Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> acquireAsync(permits, timeout), LockHandle::release);
    }

    /** Does the same as {@link #acquire(int, Duration)} and returns a future. Cancel it to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<LockHandle> acquireAsync(int permits, Duration timeout) {
        return callbacks.result(waitFor(permits, timeout), LockHandle::release);
    }

    /** Acquires one permit if it is available and no other acquisition waits. */
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire() throws InterruptedException {
        return RecipeUtils.await(client, () -> tryAcquireAsync(), taken -> taken.ifPresent(LockHandle::release));
    }

    /** Does the same as {@link #tryAcquire()} and returns a future. Cancel it to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync() {
        return tryAcquireAsync(1, Duration.ZERO);
    }

    /** Acquires permits if they are available and no other acquisition waits. */
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(int permits) throws InterruptedException {
        return RecipeUtils.await(client, () -> tryAcquireAsync(permits), taken -> taken.ifPresent(LockHandle::release));
    }

    /** Does the same as {@link #tryAcquire(int)} and returns a future. Cancel it to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(int permits) {
        return tryAcquireAsync(permits, Duration.ZERO);
    }

    /** Acquires one permit if that succeeds in time, see {@link #tryAcquire(int, Duration)}. */
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(Duration timeout) throws InterruptedException {
        return RecipeUtils.await(client, () -> tryAcquireAsync(timeout), taken -> taken.ifPresent(LockHandle::release));
    }

    /** Does the same as {@link #tryAcquire(Duration)} and returns a future. Cancel it to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(Duration timeout) {
        return tryAcquireAsync(1, timeout);
    }

    /**
     * Acquires permits if that succeeds in time. Otherwise as {@link #acquire(int, Duration)}.
     *
     * @param timeout how long to wait at most. With zero the call waits only for a server, and throws
     *     {@link LockTimeoutException} after the timeout of the client
     * @return the handle, or empty if the time is up
     */
    @CheckReturnValue
    public Optional<LockHandle> tryAcquire(int permits, Duration timeout) throws InterruptedException {
        return RecipeUtils.await(
                client, () -> tryAcquireAsync(permits, timeout), taken -> taken.ifPresent(LockHandle::release));
    }

    /** Does the same as {@link #tryAcquire(int, Duration)} and returns a future. Cancel it to stop waiting. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockHandle>> tryAcquireAsync(int permits, Duration timeout) {
        CompletableFuture<Optional<LockHandle>> outcome = timeout.isZero()
                ? new PermitAcquisition(this, checked(permits), false, client.operationTimeout()).start()
                : LockFailures.emptyAfterTimeout(waitFor(permits, timeout));
        return callbacks.result(outcome, taken -> taken.ifPresent(LockHandle::release));
    }

    private CompletableFuture<LockHandle> waitFor(int permits, Duration timeout) {
        return RecipeUtils.mapped(
                new PermitAcquisition(this, checked(permits), true, timeout).start(),
                Optional::orElseThrow,
                LockHandle::release);
    }

    private int checked(int count) {
        if (count < 1) {
            throw new IllegalArgumentException("permits is " + count + "; it must be at least 1");
        }
        if (limitNode != null && limitNode.isClosed()) {
            throw closed();
        }
        return count;
    }

    /**
     * Returns how many permits are taken, as the connected server knows it. This includes those that the first waiting
     * acquisition wants.
     */
    public int permitsTaken() throws InterruptedException {
        return RecipeUtils.await(client, this::permitsTakenAsync);
    }

    /** Returns how many permits are taken, as {@link #permitsTaken()}. */
    @CheckReturnValue
    public CompletableFuture<Integer> permitsTakenAsync() {
        return callbacks.unwrappedResult(client.existsAsync(leases)
                .thenApply(stat -> stat.map(s -> s.numChildren()).orElse(0)));
    }

    /**
     * Returns one entry for each permit, in order, as the connected server knows them. Entries behind the limit belong
     * to the first waiting acquisition.
     */
    public List<LockParticipant> participants() throws InterruptedException {
        return RecipeUtils.await(client, this::participantsAsync);
    }

    /** Returns one entry for each permit, as {@link #participants()}. */
    @CheckReturnValue
    public CompletableFuture<List<LockParticipant>> participantsAsync() {
        return callbacks.result(LockParticipants.list(client, leases));
    }

    /**
     * Asks the client that has had a permit for the longest time to release it, see
     * {@link LockHandle#revocationRequested()}.
     *
     * @return the holder that received the request, or empty if there is none
     */
    public Optional<LockParticipant> requestRevocation() throws InterruptedException {
        return RecipeUtils.await(client, this::requestRevocationAsync);
    }

    /** Asks a holder to release its permit, as {@link #requestRevocation()}. */
    @CheckReturnValue
    public CompletableFuture<Optional<LockParticipant>> requestRevocationAsync() {
        return callbacks.unwrappedResult(LockParticipants.revokeFirst(client, leases));
    }

    /**
     * Stops following a shared limit; a semaphore with a constant limit ignores the call. Waiting and later
     * acquisitions fail with {@link IllegalStateException}. Permits that are held stay.
     */
    @Override
    public void close() {
        if (limitNode != null) {
            limitNode.close();
            activeAcquisitions.acquisitions().forEach(acquisition -> acquisition.fail(closed()));
        }
    }

    private IllegalStateException closed() {
        return new IllegalStateException(this + " is closed");
    }

    /** Registers an acquisition, which {@link #close} ends. */
    void begin(PermitAcquisition acquisition) {
        if (limitNode != null) {
            activeAcquisitions.begin(acquisition);
            if (limitNode.isClosed()) {
                acquisition.fail(closed());
            }
        }
    }

    BatonClient client() {
        return client;
    }

    /** Returns the queue for an acquisition. Another thread can have begun it, so the owner has its trace. */
    FencedLock queueFor(LockOwner owner) {
        return queue.with(LockOptions.DEFAULT.withOwner(owner));
    }

    SessionMonitor monitor() {
        return monitor;
    }

    ActiveAcquisitions activeAcquisitions() {
        return activeAcquisitions;
    }

    LockOptions options() {
        return options;
    }

    /** Returns a future that completes when the limit is known, or when the client or the semaphore is closed. */
    CompletableFuture<Void> limitKnown() {
        start();
        return limitNode == null ? CONSTANT : limitNode.known();
    }

    String limitPath() {
        return limitNode == null ? path : limitNode.path();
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
