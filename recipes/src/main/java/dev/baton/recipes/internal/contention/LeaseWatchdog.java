package dev.baton.recipes.internal.contention;

import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import java.util.function.LongSupplier;

/** Calls an action once when the remaining lease is shorter than a margin, even if the event loop is stalled. Thread-safe. */
public final class LeaseWatchdog {
    private static final long PAUSE_NANOS_MIN = 1_000_000;

    private final RecipeContext context;
    private final LongSupplier remainingNanos;
    private final long marginNanos;
    private final Runnable action;

    // guarded by this
    private Timer timer = Timer.NONE;
    private boolean over;

    /**
     * Creates a watchdog. Call {@link #check} to start it.
     *
     * @param remainingNanos returns the remaining lease, which can grow when it is renewed
     * @param marginNanosMax the margin, unless an eighth of the current lease is shorter
     * @param action called at most once, on any thread; it must not block
     */
    public LeaseWatchdog(RecipeContext context, LongSupplier remainingNanos, long marginNanosMax, Runnable action) {
        this.context = context;
        this.remainingNanos = remainingNanos;
        this.marginNanos = Math.min(marginNanosMax, remainingNanos.getAsLong() / 8);
        this.action = action;
    }

    public long marginNanos() {
        return marginNanos;
    }

    /** Checks the lease now, and schedules another check for when it could reach the margin. */
    public void check() {
        long wait = remainingNanos.getAsLong() - marginNanos;
        if (wait <= 0) {
            if (end()) {
                action.run();
            }
            return;
        }
        synchronized (this) {
            if (over) {
                return;
            }
            timer.cancel();
            timer = context.scheduleOffLoop(Math.max(PAUSE_NANOS_MIN, wait), this::check);
        }
    }

    /** Stops the watchdog. The action is not started afterwards. */
    public void stop() {
        end();
    }

    private synchronized boolean end() {
        boolean first = !over;
        over = true;
        timer.cancel();
        return first;
    }
}
