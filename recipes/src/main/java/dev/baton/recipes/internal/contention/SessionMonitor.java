package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.event.ConnectionStateChange;
import dev.baton.client.event.ListenerRegistration;
import dev.baton.client.internal.ClientHooks;
import dev.baton.recipes.internal.node.Callbacks;
import dev.baton.recipes.internal.node.RecipeTimer;
import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.ContentionMachine;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ScheduledFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Serves all participants of one recipe object: reports session changes and timeouts to them, and extends the session
 * lease while there are any.
 *
 * <p>One timer serves all participants, so a short acquisition needs no separate timer. It stops one period after the
 * last participant. The monitor holds no lock while participants act or while it sends a request.
 */
public final class SessionMonitor {
    /** Ticks per session timeout. */
    private static final int TICKS = 6;

    private final BatonClient client;
    private final Callbacks callbacks;
    private final LocalParticipants participants;

    // guarded by this
    private final Set<ContentionDriver> drivers = new LinkedHashSet<>();
    private @Nullable ListenerRegistration states;
    private @Nullable ScheduledFuture<?> tick;
    private long tickAtNanos;

    /**
     * Creates a monitor for one recipe object.
     *
     * @param client the client of the recipe's user
     * @param path the node below which the participants have their nodes
     */
    public SessionMonitor(BatonClient client, String path) {
        this.client = ClientHooks.onEventLoop(client);
        this.callbacks = Callbacks.of(client);
        this.participants = LocalParticipants.below(this.client, path);
    }

    /** Starts a participant: reports the current session to it, and then each change. */
    public void start(ContentionDriver driver) {
        synchronized (this) {
            drivers.add(driver);
            if (states == null) {
                states = ClientHooks.addListener(client, this::onStateChange);
            }
            // The listener can still receive older changes. The participant recognises them by their session.
            driver.enqueue(RecipeUtils.firstEventOf(client));
            driver.enqueue(ContentionMachine::start);
            arm(earlier(driver.deadlineNanos(), driver.ownWatchDueNanos()));
        }
        driver.drain();
    }

    /**
     * Stops the timer and the listener at once if there are no participants. Without this call they would stop one
     * period after the last participant. A recipe calls it when it needs no further participants.
     */
    public synchronized void close() {
        if (drivers.isEmpty()) {
            forgetClient();
            if (tick != null) {
                tick.cancel(false);
                tick = null;
            }
        }
    }

    private void forgetClient() {
        if (states != null) {
            states.close();
            states = null;
        }
    }

    /** Returns the view of the client for the library. */
    public BatonClient client() {
        return client;
    }

    /** Returns the callbacks of the recipe. */
    public Callbacks callbacks() {
        return callbacks;
    }

    /** Returns the local participants. */
    LocalParticipants participants() {
        return participants;
    }

    synchronized void end(ContentionDriver driver) {
        drivers.remove(driver);
        if (client.state().isFinal()) {
            close(); // no timer must outlive the client
        }
    }

    /** Runs an action after the pause for the given attempt. */
    void after(int attempt, Runnable action) {
        var unused = RecipeTimer.afterNanos(RecipeTimer.pauseNanos(attempt), action);
    }

    private void onStateChange(ConnectionStateChange change) {
        enqueueForAll(RecipeUtils.eventOf(change)).forEach(ContentionDriver::drain);
    }

    private synchronized List<ContentionDriver> enqueueForAll(Consumer<SessionEvents> event) {
        drivers.forEach(driver -> driver.enqueue(event));
        return List.copyOf(drivers);
    }

    /** Plans the next tick within one period, and not after the given time. */
    private void arm(long latestNanos) {
        long now = System.nanoTime();
        long at = earlier(now + periodNanos(), latestNanos);
        if (tick != null && tickAtNanos - at <= 0) {
            return;
        }
        if (tick != null) {
            tick.cancel(false);
        }
        tickAtNanos = at;
        tick = RecipeTimer.afterNanos(at - now, this::onTick);
    }

    private void onTick() {
        List<ContentionDriver> present = prepareTick();
        if (!present.isEmpty()) {
            ClientHooks.renewLease(client);
        }
        List<ContentionDriver> late = new ArrayList<>();
        for (ContentionDriver driver : present) {
            if (!driver.answered() && driver.deadlineNanos() - System.nanoTime() <= 0) {
                late.add(driver);
            } else {
                driver.checkClock();
            }
        }
        // last, since it leads to user code, and the holders must not wait for that
        late.forEach(ContentionDriver::timeOut);
    }

    private synchronized List<ContentionDriver> prepareTick() {
        tick = null;
        if (drivers.isEmpty()) {
            forgetClient();
            return List.of();
        }
        long now = System.nanoTime();
        long next = now + periodNanos();
        for (ContentionDriver driver : drivers) {
            next = earlier(next, driver.nextTickNanos(now));
        }
        arm(next);
        return new ArrayList<>(drivers);
    }

    private long periodNanos() {
        return Math.max(1, client.sessionTimeout().toNanos() / TICKS);
    }

    private static long earlier(long left, long right) {
        return left - right < 0 ? left : right;
    }
}
