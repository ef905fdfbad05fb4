package dev.baton.simulation.instrument;

import dev.baton.client.transport.ApplicationThreads;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the JDK's clock, random ids and timers, and the recipes' timers and host name, for the current simulated
 * process. Each method is named after the one that it replaces.
 */
public final class SimulatedJdk {
    private static final long WALL_MILLIS = 1_700_000_000_000L;
    private static final long LATE_NANOS_MAX = 2 * SimContext.MILLI;

    private record Run(SimContext context, SeededRandom random, HostEnvironment host, List<SimThread> threads) {}

    /** The run to which each thread is bound. Threads started by a run inherit the binding. */
    private static final InheritableThreadLocal<@Nullable Run> RUN = new InheritableThreadLocal<>();

    private SimulatedJdk() {}

    /**
     * Binds the calling thread to a run.
     *
     * @param afterwards called each time a simulated client has run a callback or task
     */
    public static void enter(SimContext context, Runnable afterwards) {
        enter(context, new SingleThreadedHost(afterwards));
    }

    /** Binds the calling thread, and the threads that it starts, to a run. */
    public static void enter(SimContext context, HostEnvironment host) {
        RUN.set(new Run(context, context.chance("bent"), host, new ArrayList<>()));
    }

    /** Removes the binding of the calling thread. */
    public static void leave() {
        RUN.remove();
    }

    private static Run run() {
        Run now = RUN.get();
        if (now == null) {
            throw new IllegalStateException("a recipe was called outside of a simulation run");
        }
        return now;
    }

    static HostEnvironment host() {
        return run().host;
    }

    /** Runs an action in the context of a client's process. */
    public static void as(SimClient client, Runnable action) {
        host().onLoop(client, action);
    }

    /** Returns the threads of the run that have started and not finished. */
    static List<SimThread> threads() {
        return run().threads;
    }

    static SeededRandom random() {
        return run().random;
    }

    // ---- methods of the JDK ----

    public static long nanoTime() {
        return run().context.now();
    }

    public static long currentTimeMillis() {
        return WALL_MILLIS + run().context.now() / SimContext.MILLI;
    }

    public static Instant now() {
        return Instant.ofEpochMilli(currentTimeMillis());
    }

    public static InstantSource system() {
        return SimulatedJdk::now;
    }

    public static UUID randomUUID() {
        return new UUID(random().nextLong(), random().nextLong());
    }

    public static Executor delayedExecutor(long delay, TimeUnit unit) {
        return action -> {
            ScheduledFuture<?> unused = afterNanos(unit.toNanos(delay), action);
        };
    }

    // ---- methods of the recipes ----

    public static String hostName() {
        return "simulated";
    }

    /** Schedules an action, which sometimes fires late. */
    public static ScheduledFuture<?> afterNanos(long delayNanos, Runnable action) {
        Run run = run();
        SimTimer timer = new SimTimer(run.context, Math.max(0, delayNanos) + run.random.nanos(LATE_NANOS_MAX), action);
        run.host.after(timer.delayNanos(), timer::fire);
        return timer;
    }

    public static Thread newThread(ApplicationThreads application, String name, Runnable work) {
        return host().newThread(name, work);
    }

    public static void background(ApplicationThreads application, Runnable action) {
        background(action);
    }

    public static void background(Runnable action) {
        host().after(random().nanos(LATE_NANOS_MAX), action);
    }
}
