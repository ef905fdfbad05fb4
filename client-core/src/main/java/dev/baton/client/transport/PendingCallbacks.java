package dev.baton.client.transport;

import dev.baton.client.event.Watcher;
import dev.baton.client.session.Completion;
import dev.baton.client.session.ScopedWatcher;
import dev.baton.client.session.SessionOutput;
import java.util.ArrayList;
import java.util.List;

/**
 * The callbacks to run at the end of an event loop turn, split into those for the callback thread and those for the
 * loop itself. Each group keeps the order of the outputs.
 */
final class PendingCallbacks {
    private final List<SessionOutput> onEventLoop = new ArrayList<>();
    private final List<SessionOutput> forCallbackThread;

    PendingCallbacks(int sizeMax) {
        forCallbackThread = new ArrayList<>(sizeMax);
    }

    /**
     * Adds a request's result, to be delivered on the event loop or the callback thread as its completion specifies.
     */
    void add(SessionOutput end, Completion completion) {
        (completion.isOnEventLoop() ? onEventLoop : forCallbackThread).add(end);
    }

    /**
     * Adds an event for each watcher, to be delivered on the event loop or the callback thread as the watcher
     * specifies.
     *
     * @param congested see {@link LossyWatcher#beforeQueueing}
     */
    void add(SessionOutput.Deliver event, boolean congested) {
        List<Watcher> onLoop = new ArrayList<>();
        List<Watcher> others = new ArrayList<>();
        for (Watcher watcher : event.watchers()) {
            if (ScopedWatcher.isOnLoop(watcher)) {
                onLoop.add(watcher);
            } else if (watcher instanceof ScopedWatcher scoped && scoped.unwrapped() instanceof LossyWatcher lossy) {
                Watcher target = lossy.beforeQueueing(event.event(), watcher, congested);
                if (target != null) {
                    others.add(target);
                }
            } else {
                others.add(watcher);
            }
        }
        if (!onLoop.isEmpty()) {
            onEventLoop.add(new SessionOutput.Deliver(onLoop, event.event()));
        }
        if (!others.isEmpty()) {
            forCallbackThread.add(new SessionOutput.Deliver(others, event.event()));
        }
    }

    /** Adds a state change, which listeners on both threads receive. */
    void add(SessionOutput.StateChanged change) {
        onEventLoop.add(change);
        forCallbackThread.add(change);
    }

    List<SessionOutput> onEventLoop() {
        return onEventLoop;
    }

    List<SessionOutput> forCallbackThread() {
        return forCallbackThread;
    }
}
