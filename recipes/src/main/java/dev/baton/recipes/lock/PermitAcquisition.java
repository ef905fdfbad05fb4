package dev.baton.recipes.lock;

import dev.baton.client.error.Applied;
import dev.baton.client.error.ClientClosedException;
import dev.baton.client.error.ErrorContext;
import dev.baton.client.internal.CallbackFuture;
import dev.baton.client.internal.Futures;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.recipes.LockLostException;
import dev.baton.recipes.LostReason;
import dev.baton.recipes.internal.contention.ContentionDriver;
import dev.baton.recipes.internal.contention.HeldNode;
import dev.baton.recipes.internal.node.Failures;
import dev.baton.recipes.internal.node.Waits;
import dev.baton.recipes.internal.statemachine.ContentionCommands.NotAdmittedReason;
import dev.baton.recipes.node.MalformedValueException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One acquisition of semaphore permits. It waits in the queue, creates one znode per permit, and leaves the queue.
 * Being at the head of the queue keeps the znodes of other waiting acquisitions from interleaving with its own. If it
 * loses that position before it has all its permits, it returns them and queues again.
 *
 * <p>A non-waiting acquisition skips the queue, because concurrent callers occupy the queue even while permits are
 * free. This is safe, since admission depends only on the order of the permit znodes. Nor can it overtake a blocked
 * acquisition, whose znodes already exist.
 *
 * <p>A semaphore that the client has not used recently is probably uncontended. The acquisition then creates its
 * permits early, pipelined behind its place in the queue, which saves a round trip. It keeps them only if it is at the
 * head of the queue by the time they are admitted. Under contention that would waste writes, so recently used
 * semaphores skip this optimization.
 *
 * <p>Created on the caller's thread, and confined to the event loop from {@link #start} on.
 */
final class PermitAcquisition {
    private final DistributedSemaphore semaphore;
    private final int count;
    private final boolean waits;
    private final Duration timeout;
    private final boolean failsAfterTimeout;
    private final long startNanos = System.nanoTime();
    private final LockOwner owner;
    private final Thread caller = Thread.currentThread();

    /** The result, which is empty if the acquisition gives up without an error. */
    private final CompletableFuture<Optional<LockHandle>> outcome = new CompletableFuture<>();

    /**
     * The pending wait, either until the semaphore's limit is known or until this acquisition is at the head of the
     * queue.
     */
    private @Nullable CompletableFuture<?> waiting;

    private @Nullable Turn turn;

    PermitAcquisition(
            DistributedSemaphore semaphore, int count, boolean waits, Duration timeout, boolean failsAfterTimeout) {
        this.semaphore = semaphore;
        this.count = count;
        this.waits = waits;
        this.timeout = timeout;
        this.failsAfterTimeout = failsAfterTimeout;
        this.owner = semaphore.options().ownerForCurrentThread();
    }

    /** Waits until the limit is known, then joins the queue. Cancelling the result aborts the acquisition. */
    CompletableFuture<Optional<LockHandle>> start() {
        outcome.whenComplete((permits, error) -> leave());
        CompletableFuture<Void> known = Futures.copyOf(semaphore.limitKnown());
        waiting = known;
        if (!known.isDone()) {
            semaphore
                    .context()
                    .onTimeout(
                            known,
                            Waits.allowingReplies(semaphore.client(), left()),
                            () -> timeOut(semaphore.describeWaitForLimit()));
        }
        known.thenRun(this::joinQueue);
        return outcome;
    }

    void limitChanged() {
        if (turn != null) {
            turn.drivers.forEach(ContentionDriver::ruleChanged);
        }
    }

    void fail(Throwable error) {
        leave();
        outcome.completeExceptionally(CallbackFuture.unwrapped(error));
    }

    /** Returns the outcome, or throws it, if the timeout expires before the acquisition can start. */
    Optional<LockHandle> foundNoRoom() {
        if (failsAfterTimeout) {
            throw new LockTimeoutException(
                    context(), timeout, semaphore.context().describeBacklog(), /* busy= */ false);
        }
        return Optional.empty();
    }

    Duration left() {
        return Duration.ofNanos(Math.max(1, startNanos + RecipeContext.nanos(timeout) - System.nanoTime()));
    }

    /** Joins the back of the queue, initially or after losing a znode. */
    private void joinQueue() {
        try {
            semaphore.requireReadableLimit();
        } catch (MalformedValueException e) {
            fail(e);
            return;
        }
        if (!waits) {
            take(null);
            return;
        }
        boolean isNewName = semaphore.isNewName();
        CompletableFuture<Optional<LockHandle>> queue =
                semaphore.queueFor(owner).tryAcquireAsync(left());
        waiting = queue;
        queue.whenComplete((place, error) -> {
            if (waiting != queue) {
                return; // leave() has cancelled this wait
            }
            if (error != null) {
                fail(error);
            } else if (place.isPresent() && turn != null) {
                turn.occupy(place.get());
            } else if (place.isPresent()) {
                take(place.get());
            } else if (System.nanoTime() - startNanos
                    < Waits.replyTimeout(semaphore.client()).toNanos()) {
                // A very short timeout can expire while other callers briefly occupy the queue, even though permits are
                // free. So try once more, bypassing the queue.
                take(null);
            } else {
                returnPermits();
                timeOut(wanted());
            }
        });
        if (isNewName && !queue.isDone()) {
            take(null, true);
        }
    }

