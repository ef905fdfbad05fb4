package dev.baton.recipes.queue;

import dev.baton.client.internal.recipe.RecipeContext;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Lets a client, across all its queues, handle one item at a time whose previous attempt ended in a crash. A crash counts
 * against every item that the client holds, so a poison item and its neighbors would otherwise be retried together
 * until all of them were dead letters. Confined to the event loop.
 */
final class CrashRetrySlot {
    private final RecipeContext context;

    /** At most one callback for each open queue object. */
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    private @Nullable String item;

    private CrashRetrySlot(RecipeContext context) {
        this.context = context;
    }

    static CrashRetrySlot of(RecipeContext context) {
        return context.shared(CrashRetrySlot.class, () -> new CrashRetrySlot(context));
    }

    /**
     * Takes the slot for the item at a path, if the slot is free.
     *
     * @param onRelease if the slot is taken, runs once after its next release
     */
    boolean tryAcquire(String itemPath, Runnable onRelease) {
        if (item != null) {
            waiting.add(onRelease);
            return false;
        }
        item = itemPath;
        return true;
    }

    /** Returns the path of the item that is being retried, or null if the slot is free. */
    @Nullable
    String item() {
        return item;
    }

    void stopWaiting(Runnable onRelease) {
        waiting.remove(onRelease);
    }

    void release() {
        item = null;
        waiting.forEach(context::execute);
        waiting.clear();
    }
}
