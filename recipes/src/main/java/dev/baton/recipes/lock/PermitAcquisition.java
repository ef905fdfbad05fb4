package dev.baton.recipes.lock;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One acquisition. It waits in the queue, creates one znode for each permit, and leaves the queue. Its turn at the head
 * of the queue prevents that znodes of others come between its own. If it loses the turn before it has all permits, it
 * returns them and waits again.
 */
final class PermitAcquisition {
    private final DistributedSemaphore semaphore;
    private final int count;
    private final boolean waits;
    private final Duration timeout;
    private final long deadlineNanos;
    private final LockOwner owner;

    /** The result is empty if an acquisition that does not wait finds no free permits. */
    private final CompletableFuture<Optional<LockHandle>> outcome = new CompletableFuture<>();

    // guarded by this
    private @Nullable CompletableFuture<?> queueing;
    private @Nullable Turn turn;
    private boolean over;

    PermitAcquisition(DistributedSemaphore semaphore, int count, boolean waits, Duration timeout) {
        this.semaphore = semaphore;
        this.count = count;
        this.waits = waits;
        this.timeout = timeout;
        this.deadlineNanos = System.nanoTime() + RecipeTimer.boundedNanos(timeout);
        this.owner = semaphore.options().ownerForCurrentThread();
    }

    /** Waits for the limit before it enters the queue. A cancellation of the result ends the acquisition. */
    CompletableFuture<Optional<LockHandle>> start() {
        outcome.whenComplete((permits, error) -> {
            semaphore.activeAcquisitions().end(this);
            if (error != null) {
                fail(error);
            }
        });
        semaphore.begin(this);
        if (semaphore.limitKnown().isDone()) {
            joinQueue(timeout);
            return outcome;
        }
        CompletableFuture<Void> known = semaphore.limitKnown().copy();
        if (expect(known)) {
            RecipeUtils.onTimeout(
                    known, timeout, () -> fail(timedOut("the limit is not known yet: " + semaphore.limitPath())));
            known.thenRun(() -> joinQueue(left()));
        }
        return outcome;
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
    }

    /** Enters the queue at its end, for the first time or again. */
    private void joinQueue(Duration time) {
        FencedLock mutex = semaphore.queueFor(owner);
        if (waits) {
            CompletableFuture<LockHandle> queue = RecipeUtils.futureOf(() -> mutex.acquireAsync(time));
            await(queue, queue.thenApply(Optional::of));
        } else {
            CompletableFuture<Optional<LockHandle>> queue = RecipeUtils.futureOf(mutex::tryAcquireAsync);
            await(queue, queue);
        }
    }

    private void await(CompletableFuture<?> cancellable, CompletableFuture<Optional<LockHandle>> queue) {
        expect(cancellable);
        queue.whenComplete((place, error) -> {
            if (error != null) {
                // the error of the queue would name a lock that the caller does not know
                fail(CallbackFuture.unwrapped(error) instanceof LockTimeoutException ? timedOut(want()) : error);
            } else if (place.isEmpty()) {
                end(Optional.empty(), null);
            } else {
                take(place.get());
            }
        });
    }

    /**
     * Registers a future that {@link #end} cancels. If the acquisition is over, the future is cancelled at once and the
     * result is false.
     */
    private boolean expect(CompletableFuture<?> next) {
        synchronized (this) {
            queueing = next;
            if (!over) {
                return true;
            }
        }
        next.cancel(false);
        return false;
    }

    private void take(LockHandle place) {
        Turn next = new Turn(place);
        synchronized (this) {
            if (!over) {
                turn = next;
            }
        }
        if (isCurrent(next)) {
            next.begin();
            place.lost().thenAccept(reason -> lost(next, reason));
        } else {
            place.release();
        }
    }

    private synchronized boolean isCurrent(Turn which) {
        return !over && turn == which;
    }

    /** Handles the loss of a turn or of one of its permits. */
    private void lost(Turn which, LostReason reason) {
        synchronized (this) {
            if (over || turn != which) {
                return;
            }
            turn = null;
        }
        which.returnPermits();
        switch (reason) {
            // the queue reports it if the client is closed
            case SESSION_LOST, NODE_DELETED, CLIENT_CLOSED -> joinQueue(left());
            case NODE_REPLACED, UNVERIFIABLE, REVOKED, HELD_TOO_LONG, UNHEALTHY ->
                fail(new LockLostException(context(), "lost during the acquisition: " + reason));
        }
    }

