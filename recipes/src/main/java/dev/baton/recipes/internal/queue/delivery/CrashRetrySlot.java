package dev.baton.recipes.internal.queue.delivery;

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
    /** At most one callback for each open queue object. */
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    private @Nullable String item;

    static CrashRetrySlot of(RecipeContext context) {
        return context.shared(CrashRetrySlot.class, CrashRetrySlot::new);
    }

    /** Takes the slot for the item at a path, if the slot is free. */
    boolean tryAcquire(String itemPath) {
        if (item != null) {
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

    /** Runs a callback once the slot is free. It may only ask for a later decision. */
    void onRelease(Runnable callback) {
        if (item == null) {
            callback.run();
        } else {
            waiting.add(callback);
        }
    }

    void stopWaiting(Runnable onRelease) {
        waiting.remove(onRelease);
    }

    void release() {
        item = null;
        waiting.forEach(Runnable::run);
        waiting.clear();
    }
}