    /**
     * Creates the permit znodes.
     *
     * @param place the handle that keeps this acquisition at the head of the queue while it waits for permits, or null
     *     if it must give up instead of waiting
     */
    private void take(@Nullable LockHandle place) {
        take(place, false);
    }

    private void take(@Nullable LockHandle place, boolean early) {
        returnPermits();
        Turn next = new Turn(early);
        turn = next;
        for (int i = 0; i < count; i++) {
            ContentionDriver driver =
                    ContentionDriver.start(semaphore.context(), semaphore.contest(place != null, left(), owner), next);
            driver.requestedBy(caller);
            next.drivers.add(driver);
        }
        if (place != null) {
            next.occupy(place);
        }
    }

    /** Leaves the queue, and releases any permits that have not been handed to the caller. */
    private void leave() {
        CompletableFuture<?> wait = waiting;
        waiting = null;
        if (wait != null) {
            wait.cancel(false);
        }
        Turn last = turn;
        returnPermits();
        if (last != null) {
            last.leaveQueue();
        }
    }

    /** Gives up the permit znodes created so far, without leaving the queue. */
    private void returnPermits() {
        Turn last = turn;
        turn = null;
        if (last != null) {
            last.held.forEach(HeldNode::release);
            last.drivers.forEach(ContentionDriver::abandon);
        }
    }

    private void timeOut(String situation) {
        if (!failsAfterTimeout) {
            outcome.complete(Optional.empty());
            return;
        }
        ContentionDriver waiter = turn != null ? turn.drivers.get(0) : semaphore.headOfQueue();
        leave();
        // Build the timeout report only after the tasks queued by leave() have run, so that the report does not count
        // this acquisition as a holder.
        semaphore
                .context()
                .scheduleNanos(
                        0,
                        () -> semaphore
                                .describeHolders(waiter, caller)
                                .thenAccept(holders -> outcome.completeExceptionally(new LockTimeoutException(
                                        context(), timeout, situation + "; " + holders.text(), holders.isBusy()))));
    }

    /** One attempt to obtain all the permits, with one participant per permit. */
    private final class Turn implements ContentionDriver.Listener {
        /** Whether the permits were created before the acquisition had reached the head of the queue. */
        private final boolean early;

        private final List<ContentionDriver> drivers = new ArrayList<>();
        private final List<HeldNode> held = new ArrayList<>();
        private @Nullable LockHandle place;

        Turn(boolean early) {
            this.early = early;
        }

        /** Takes ownership of the lock handle that represents the head of the queue. */
        void occupy(LockHandle head) {
            place = head;
            head.lost().thenAccept(this::lost);
        }

        @Override
        public boolean admitted(HeldNode permit) {
            if (turn != this) {
                return false;
            }
            if (early && place == null) {
                // The permit znodes were created before we reached the head of the queue. Delete them, or the
                // acquisitions ahead of us would wait forever.
                returnPermits();
                return false;
            }
            held.add(permit);
            if (held.size() < count) {
                permit.lost().thenAccept(this::lost);
                return true;
            }
            // Detach the permits first: completing the outcome calls leave(), which would otherwise release them
            // although they now belong to the caller.
            turn = null;
            leaveQueue();
            held.sort(Comparator.comparingLong(HeldNode::fencingToken));
            outcome.complete(Optional.of(NodeHandle.of(held, semaphore.options())));
            return true;
        }

        @Override
        public void gaveUp(NotAdmittedReason reason, @Nullable Throwable cause) {
            if (turn != this) {
                return;
            }
            if (early && place == null) {
                returnPermits(); // keep waiting in the queue, which also reports the error if it persists
            } else if (early && reason == NotAdmittedReason.BUSY) {
                take(place);
            } else if (reason == NotAdmittedReason.BUSY && !waits) {
                outcome.complete(Optional.empty());
            } else if (reason == NotAdmittedReason.BUSY || reason == NotAdmittedReason.TIMEOUT) {
                timeOut(wanted());
            } else {
                fail(cause != null ? cause : new ClientClosedException(context(), Applied.NO));
            }
        }

        /** Handles the loss of the place in the queue, or of a permit. */
        @Override
        public void lost(LostReason reason) {
            if (turn != this) {
                return;
            }
            leave();
            switch (reason) {
                // If the client is closed, the attempt to rejoin the queue fails with the appropriate error.
                case SESSION_LOST, NODE_DELETED, CLIENT_CLOSED -> joinQueue();
                case NODE_REPLACED, UNVERIFIABLE, REVOKED, HELD_TOO_LONG, UNHEALTHY ->
                    fail(new LockLostException(context(), "the permit was lost during acquisition: " + reason));
            }
        }

        void leaveQueue() {
            if (place != null) {
                place.release();
            }
        }
    }

    private String wanted() {
        return count + " requested, limit " + semaphore.maxPermits();
    }

    private ErrorContext context() {
        return Failures.context("semaphore", semaphore.path(), semaphore.client());
    }
}
