package dev.baton.recipes.internal.contention;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.client.internal.recipe.RecipeContext.Timer;
import dev.baton.recipes.internal.node.Sessions;
import dev.baton.recipes.internal.statemachine.SessionEvents;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Serves all participants of one client: reports session changes and timeouts to them, and renews the session
 * lease while there are any. Confined to the event loop.
 *
 * <p>One timer serves all participants, so a short acquisition needs no timer of its own. It stops one tick after the
 * last participant has left.
 */
final class SessionMonitor {
    private static final long TICK_GAP_NANOS_PER_PARTICIPANT = 10_000;
    private static final long TICK_GAP_NANOS_MAX = 50_000_000;

    private final RecipeContext context;
    private final BatonClient client;
    private final Set<ContentionDriver> drivers = new LinkedHashSet<>();
    private Timer tick = Timer.NONE;
    private long tickAtNanos;

    private SessionMonitor(RecipeContext root) {
        this.context = root;
        this.client = root.client();
        var unusedListener = root.addStateListener(change -> {
            tellAll(Sessions.eventOf(change));
            stopIfClientEnded();
        });
        // A listener that has not returned may still be stopping the work under its lock or leadership.
        var unusedStep = root.beforeClose(
                this::stopParticipants,
                () -> !root.blocking().holders().finished().isDone());
    }

    /** Returns the monitor of a recipe's client. */
    static SessionMonitor of(RecipeContext context) {
        return context.shared(SessionMonitor.class, () -> new SessionMonitor(context.root()));
    }

    /** Reports each later session change and each tick to a participant. */
    void add(ContentionDriver driver) {
        drivers.add(driver);
    }

    void remove(ContentionDriver driver) {
        drivers.remove(driver);
        stopIfClientEnded();
    }

    private void stopIfClientEnded() {
        if (drivers.isEmpty() && client.state().isFinal()) {
            tick.cancel(); // do not let the timer outlive the client
            tick = Timer.NONE;
        }
    }

    private void tellAll(Consumer<SessionEvents> event) {
        drivers.forEach(driver -> driver.enqueue(event));
    }

    /**
     * Stops all participants before the client closes its session. The future completes when the holders have been
     * notified.
     */
    private CompletableFuture<?> stopParticipants() {
        tellAll(SessionEvents::clientClosed);
        CompletableFuture<Void> finished = CompletableFuture.allOf(
                drivers.stream().map(ContentionDriver::finished).toArray(CompletableFuture<?>[]::new));
        if (drivers.stream().allMatch(ContentionDriver::isWaiting)) {
            return finished;
        }
        // Use a zero-delay timer. It fires only after the pending event loop tasks have run, so their calls to the
        // application's listeners are queued first.
        return finished.thenComposeAsync(
                done -> context.blocking().holders().finished(), task -> context.scheduleNanos(0, task));
    }

    /**
     * Schedules the next tick for the given time or one period from now, whichever is first, unless an earlier tick is
     * already scheduled.
     */
    void tickBy(long latestNanos) {
        long now = System.nanoTime();
        long at = now + Math.min(SessionLease.renewalPeriodNanos(client), latestNanos - now);
        if (tick == Timer.NONE || at - tickAtNanos < 0) {
            tick.cancel();
            tickAtNanos = at;
            tick = context.scheduleNanos(at - now, this::onTick);
        }
    }

    private void onTick() {
        tick = Timer.NONE;
        if (drivers.isEmpty()) {
            return;
        }
        context.renewLease();
        long now = System.nanoTime();
        long wait = SessionLease.renewalPeriodNanos(client);
        for (ContentionDriver driver : drivers) {
            wait = Math.min(wait, driver.tick(now));
        }
        // Each tick visits every participant, so leave a gap between ticks that grows with their number.
        long gap = Math.min(TICK_GAP_NANOS_MAX, drivers.size() * TICK_GAP_NANOS_PER_PARTICIPANT);
        tickBy(now + Math.max(wait, gap));
    }
}
