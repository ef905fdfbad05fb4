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

    /** Adds two callbacks that alternate: a resumption counts as an election, and a suspension as an end. */
    ListenerRegistration add(Executor thread, Consumer<Leadership> onElected, Consumer<EndReason> onEnded) {
        return add(thread, new LeaderListener() {
            private boolean leading;

            @Override
            public void onElected(Leadership leadership) {
                // A listener that is added during a suspension must not start while another process may lead.
                if (!isSuspended(leadership)) {
                    leading = true;
                    onElected.accept(leadership);
                }
            }

            @Override
            public void onResumed(Leadership leadership) {
                onElected(leadership);
            }

            @Override
            public void onSuspended(Leadership leadership) {
                onEnded(leadership, EndReason.LEASE_EXPIRING);
            }

            @Override
            public void onEnded(Leadership leadership, EndReason reason) {
                if (leading) {
                    leading = false;
                    onEnded.accept(reason);
                }
            }
        });
    }

    private synchronized boolean isSuspended(Leadership leadership) {
        return suspended && leadership == current;
    }

    synchronized void elected(Leadership leadership) {
        current = leadership;
        suspended = false;
        listeners.publish(listener -> listener.onElected(leadership));
    }

    /** Reports that a leadership was suspended or resumed, unless it has ended. Returns whether it did. */
    synchronized boolean leaseChanged(Leadership leadership, LockState state) {
        if (leadership != current) {
            return false;
        }
        boolean wasSuspended = suspended;
        Consumer<LeaderListener> elected = listener -> listener.onElected(leadership);
        if (state == LockState.SUSPENDED) {
            suspended = true;
            Consumer<LeaderListener> event = listener -> listener.onSuspended(leadership);
            listeners.publish(event, elected.andThen(event));
        } else if (state == LockState.HELD && suspended) {
            suspended = false;
            listeners.publish(listener -> listener.onResumed(leadership), elected);
        }
        return suspended != wasSuspended;
    }

    synchronized void ended(Leadership leadership, EndReason reason) {
        current = null;
        listeners.publish(listener -> listener.onEnded(leadership, reason), null);
    }

    void failed(Throwable cause) {
        listeners.publish(listener -> listener.onElectionFailed(cause), null);
    }
}
