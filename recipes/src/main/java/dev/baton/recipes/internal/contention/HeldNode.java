package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionState;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.ClientHooks;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.OrderedNotifier;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The node of an admitted participant, with its session and its state. Thread-safe. */
public final class HeldNode {
    private static final Logger LOG = SafeLogger.of(HeldNode.class);
    private static final int MARGIN = 16;
    private static final long MARGIN_NANOS_MAX = 250_000_000;

    private final ContentionDriver driver;
    private final BatonClient client;
    private final String path;
    private final long fencingToken;
    private final long sessionId;
    private final Callbacks callbacks;
    private final CompletableFuture<LostReason> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> revocation = new CompletableFuture<>();
    private volatile boolean warnsOfLoss = true;

    /** Null until the first listener, because most locks have none. Set only under the monitor. */
    private volatile @Nullable OrderedNotifier<LockState> states;

    /** Changed only under the monitor. */
    private volatile LockState state = LockState.HELD;

    HeldNode(
            ContentionDriver driver,
            BatonClient client,
            String path,
            long fencingToken,
            long sessionId,
            Callbacks callbacks) {
        this.driver = driver;
        this.client = client;
        this.path = path;
        this.fencingToken = fencingToken;
        this.sessionId = sessionId;
        this.callbacks = callbacks;
    }

    /** Returns the zxid that created the node. */
    public long fencingToken() {
        return fencingToken;
    }

    /** Returns the path of the node. */
    public String path() {
        return path;
    }

    /** Returns the id of the session that owns the node. */
    public long sessionId() {
        return sessionId;
    }

    /** Returns the callbacks of the recipe. */
    public Callbacks callbacks() {
        return callbacks;
    }

    /** Returns the view of the client for the library. */
    public BatonClient client() {
        return client;
    }

    public LockState state() {
        return state;
    }

    /** Returns whether the client can prove now that it holds the node. Sends no request. */
    public boolean isProven() {
        return state == LockState.HELD && client.state() == ConnectionState.CONNECTED && leaseNanos() > 0;
    }

    /** Returns the remaining session lease; 0 if the node is lost or released. */
    public long remainingNanos() {
        return isOver() ? 0 : Math.max(0, leaseNanos());
    }

    /**
     * Returns a future that completes with the reason when the node is lost. It never completes after a release. Code
     * that depends on it can run on the event loop.
     */
    public CompletableFuture<LostReason> lost() {
        return lost.copy();
    }

    /** Does the same when another client asks the participant to release its node. */
    public CompletableFuture<Void> revocation() {
        return revocation.copy();
    }

    /**
     * Adds a listener, which receives the current state first and then each change, in order. It can run on the event
     * loop, so it must be fast and run no code of the user.
     */
    public ListenerRegistration addListener(Consumer<LockState> listener) {
        ListenerRegistration registration;
        synchronized (this) {
            OrderedNotifier<LockState> notifier = states;
            if (notifier == null) {
                notifier = new OrderedNotifier<>(state);
                states = notifier;
            }
            registration = notifier.subscribe(listener);
        }
        deliver();
        return registration;
    }

    /**
     * Releases the node. Returns at once, and deletes the node in the background. The result is false if it was lost or
     * released before.
     */
    public boolean release() {
        if (!end(LockState.RELEASED)) {
            return false;
        }
        // first, since the next participant waits for it
        driver.abandon();
        deliver();
        return true;
    }

    /**
     * Gives up the node as lost. Listeners learn the reason before the client deletes the node. The result is false if
     * it was lost or released before.
     */
    public boolean giveUp(LostReason reason) {
        if (!end(LockState.LOST)) {
            return false;
        }
        // first: a task under the lock must stop before the next participant is admitted
        reportLoss(reason);
        driver.abandon();
        return true;
    }

    /**
     * Returns a future that completes, never exceptionally, when the node is deleted or certain to end with its
     * session.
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
    }

    /** Changes the state to lost, unless the node was lost or released before. */
    void lose(LostReason reason) {
        if (end(LockState.LOST)) {
            reportLoss(reason);
        }
    }

    private void reportLoss(LostReason reason) {
        deliver();
        lost.complete(reason);
        if (warnsOfLoss && reason != LostReason.CLIENT_CLOSED) {
            LOG.warn("the lock is lost reason={} {}", reason, this);
        }
    }

    /** Turns off the warning after a loss, for a recipe that logs its own. */
    public void logNoLoss() {
        warnsOfLoss = false;
    }

    void revocationRequested() {
        revocation.complete(null);
    }

    /** Returns whether the session lease is sufficient for an admission: at least a sixth of the session timeout. */
    boolean isFresh() {
        return client.state() == ConnectionState.CONNECTED
                && leaseNanos() >= client.sessionTimeout().toNanos() / 6;
    }

    /** Returns whether the participant must be suspended because its session lease is about to end. */
    boolean isSuspended() {
        return nanosUntilExpiring() <= 0;
    }

    /**
     * Returns the time until {@link #isSuspended()} can become true; the longest time if the participant does not hold
     * the node.
     */
    long nanosUntilExpiring() {
        long forListeners = Math.min(client.sessionTimeout().toNanos() / MARGIN, MARGIN_NANOS_MAX);
        return state == LockState.HELD ? leaseNanos() - forListeners : Long.MAX_VALUE;
    }

    /**
     * Returns how long the session certainly lives, in nanoseconds; 0 or less if that is uncertain. It reads the
     * session id before and after the lease. If the client has opened a new session in between, the lease belongs to
     * that one.
     */
    private long leaseNanos() {
        if (client.sessionId() != sessionId) {
            return 0;
        }
        long remaining = ClientHooks.leaseExpiryNanos(client) - System.nanoTime();
        return client.sessionId() == sessionId ? remaining : 0;
    }

    private boolean isOver() {
        LockState now = state;
        return now == LockState.LOST || now == LockState.RELEASED;
    }

    private void replace(LockState from, LockState to) {
        synchronized (this) {
            if (state != from) {
                return;
            }
            publish(to);
        }
        deliver();
    }

    /** Publishes a final state. The caller must call {@code deliver()}. */
    private boolean end(LockState last) {
        synchronized (this) {
            if (isOver()) {
                return false;
            }
            publish(last);
        }
        return true;
    }

    /** Changes the state. The caller holds the monitor. */
    private void publish(LockState next) {
        state = next;
        OrderedNotifier<LockState> notifier = states;
        if (notifier != null) {
            notifier.publish(next);
        }
    }

    private void deliver() {
        OrderedNotifier<LockState> notifier = states;
        if (notifier != null) {
            notifier.deliver();
        }
    }

    @Override
    public String toString() {
        return path + " token=" + fencingToken + " " + state;
    }
}
