package dev.baton.recipes.leader;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers what the listeners of a latch know, for new listeners. Only the thread that calls the listeners uses it.
 */
final class LatestLeadership implements LeaderListener {
    private @Nullable Leadership current;
    private boolean suspended;

    @Override
    public void onElected(Leadership leadership) {
        current = leadership;
        suspended = false;
    }

    @Override
    public void onEnded(Leadership leadership, EndReason reason) {
        current = null;
    }

    @Override
    public void onSuspended(Leadership leadership) {
        suspended = true;
    }

    @Override
    public void onResumed(Leadership leadership) {
        suspended = false;
    }

    /** Returns the calls for a new listener, as if it had been there at the election. */
    Consumer<LeaderListener> repetition() {
        Leadership leadership = current;
        boolean isSuspended = suspended;
        return listener -> {
            if (leadership != null) {
                listener.onElected(leadership);
            }
            if (leadership != null && isSuspended) {
                listener.onSuspended(leadership);
            }
        };
    }
}
