package dev.baton.recipes.lock;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.DistributedLease;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.node.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** What the implementations of {@link LockHandle} and {@link MultiLockHandle} have in common. */
abstract class AbstractHandle implements DistributedLease {
    private static final CompletableFuture<?> NEVER_KEPT = CompletableFuture.completedFuture(true);

    /** The path of the lock, for error messages. */
    final String lockPath;

    final RecipeContext context;

    /** Runs this handle's listeners, and completes its futures that tell the holder to stop. */
    final Executor callbacks;

    /** Completes when a closing client need not wait for this handle; see {@link #keptByCaller}. */
    private volatile CompletableFuture<?> notInUse = NEVER_KEPT;

    AbstractHandle(String lockPath, RecipeContext context) {
        this.lockPath = lockPath;
        this.context = context;
        this.callbacks = context.newHolderQueue();
    }

    /** Returns the implementation of a handle that one of Baton's locks has returned. */
    static AbstractHandle of(LockHandle handle) {
        return (AbstractHandle) handle;
    }

    /**
     * Makes a closing client wait until the calling thread has released a handle. Each blocking acquisition passes its
     * result through this method.
     *
     * @throws ClientClosedException if the client has begun to close, and so may not wait
     */
    static <H extends DistributedLease> H keptByCaller(H handle) {
        ((AbstractHandle) handle).delayClose();
        return handle;
    }

    private void delayClose() {
        CompletableFuture<?> over = new CompletableFuture<>();
        notInUse = over;
        loss().thenAccept(reason -> {
            if (reason != LostReason.CLIENT_CLOSED) {
                over.complete(null);
            }
        });
        for (NodeHandle node : nodes()) {
            node.context.delayCloseForCaller(over);
            if (node.context.isClosing()) {
                release();
                throw Failures.withStackTrace(new ClientClosedException(
                        Failures.context("lock", lockPath, node.context.client()), Applied.NO));
            }
        }
    }

    /** Returns a future that completes when no closing client would wait for this handle. */
    final CompletableFuture<?> notInUse() {
        return notInUse;
    }

    /** Returns whether nobody else can have the lock, although it may count as lost, because a closing client waits. */
    final boolean isAwaitedByClose() {
        return !notInUse.isDone()
                && nodes().stream()
                        .allMatch(node -> node.held.remainingNanos() > 0
                                || (node.held.remainsWithSession() && node.context.isKeepingSession(node.sessionId())));
    }

    public final void release() {
        releaseZnodes();
        notInUse.complete(null);
    }

    /** Gives up this handle's share of its znodes, without implying that the holder has stopped its work. */
    abstract void releaseZnodes();

    /** Returns the handles of the single znodes, which can belong to different clients. */
    abstract List<NodeHandle> nodes();

    /** Returns the shared future behind {@link #lost()}. */
    abstract CompletableFuture<LostReason> loss();

    /** Returns the time until the handle is suspended, unless the lease is renewed first. */
    abstract long nanosUntilSuspension();

    /**
     * Listens to the state, bypassing the user's listeners. The listener receives the current state first.
     *
     * @param thread the executor that runs the listener
     */
    abstract ListenerRegistration follow(Executor thread, Consumer<LockState> listener);

    /**
     * Keeps the sessions behind this handle open until a task has returned; see {@link RecipeContext#keepSessionUntil}.
     */
    final void keepSessionUntil(CompletableFuture<?> returned) {
        nodes().forEach(node -> node.context.keepSessionUntil(returned, node.held::remainsWithSession));
    }

    public abstract CompletableFuture<LostReason> lost();

    public final ListenerRegistration addListener(Consumer<LockState> listener) {
        return follow(callbacks, listener);
    }

    public final void onLost(Consumer<LostReason> action) {
        lost().thenAccept(action).exceptionally(error -> {
            SafeLogger.of(LockHandle.class).warn("an onLost callback threw an exception lock={}", this, error);
            return null;
        });
    }
}