    /** A turn at the head of the queue, with the participants for the permits. */
    private final class Turn implements ContentionDriver.Listener {
        private final LockHandle place;

        // guarded by the acquisition
        private final List<ContentionDriver> drivers = new ArrayList<>();
        private final List<HeldNode> helds = new ArrayList<>();

        Turn(LockHandle place) {
            this.place = place;
        }

        void begin() {
            for (int i = 0; i < count; i++) {
                ContentionDriver driver =
                        ContentionDriver.start(semaphore.monitor(), semaphore.contest(waits, left(), owner), this);
                if (!add(driver)) {
                    driver.abandon();
                    return;
                }
            }
        }

        private boolean add(ContentionDriver driver) {
            semaphore.activeAcquisitions().add(driver);
            synchronized (PermitAcquisition.this) {
                drivers.add(driver);
                return isCurrent(this) || helds.size() == count;
            }
        }

        @Override
        public boolean admitted(HeldNode held) {
            List<HeldNode> all = null;
            synchronized (PermitAcquisition.this) {
                if (!isCurrent(this)) {
                    return false;
                }
                helds.add(held);
                if (helds.size() == count) {
                    all = helds.stream()
                            .sorted(Comparator.comparingLong(HeldNode::fencingToken))
                            .toList();
                }
            }
            if (all == null) {
                held.lost().thenAccept(this::lost);
            } else {
                end(Optional.of(NodeHandle.of(all, semaphore.options())), null);
            }
            return true;
        }

        @Override
        public void gaveUp(NotAdmittedReason reason, @Nullable Throwable cause) {
            if (!isCurrent(this)) {
                return;
            }
            if (reason == NotAdmittedReason.BUSY) {
                end(Optional.empty(), null);
            } else {
                fail(errorOf(reason, cause));
            }
        }

        @Override
        public void lost(LostReason reason) {
            PermitAcquisition.this.lost(this, reason);
        }

        void returnPermits() {
            List<HeldNode> granted;
            List<ContentionDriver> unwanted;
            synchronized (PermitAcquisition.this) {
                granted = List.copyOf(helds);
                unwanted = List.copyOf(drivers);
            }
            granted.forEach(HeldNode::release);
            unwanted.forEach(ContentionDriver::abandon);
            place.release();
        }
    }

    /** Ends the acquisition with an error and returns its permits, unless it is over. */
    void fail(Throwable error) {
        end(Optional.empty(), CallbackFuture.unwrapped(error));
    }

    /**
     * Ends the acquisition, leaves the queue, and returns the permits unless the caller receives them.
     */
    private void end(Optional<LockHandle> permits, @Nullable Throwable error) {
        CompletableFuture<?> queue;
        Turn last;
        synchronized (this) {
            if (over) {
                return;
            }
            over = true;
            queue = queueing;
            last = turn;
        }
        if (queue != null) {
            queue.cancel(false);
        }
        if (last != null && permits.isPresent()) {
            last.place.release();
        } else if (last != null) {
            last.returnPermits();
        }
        if (error != null) {
            outcome.completeExceptionally(error);
        } else if (!outcome.complete(permits)) {
            permits.ifPresent(LockHandle::release);
        }
    }

    private Throwable errorOf(NotAdmittedReason reason, @Nullable Throwable cause) {
        return switch (reason) {
            case TIMEOUT -> timedOut(want());
            case CANCELLED ->
                new CancellationException("the acquisition of permits from " + semaphore.path() + " was cancelled");
            case BUSY, REPLACED_NODE_GONE, NOT_OURS ->
                new IllegalStateException("unexpected result of a permit: " + reason);
            case CLOSED, REFUSED -> cause != null ? cause : new ClientClosedException(context(), Applied.NO);
        };
    }

    private String want() {
        return count + " wanted, limit " + semaphore.maxPermits() + ", "
                + RecipeUtils.describeState(semaphore.client());
    }

    private LockTimeoutException timedOut(String situation) {
        return new LockTimeoutException(context(), timeout, situation);
    }

    private ErrorContext context() {
        return new ErrorContext(
                "semaphore", semaphore.path(), semaphore.client().lastZxid());
    }
}
