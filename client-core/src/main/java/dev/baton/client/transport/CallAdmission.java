package dev.baton.client.transport;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Makes new calls to recipes and caches wait, in order, while these have many requests in flight. Requests themselves
 * are never held back or rejected, so a call that has started can always finish and clean up.
 *
 * <p>Confined to the event loop, except for {@link #requestStarted}.
 */
public final class CallAdmission {

    /** The maximum number of waiting calls. */
    public static final int WAITING_MAX = 1 << 18;

    /**
     * The number of requests in flight at which calls wait. It is low because a server executes a session's requests
     * in order, so a lease renewal or a release has to wait for all of them.
     */
    private static final int IN_FLIGHT_MAX = 1_024;

    private final AtomicInteger inFlight = new AtomicInteger();
    private final Set<Runnable> waiting = new LinkedHashSet<>();

    /** Returns whether a new call may start immediately. */
    public boolean hasRoom() {
        return waiting.isEmpty() && inFlight.get() < IN_FLIGHT_MAX;
    }

    /** Queues the start of a call that found no room. Returns false if too many calls are waiting already. */
    public boolean enqueue(Runnable start) {
        return waiting.size() < WAITING_MAX && waiting.add(start);
    }

    /** Removes a call that has timed out or was cancelled. */
    public void withdraw(Runnable start) {
        waiting.remove(start);
    }

    /** Counts a call as a request in flight until its future completes, on the event loop. */
    public void occupyUntil(CompletableFuture<?> call) {
        requestStarted();
        call.whenComplete((result, error) -> requestEnded());
    }

    void requestStarted() {
        inFlight.incrementAndGet();
    }

    /** Records the end of a request, and returns whether a waiting call can now start. */
    boolean requestEnded() {
        return inFlight.decrementAndGet() < IN_FLIGHT_MAX && !waiting.isEmpty();
    }

    /** Removes and returns the call that has waited longest, or returns null if there is none or no room for it. */
    @Nullable
    Runnable poll() {
        if (waiting.isEmpty() || inFlight.get() >= IN_FLIGHT_MAX) {
            return null;
        }
        Iterator<Runnable> calls = waiting.iterator();
        Runnable first = calls.next();
        calls.remove();
        return first;
    }
}
