package dev.baton.recipes.queue;

import dev.baton.client.RecipeContext;
import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Lets a client, across all its queues, handle one item at a time whose previous attempt ended in a crash. A crash counts
 * against every item that the client holds, so a poison item and its neighbors would otherwise be retried together
 * until all of them were dead letters. Confined to the event loop.
 */
final class CrashRetrySlot {
    private final RecipeContext context;

    /** At most one callback for each open queue object. */
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    private boolean taken;

    private CrashRetrySlot(RecipeContext context) {
        this.context = context;
    }

    static CrashRetrySlot of(RecipeContext context) {
        return context.shared(CrashRetrySlot.class, () -> new CrashRetrySlot(context));
    }

    /**
     * Takes the slot if it is free.
     *
     * @param onRelease if the slot is taken, runs once after its next release
     */
    boolean tryAcquire(Runnable onRelease) {
        if (taken) {
            waiting.add(onRelease);
            return false;
        }
        taken = true;
        return true;
    }

    void stopWaiting(Runnable onRelease) {
        waiting.remove(onRelease);
    }

    void release() {
        taken = false;
        waiting.forEach(context::execute);
        waiting.clear();
    }
}
