package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Listeners;
import dev.baton.recipes.internal.statemachine.ContentionMachine;
import dev.baton.wire.path.ZnodePath;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The znode of an admitted participant, with its session and state.
 *
 * <p>Thread-safe, because a stalled event loop must never make the znode look held. Any thread can check the lease or
 * release the znode, and the {@link LeaseWatchdog} suspends it shortly before the lease expires. That is the only
 * warning: listeners receive it, and tasks are cancelled by it.
 */
public final class HeldNode {
    private static final SafeLogger LOG = SafeLogger.of(HeldNode.class);

    private final ContentionDriver driver;
    private final BatonClient client;
    private final String path;
    private final long fencingToken;
    private final long sessionId;
    private final SessionLease lease;
    private final LeaseWatchdog watchdog;
    private final RecipeContext context;
    private final CompletableFuture<LostReason> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> revocation = new CompletableFuture<>();
    private volatile boolean warnsOfLoss = true;

    private final Listeners<LockState> states = new Listeners<>(LockState.HELD);

    /** Written only while holding the monitor. */
    private volatile LockState state = LockState.HELD;

    HeldNode(
            ContentionDriver driver,
            RecipeContext context,
            LeaseWatchdog watchdog,
            String path,
            long fencingToken,
            long sessionId) {
        this.driver = driver;
        this.client = context.client();
        this.path = path;
        this.fencingToken = fencingToken;
        this.sessionId = sessionId;
        this.lease = new SessionLease(context, sessionId);
        this.watchdog = watchdog;
        this.context = context;
    }

    /** Returns the zxid that created the node, or the token of the node that it replaced. */
    public long fencingToken() {
        return fencingToken;
    }

    /**
     * Returns an {@code ExclusiveHold} for this znode, for use by a fence in another system.
     *
     * @throws IllegalStateException if the recipe admits several holders at a time
     */
    public ExclusiveHold exclusiveHold() {
        if (!driver.isExclusive()) {
            throw new IllegalStateException("cannot fence " + path + ": it is a read lock or a semaphore permit, whose"
                    + " holders run at the same time with different tokens. Use a mutex or the write lock");
        }
        return new ZnodeHold(client, ZnodePath.parent(path), path, fencingToken, sessionId);
    }

    /** Returns the path of the znode. */
    public String path() {
        return path;
    }

    /** Returns the id of the session that owns the znode. */
    public long sessionId() {
        return sessionId;
    }

    /** Returns the context of the recipe. */
    public RecipeContext context() {
        return context;
    }

    /** Returns the view of the client that recipes use internally. */
    public BatonClient client() {
        return client;
    }

    /** Returns the state. A znode whose lease has expired is suspended, even if the event loop has not noticed yet. */
    public LockState state() {
        LockState now = state;
        return now == LockState.HELD && !lease.isProven() ? LockState.SUSPENDED : now;
    }

    /** Returns whether the client can currently prove that it holds the znode. Sends no request. */
    public boolean isProven() {
        return state() == LockState.HELD;
    }

    /** Returns the remaining session lease, or 0 if the znode has been lost or released. */
    public long remainingNanos() {
        return isLostOrReleased() ? 0 : lease.remainingNanos();
    }

    /** Returns whether the znode lasts until its session ends. Closing the client loses it, but does not delete it. */
    public boolean remainsWithSession() {
        return !isLostOrReleased() || lost.getNow(null) == LostReason.CLIENT_CLOSED;
    }

    /** Returns the time until the znode is suspended, unless the lease is renewed first. */
    public long nanosUntilSuspension() {
        return Math.max(0, remainingNanos() - lease.marginNanos());
    }

    /**
     * Returns a future that completes on the event loop, with the reason, when the znode is lost. It never completes
     * after a release. The future is shared, because a copy would be retained for each call; do not complete it.
     */
    public CompletableFuture<LostReason> lost() {
        return lost;
    }

    /** Returns a shared future that completes on the event loop when another client requests revocation. */
    public CompletableFuture<Void> revocation() {
        return revocation;
    }

    /** Adds a listener as {@link Listeners#add} does. It receives the current state first and then each change. */
    public synchronized ListenerRegistration addListener(Executor thread, Consumer<LockState> listener) {
        checkLease(); // a task must not start within the margin, even if the watchdog is late
        return states.add(thread, listener);
    }

    /** Suspends the znode if the session lease is about to expire, and otherwise schedules the next check. */
    void checkLease() {
        checkLease(/* graceNanos= */ 0);
    }

    /** Like {@link #checkLease()}, but puts off a suspension for the given time. */
    synchronized void checkLease(long graceNanos) {
        if (state != LockState.HELD) {
            return;
        }
        long nanos = Math.max(nanosUntilSuspension(), graceNanos);
        if (nanos > 0) {
            // Check in between too, because the lease shrinks if another server grants a shorter session timeout.
            watchdog.watch(this, Math.min(nanos, SessionLease.renewalPeriodNanos(client)));
        } else {
            suspend();
            // Have the state machine re-read the znode. The lock is held again if the znode is unchanged.
            driver.enqueue(ContentionMachine::leaseExpiring);
        }
    }

    /**
     * Releases the znode. Returns immediately and deletes it in the background. Returns false if it was already lost or
     * released.
     */
    public synchronized boolean release() {
        if (isLostOrReleased()) {
            return false;
        }
        state = LockState.RELEASED;
        driver.abandon(); // start the delete before notifying listeners, because the next participant is waiting
        publishState();
        return true;
    }

    /**
     * Abandons the znode and marks it as lost. Must be called on the event loop. Listeners learn the reason before the
     * client deletes the znode. Returns false if it was already lost or released.
     */
    public boolean giveUp(LostReason reason) {
        if (!markLost()) {
            return false;
        }
        // Report the loss before deleting the znode, because a task running under the lock must be cancelled before the
        // next participant is admitted.
        reportLoss(reason);
        driver.abandon();
        return true;
    }

    /**
     * Returns a future that completes, never exceptionally, when the znode is deleted or is certain to disappear with
     * its session.
     */
    public CompletableFuture<Void> gone() {
        return driver.finished();
    }

    /** Changes the state from held to suspended. */
    void suspend() {
        replace(LockState.HELD, LockState.SUSPENDED);
    }

    /** Changes the state from suspended to held. */
    void resume() {
        replace(LockState.SUSPENDED, LockState.HELD);
        checkLease();
    }

    /** Changes the state to lost, unless the znode has already been lost or released. */
    void lose(LostReason reason) {
        if (markLost()) {
            reportLoss(reason);
        }
    }

    private void reportLoss(LostReason reason) {
        lost.complete(reason);
        if (warnsOfLoss && reason != LostReason.CLIENT_CLOSED) {
            LOG.warn("the lock is lost reason={} {}", reason, this);
        }
    }

    /** Suppresses the warning on loss, for recipes that log their own. */
    public void suppressLossWarning() {
        warnsOfLoss = false;
    }

    void revocationRequested() {
        revocation.complete(null);
    }

    private boolean isLostOrReleased() {
        LockState now = state;
        return now == LockState.LOST || now == LockState.RELEASED;
    }

    private synchronized void replace(LockState from, LockState to) {
        if (state == from) {
            state = to;
            publishState();
        }
    }

    private synchronized boolean markLost() {
        if (isLostOrReleased()) {
            return false;
        }
        state = LockState.LOST;
        publishState();
        return true;
    }

    private synchronized void publishState() {
        if (state != LockState.HELD) {
            watchdog.unwatch(this);
        }
        states.publish(state);
    }

    @Override
    public String toString() {
        return path + " token=" + fencingToken + " " + state;
    }
}
