package dev.baton.simulation.hosted;

import dev.baton.simulation.context.SimContext;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/** Waits for a condition of a test in virtual time. It replaces Awaitility and has the same methods. */
public final class SimulatedAwaitility {
    private static final long PAUSE_NANOS = 2 * SimContext.MILLI;

    /** An assertion, which holds if it throws nothing. */
    @FunctionalInterface
    public interface Assertion {
        void run() throws Throwable;
    }

    private final String what;
    private long limitNanos = 10 * SimContext.SECOND;
    private long pauseNanos = PAUSE_NANOS;
    private long duringNanos;
    private boolean tolerant;

    private SimulatedAwaitility(String what) {
        this.what = what;
    }

    public static SimulatedAwaitility await() {
        return new SimulatedAwaitility("a condition");
    }

    public static SimulatedAwaitility await(String what) {
        return new SimulatedAwaitility(what);
    }

    public SimulatedAwaitility atMost(Duration timeout) {
        limitNanos = timeout.toNanos();
        return this;
    }

    /** Requires the assertion to hold continuously for this long. */
    public SimulatedAwaitility during(Duration time) {
        duringNanos = time.toNanos();
        return this;
    }

    public SimulatedAwaitility pollInterval(Duration pause) {
        pauseNanos = pause.toNanos();
        return this;
    }

    /** Does nothing, since the simulation always polls in the same thread. */
    public SimulatedAwaitility pollInSameThread() {
        return this;
    }

    public SimulatedAwaitility ignoreExceptions() {
        tolerant = true;
        return this;
    }

    public void until(Callable<Boolean> condition) throws InterruptedException {
        untilAsserted(() -> {
            if (!ask(condition)) {
                throw new AssertionError(what + " was not satisfied within " + Duration.ofNanos(limitNanos));
            }
        });
    }

    private boolean ask(Callable<Boolean> condition) throws Exception {
        try {
            return condition.call();
        } catch (Exception e) {
            if (tolerant) {
                return false;
            }
            throw e;
        }
    }

    public void untilAsserted(Assertion assertion) throws InterruptedException {
        CooperativeScheduler scheduler = CooperativeScheduler.here();
        long deadline = scheduler.now() + limitNanos;
        long since = scheduler.now();
        AssertionError failure = failureOf(assertion);
        while (failure != null || scheduler.now() - since < duringNanos) {
            if (failure != null && scheduler.now() >= deadline) {
                throw failure;
            }
            scheduler.sleep(pauseNanos);
            since = failure == null ? since : scheduler.now();
            failure = failureOf(assertion);
        }
    }

    private static @Nullable AssertionError failureOf(Assertion assertion) {
        try {
            assertion.run();
            return null;
        } catch (AssertionError e) {
            return e;
        } catch (Throwable e) {
            throw sneaky(e);
        }
    }

    /** Throws the error unchanged, even if it is a checked exception. */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"})
    private static <E extends Throwable> RuntimeException sneaky(Throwable error) throws E {
        throw (E) error;
    }
}
