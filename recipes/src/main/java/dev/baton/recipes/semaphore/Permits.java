package dev.baton.recipes.semaphore;

import com.google.errorprone.annotations.CheckReturnValue;
import dev.baton.client.Transaction;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.FencedLease;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LockState;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.HealthChecker;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.OrderedNotifier;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.NodeLossReason;
import dev.baton.recipes.lock.LockOptions;
import dev.baton.wire.path.ZnodePath;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.slf4j.Logger;

/**
 * Permits that one acquisition has received together. They belong to this object, not to a thread: any thread can
 * release them. Thread-safe.
 *
 * <p>Suspension, loss and release work as described for {@link dev.baton.recipes.LockHandle}. The loss of one permit is
 * the loss of all: the client then releases the others.
 */
public final class Permits implements FencedLease, AutoCloseable {
    private static final Logger LOG = SafeLogger.of(DistributedSemaphore.class);

    private final List<HeldNode> helds;
    private final Callbacks callbacks;
    private final CompletableFuture<LostReason> lost = new CompletableFuture<>();
    private final CompletableFuture<Void> revocation = new CompletableFuture<>();
    private final CompletableFuture<LockState> last = new CompletableFuture<>();
    private final OrderedNotifier<LockState> states = new OrderedNotifier<>(LockState.HELD);

    // guarded by this
    private LockState told = LockState.HELD;

    Permits(List<HeldNode> helds, DistributedSemaphore semaphore) {
        this.helds = helds;
        this.callbacks = helds.get(0).callbacks();
        LockOptions options = semaphore.options();
        Duration maxHold = options.maxHold();
        Duration grace = options.revocationGrace();
        for (HeldNode held : helds) {
            held.lost().thenAccept(this::lose);
            var unused = held.addListener(state -> tell());
            held.revocation().thenAccept(revocation::complete);
        }
        if (maxHold != null) {
            giveUpAfter(maxHold, NodeLossReason.EXPIRED);
        }
        if (grace != null) {
            revocation.thenRun(() -> giveUpAfter(grace, NodeLossReason.REVOKED));
        }
        BooleanSupplier healthCheck = options.healthCheck();
        if (healthCheck != null) {
            giveUpWhenUnhealthy(healthCheck, options);
        }
    }

    private void giveUpAfter(Duration wait, NodeLossReason reason) {
        ScheduledFuture<?> timer = RecipeTimer.after(wait, () -> helds.forEach(held -> held.giveUp(reason)));
        last.thenRun(() -> timer.cancel(false));
    }

    private void giveUpWhenUnhealthy(BooleanSupplier healthCheck, LockOptions options) {
        HealthChecker checker = new HealthChecker(
                healthCheck, options.healthCheckInterval(), options.healthCheckTimeout(), this, healthy -> {
                    if (!healthy) {
                        helds.forEach(held -> held.giveUp(NodeLossReason.UNHEALTHY));
                    }
                });
        checker.start();
        last.thenRun(checker::stop);
    }

    private void tell() {
        LockState now;
        synchronized (this) {
            now = state();
            if (now == told || last.isDone()) {
                return;
            }
            told = now;
            states.publish(now);
        }
        states.deliver();
        if (now == LockState.LOST || now == LockState.RELEASED) {
            last.complete(now);
        }
    }

    private void lose(NodeLossReason reason) {
        if (lost.complete(reasonOf(reason))) {
            if (reason != NodeLossReason.CLIENT_CLOSED) {
                LOG.warn("permits are lost reason={} {}", reason, helds);
            }
            helds.forEach(HeldNode::release);
        }
    }

    /**
     * Returns the fencing token, which is larger than those of all earlier acquisitions. A resource can reject smaller
     * tokens only if one client holds all permits of the semaphore. Clients that hold permits at the same time have
     * different tokens.
     */
    @Override
    public long fencingToken() {
        return helds.stream().mapToLong(HeldNode::fencingToken).max().orElseThrow();
    }

    /** Returns the number of permits. */
    public int count() {
        return helds.size();
    }

    /** Returns the path of each permit's znode. */
    public List<String> paths() {
        return helds.stream().map(HeldNode::path).toList();
    }

    /** Returns the id of the session that owns the znodes. The permits end with it. */
    public long sessionId() {
        return helds.get(0).sessionId();
    }

    /** Returns the state that the client knows. {@link #isHeld()} also checks the session lease. */
    public LockState state() {
        if (lost.isDone()) {
            return LockState.LOST;
        }
        List<HeldNode.State> ofNodes = helds.stream().map(HeldNode::state).toList();
        return ofNodes.contains(HeldNode.State.LOST)
                ? LockState.LOST
                : ofNodes.contains(HeldNode.State.RELEASED)
                        ? LockState.RELEASED
                        : ofNodes.contains(HeldNode.State.SUSPENDED) ? LockState.SUSPENDED : LockState.HELD;
    }

    @Override
    public boolean isHeld() {
        return helds.stream().allMatch(HeldNode::isProven);
    }

    @Override
    public void requireHeld() {
        if (!isHeld()) {
            LockState now = state();
            HeldNode first = helds.get(0);
            throw RecipeUtils.withStackTrace(new LockLostException(
                    new ErrorContext(
                            "semaphore",
                            ZnodePath.parent(ZnodePath.parent(first.path())),
                            first.client().lastZxid()),
                    now == LockState.HELD ? "the session lease has ended" : now.toString()));
        }
    }

    @Override
    public Duration remainingLease() {
        return Duration.ofNanos(
                helds.stream().mapToLong(HeldNode::remainingNanos).min().orElse(0));
    }

    /**
     * Returns a future that completes with the reason when the permits are lost. It never completes if they are
     * released before.
     */
    @CheckReturnValue
    public CompletableFuture<LostReason> lost() {
        return callbacks.result(lost.copy());
    }

    /**
     * Returns a future that completes when another client asks for one of the permits, see
     * {@link DistributedSemaphore#requestRevocation()}. The permits stay held until you release them, unless
     * {@link LockOptions#withRevocationGrace} sets a limit. The request can take a quarter of a second to arrive.
     */
    @CheckReturnValue
    public CompletableFuture<Void> revocationRequested() {
        return callbacks.result(revocation.copy());
    }

    /**
     * Adds a listener, which receives the current state first and then each change, in order. It runs on the client's
     * callback thread.
     */
    public ListenerRegistration addListener(Consumer<LockState> listener) {
        return callbacks.subscribe(states, listener);
    }

    @Override
    public Transaction fence(Transaction transaction) {
        Transaction checks = helds.get(0).client().transaction();
        for (HeldNode held : helds) {
            checks = checks.check(held.path());
        }
        return transaction.prepend(checks);
    }

    /** Releases all permits. Returns at once; the client removes the znodes in the background. */
    public void release() {

        helds.forEach(HeldNode::release);
    }

    /**
     * Releases all permits.
     *
     * @return completes, never exceptionally, when the znodes are gone or certain to go with the session
     */
    @CheckReturnValue
    public CompletableFuture<Void> releaseAsync() {
        release();
        return callbacks.unwrappedResult(
                CompletableFuture.allOf(helds.stream().map(HeldNode::gone).toArray(CompletableFuture<?>[]::new)));
    }

    /** Releases all permits, as {@link #release()}. */
    @Override
    public void close() {
        release();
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

    @Override
    public String toString() {
        return "Permits" + helds;
    }
}
