package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.LockHandle;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.Followable;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeLossReason;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** The handle of a lock with one znode. */
final class NodeHandle implements LockHandle, Followable<LockState> {
    private static final Logger LOG = SafeLogger.of(Mutex.class);

    private final HeldNode held;
    private final CompletableFuture<LostReason> lost;

    NodeHandle(HeldNode held) {
        this.held = held;
        this.lost = held.lost().thenApply(NodeHandle::reasonOf);
        lost.thenAccept(this::logLoss);
    }

    private void logLoss(LostReason reason) {
        if (reason != LostReason.CLIENT_CLOSED) {
            LOG.warn("the lock is lost reason={} {}", reason, held);
        }
    }

    /** Starts the limits and the health check of the options. */
    NodeHandle applyLimits(LockOptions options) {
        Duration maxHold = options.maxHold();
        if (maxHold != null) {
            giveUpAfter(maxHold, NodeLossReason.EXPIRED);
        }
        Duration grace = options.revocationGrace();
        if (grace != null) {
            held.revocation().thenRun(() -> giveUpAfter(grace, NodeLossReason.REVOKED));
        }
        BooleanSupplier healthCheck = options.healthCheck();
        if (healthCheck != null) {
            giveUpWhenUnhealthy(healthCheck, options);
        }
        return this;
    }

    private void giveUpWhenUnhealthy(BooleanSupplier healthCheck, LockOptions options) {
        HealthChecker checker = new HealthChecker(
                healthCheck, options.healthCheckInterval(), options.healthCheckTimeout(), this, healthy -> {
                    if (!healthy) {
                        held.giveUp(NodeLossReason.UNHEALTHY);
                    }
                });
        checker.start();
        whenOver(checker::stop);
    }

    private void giveUpAfter(Duration wait, NodeLossReason reason) {
        ScheduledFuture<?> timer = RecipeTimer.after(wait, () -> held.giveUp(reason));
        whenOver(() -> timer.cancel(false));
    }

    private void whenOver(Runnable action) {
        var unused = held.addListener(state -> {
            if (state == HeldNode.State.LOST || state == HeldNode.State.RELEASED) {
                action.run();
            }
        });
    }

    @Override
    public long fencingToken() {
        return held.fencingToken();
    }

    @Override
    public String path() {
        return held.path();
    }

    @Override
    public long sessionId() {
        return held.sessionId();
    }

    @Override
    public LockState state() {
        return stateOf(held.state());
    }

    @Override
    public boolean isHeld() {
        return held.isProven();
    }

    @Override
    public void requireHeld() {
        if (!isHeld()) {
            LockState now = state();
            throw RecipeUtils.withStackTrace(new LockLostException(
                    context(), now == LockState.HELD ? "the session lease has ended" : now.toString()));
        }
    }

    @Override
    public Duration remainingLease() {
        return Duration.ofNanos(held.remainingNanos());
    }

    @Override
    public CompletableFuture<LostReason> lost() {
        return callbacks().result(lost.copy());
    }

    @Override
    public CompletableFuture<Void> revocationRequested() {
        return callbacks().result(held.revocation());
    }

    @Override
    public ListenerRegistration addListener(Consumer<LockState> listener) {
        return callbacks().subscribe(this::follow, listener);
    }

    @Override
    public ListenerRegistration follow(Consumer<LockState> listener) {
        return held.addListener(state -> listener.accept(stateOf(state)));
    }

    @Override
    public Callbacks callbacks() {
        return held.callbacks();
    }

    @Override
    public Transaction fence(Transaction transaction) {
        return transaction.prepend(held.client().transaction().check(held.path()));
    }

    @Override
    public void release() {

        held.release();
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        release();
        return callbacks().result(held.gone());
    }

    static LostReason reasonOf(NodeLossReason loss) {
        return switch (loss) {
            case SESSION_LOST -> LostReason.SESSION_LOST;
            case NODE_DELETED -> LostReason.NODE_DELETED;
            case NODE_REPLACED -> LostReason.NODE_REPLACED;
            case UNVERIFIABLE -> LostReason.UNVERIFIABLE;
            case CLIENT_CLOSED -> LostReason.CLIENT_CLOSED;
            case REVOKED -> LostReason.REVOKED;
            case EXPIRED -> LostReason.HELD_TOO_LONG;
            case UNHEALTHY -> LostReason.UNHEALTHY;
        };
    }

    private static LockState stateOf(HeldNode.State state) {
        return switch (state) {
            case HELD -> LockState.HELD;
            case SUSPENDED -> LockState.SUSPENDED;
            case LOST -> LockState.LOST;
            case RELEASED -> LockState.RELEASED;
        };
    }

    private ErrorContext context() {
        return new ErrorContext(
                "lock", ZnodePath.parent(held.path()), held.client().lastZxid());
    }

    @Override
    public String toString() {
        return "LockHandle[" + held + "]";
    }
}
