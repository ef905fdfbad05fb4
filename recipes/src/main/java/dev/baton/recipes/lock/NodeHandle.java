package dev.baton.recipes.lock;

import dev.baton.client.Transaction;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.EventFutures;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.ExclusiveHold;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The handle of a lock or permit that is backed by a single znode. */
final class NodeHandle extends AbstractHandle implements LockHandle {
    final HeldNode held;
    private final EventFutures<LostReason> lossFutures = new EventFutures<>(this::observeLoss);
    private final EventFutures<Void> revocationFutures = new EventFutures<>(this::observeRevocation);

    private NodeHandle(HeldNode held) {
        super(ZnodePath.parent(held.path()), held.context());
        this.held = held;
    }

    /** Returns the handle for the znodes of one acquisition, and starts the configured time limits and health check. */
    static LockHandle of(List<HeldNode> nodes, LockOptions options) {
        List<NodeHandle> parts = new ArrayList<>(nodes.size());
        for (HeldNode node : nodes) {
            NodeHandle part = new NodeHandle(node);
            Duration grace = options.revocationGrace();
            if (grace != null) {
                node.revocation().thenRun(() -> part.giveUpAfter(grace, LostReason.REVOKED));
            }
            if (parts.isEmpty()) {
                // apply the hold limits only to the first znode, because losing one znode loses all of them
                part.limitHold(options);
            }
            parts.add(part);
        }
        return parts.size() == 1 ? parts.get(0) : new PermitsHandle(parts);
    }

    private void limitHold(LockOptions options) {
        Duration maxHold = options.maxHold();
        if (maxHold != null) {
            giveUpAfter(maxHold, LostReason.HELD_TOO_LONG);
        }
        HealthCheck check = options.healthCheck();
        if (check != null) {
            HealthChecker checker = new HealthChecker(context, check, this, healthy -> {
                if (!healthy) {
                    held.giveUp(LostReason.UNHEALTHY);
                }
            });
            checker.start();
            whenOver(checker::stop);
        }
    }

    private void giveUpAfter(Duration wait, LostReason reason) {
        Timer timer = context.schedule(wait, () -> held.giveUp(reason));
        whenOver(timer::cancel);
    }

    private void whenOver(Runnable action) {
        var unused = held.addListener(context::execute, state -> {
            if (state == LockState.LOST || state == LockState.RELEASED) {
                action.run();
            }
        });
    }

    @Override
    public long fencingToken() {
        return held.fencingToken();
    }

    @Override
    public List<ExclusiveHold> exclusiveHolds() {
        return List.of(held.exclusiveHold());
    }

    @Override
    public String participantPath() {
        return held.path();
    }

    @Override
    public long sessionId() {
        return held.sessionId();
    }

    @Override
    public LockState state() {
        return held.state();
    }

    @Override
    public boolean isHeld() {
        return held.isProven();
    }

    @Override
    public void requireHeld() {
        if (!isHeld()) {
            throw LockFailures.notHeld(held);
        }
    }

    @Override
    public Duration remainingLease() {
        return Duration.ofNanos(held.remainingNanos());
    }

    @Override
    public CompletableFuture<LostReason> lost() {
        return lossFutures.get();
    }

    private CompletableFuture<LostReason> observeLoss() {
        return context.observe(held.lost(), callbacks);
    }

    @Override
    public CompletableFuture<Void> revocationRequested() {
        return revocationFutures.get();
    }

    private CompletableFuture<Void> observeRevocation() {
        return context.observe(held.revocation(), callbacks);
    }

    @Override
    long nanosUntilSuspension() {
        return held.nanosUntilSuspension();
    }

    @Override
    ListenerRegistration follow(Executor thread, Consumer<LockState> listener) {
        return held.addListener(thread, listener);
    }

    @Override
    List<NodeHandle> nodes() {
        return List.of(this);
    }

    @Override
    CompletableFuture<LostReason> loss() {
        return held.lost();
    }

    @Override
    public Transaction fence(Transaction transaction) {
        return transaction.prepend(held.client().transaction().check(held.path()));
    }

    @Override
    public <T, E extends Exception> T run(LockedTask<T, E> task) throws E, InterruptedException {
        return LockContext.run(this, task);
    }

    @Override
    void releaseZnodes() {
        held.release();
    }

    @Override
    public CompletableFuture<Void> releaseAsync() {
        release();
        return context.observe(held.gone());
    }

    @Override
    public String toString() {
        return "LockHandle[" + held + "]";
    }
}
