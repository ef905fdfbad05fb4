package dev.baton.recipes.internal.contention;

import dev.baton.client.internal.SafeLogger;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * The one timer that watches a client's session lease, for all of its holders. It runs off the event loop, so that they
 * are suspended in time even if the loop is stalled. Thread-safe.
 */
final class LeaseWatchdog {
    private static final SafeLogger LOG = SafeLogger.of(LeaseWatchdog.class);

    private final RecipeContext context;

    // guarded by this
    private final Set<HeldNode> holders = new LinkedHashSet<>();
    private Timer timer = Timer.NONE;
    private long dueNanos;

    LeaseWatchdog(RecipeContext context) {
        this.context = context;
    }

    /** Returns the watchdog of a client. Must be called on the event loop. */
    static LeaseWatchdog of(RecipeContext context) {
        return context.shared(LeaseWatchdog.class, () -> {
            LeaseWatchdog watchdog = new LeaseWatchdog(context.root());
            var unused = context.addStateListener(change -> watchdog.stopIfClientEnded());
            return watchdog;
        });
    }

    /** Calls {@link HeldNode#checkLease} after the given delay, or earlier. */
    synchronized void watch(HeldNode holder, long delayNanos) {
        holders.add(holder);
        long due = System.nanoTime() + delayNanos;
        if (timer == Timer.NONE || due - dueNanos < 0) {
            timer.cancel();
            dueNanos = due;
            timer = context.scheduleOffLoop(delayNanos, this::checkHolders);
        }
    }

    /** Leaves the timer running, because setting it again for the next holder would slow down each hand-over. */
    synchronized void unwatch(HeldNode holder) {
        holders.remove(holder);
        stopIfClientEnded();
    }

    private synchronized void stopIfClientEnded() {
        if (holders.isEmpty() && context.client().state().isFinal()) {
            stopTimer(); // do not let it outlive the client
        }
    }

    private void checkHolders() {
        List<HeldNode> watched;
        synchronized (this) {
            stopTimer();
            watched = List.copyOf(holders);
        }
        // A suspension cancels tasks for good, so let the client first find out whether its clock was only stepped. The
        // holders cannot prove an expired lease in the meantime.
        long graceNanos = context.clockGraceNanos();
        // Call the holders without this monitor, because they acquire it while holding their own.
        for (HeldNode holder : watched) {
            try {
                holder.checkLease(graceNanos);
            } catch (Throwable e) {
                LOG.error("internal error while checking the lease of {}", holder, e);
            }
        }
    }

    private void stopTimer() {
        timer.cancel();
        timer = Timer.NONE;
    }
}
