package dev.baton.recipes.leader;

import dev.baton.client.event.ListenerRegistration;
import dev.baton.recipes.LockState;
import dev.baton.recipes.internal.node.Listeners;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dispatches a latch's events to its listeners. A listener added during a leadership is first notified of that
 * election. Thread-safe, because the lease watchdog reports a suspension even when the event loop is stalled.
 */
final class LeaderEvents {
    private final Listeners<Consumer<LeaderListener>> listeners = new Listeners<>();

    // guarded by this
    private @Nullable Leadership current;
    private boolean suspended;

    ListenerRegistration add(Executor thread, LeaderListener listener) {
        return listeners.add(thread, call -> call.accept(listener));
    }

    synchronized void elected(Leadership leadership) {
        current = leadership;
        suspended = false;
        listeners.publish(listener -> listener.onElected(leadership));
    }

    /** Reports that a leadership was suspended or resumed, unless it has ended. */
    synchronized void leaseChanged(Leadership leadership, LockState state) {
        if (leadership != current) {
            return;
        }
        Consumer<LeaderListener> elected = listener -> listener.onElected(leadership);
        if (state == LockState.SUSPENDED) {
            suspended = true;
            Consumer<LeaderListener> event = listener -> listener.onSuspended(leadership);
            listeners.publish(event, elected.andThen(event));
        } else if (state == LockState.HELD && suspended) {
            suspended = false;
            listeners.publish(listener -> listener.onResumed(leadership), elected);
        }
    }

    synchronized void ended(Leadership leadership, EndReason reason) {
        current = null;
        listeners.publish(listener -> listener.onEnded(leadership, reason), null);
    }

    void failed(Throwable cause) {
        listeners.publish(listener -> listener.onElectionFailed(cause), null);
    }
}
