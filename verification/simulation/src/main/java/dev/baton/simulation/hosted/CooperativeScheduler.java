package dev.baton.simulation.hosted;

import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which thread runs: the thread of the simulation, or one of the threads of the test. Only one of them runs at
 * a time.
 */
final class CooperativeScheduler {
    static final long FOREVER = 1_000 * SimContext.SECOND * 1_000;

    private static final long LOOK_NANOS_MIN = 10_000;
    private static final long LOOK_NANOS_MAX = SimContext.MILLI;

    /** A thread that runs this long must be blocked on something that this package does not simulate. */
    private static final long STUCK_SECONDS = 120;

    private static final InheritableThreadLocal<@Nullable CooperativeScheduler> HERE = new InheritableThreadLocal<>();

    private final SimContext context;
    private final SeededRandom random;
    private final Semaphore worlds = new Semaphore(0);
    private final List<CooperativeThread> actors = new ArrayList<>();
    private final Deque<PooledThread> idle = new ArrayDeque<>();
    private long threads;
    private volatile boolean over;

    CooperativeScheduler(SimContext context) {
        this.context = context;
        this.random = context.chance("turns");
        HERE.set(this);
    }

    /** Returns the scheduler of the simulation to which the calling thread belongs. */
    static CooperativeScheduler here() {
        CooperativeScheduler now = HERE.get();
        if (now == null) {
            throw new IllegalStateException("this thread does not belong to a simulation");
        }
        return now;
    }

    static void leave() {
        HERE.remove();
    }

    // ---- on the thread of the simulation ----

    /** Lets a thread run until it blocks or terminates. */
    private void resume(CooperativeThread thread) {
        thread.turn.release();
        try {
            if (!worlds.tryAcquire(STUCK_SECONDS, TimeUnit.SECONDS)) {
                AssertionError stuck =
                        new AssertionError(thread.getName() + " is blocked on something that is not simulated");
                stuck.setStackTrace(thread.getStackTrace());
                throw stuck;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while " + thread.getName() + " was running", e);
        }
    }

    long newNumber() {
        return ++threads;
    }

    /** Schedules the first turn of a new thread. */
    void begin(CooperativeThread thread) {
        actors.add(thread);
        context.events().after(random.nanos(LOOK_NANOS_MIN * 10), () -> resume(thread));
    }

    /** Runs an action on an idle thread of the pool. Only the thread of the simulation may call this. */
    void run(Runnable action) {
        run(action, idle);
    }

    /** Runs an action on a thread of the given pool, or on a new one if none is idle. */
    private void run(Runnable action, Deque<PooledThread> among) {
        PooledThread free = among.poll();
        PooledThread thread = free == null ? new PooledThread(this, among) : free;
        thread.task = action;
        if (free == null) {
            actors.add(thread);
            thread.startNow();
        }
        resume(thread);
    }

    /** Runs an action on a thread of the pool soon. Any thread may call this. */
    void runSoon(Runnable action) {
        runSoon(action, idle);
    }

    void runSoon(Runnable action, Deque<PooledThread> among) {
        context.events().after(random.nanos(LOOK_NANOS_MIN * 10), () -> run(action, among));
    }

    long now() {
        return context.now();
    }

    /** Terminates all remaining threads. */
    void end() {
        over = true;
        for (CooperativeThread thread : actors) {
            if (!thread.ended) {
                resume(thread);
            }
        }
        actors.clear();
    }

    // ---- on the threads of the test ----

    static boolean isActing() {
        return Thread.currentThread() instanceof CooperativeThread;
    }

    private static CooperativeThread self() {
        if (Thread.currentThread() instanceof CooperativeThread thread) {
            return thread;
        }
        throw new IllegalStateException(
                "a blocking call was made on the simulation thread, which delivers the replies");
    }

    /** Waits for the first turn of a thread. */
    void enter(CooperativeThread thread) {
        thread.turn.acquireUninterruptibly();
    }

    /** Hands control back to the simulation when a thread terminates. */
    void exit(CooperativeThread thread) {
        thread.ended = true;
        worlds.release();
    }

    /** Hands control back to the simulation, and waits for the thread's next turn. */
    void rest(CooperativeThread thread) {
        worlds.release();
        thread.turn.acquireUninterruptibly();
        if (over) {
            throw new TestEndedError();
        }
    }

    /** Waits as {@link #until(BooleanSupplier, long)} does, but ignores interrupts. */
    boolean untilWithoutInterrupt(BooleanSupplier condition, long nanos) {
        if (condition.getAsBoolean()) {
            return true;
        }
        return look(self(), condition, nanos, false);
    }

    /** Waits until the condition holds or the timeout elapses, and returns whether it holds. */
    boolean until(BooleanSupplier condition, long nanos) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        if (condition.getAsBoolean()) {
            return true;
        }
        boolean holds = look(self(), condition, nanos, true);
        if (!holds && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return holds;
    }

    /** Sleeps in virtual time. */
    void sleep(long nanos) throws InterruptedException {
        until(() -> false, Math.max(nanos, LOOK_NANOS_MIN));
    }

    private boolean look(CooperativeThread thread, BooleanSupplier condition, long nanos, boolean interruptible) {
        if (nanos <= 0) {
            return false;
        }
        long deadline = context.now() + Math.min(nanos, FOREVER);
        thread.interruptedNow = false;
        lookLater(thread, () -> condition.getAsBoolean() || interruptible && thread.interruptedNow, deadline, 1);
        rest(thread);
        return condition.getAsBoolean();
    }

    /**
     * Rechecks the condition later on the simulation thread, so that the waiting thread runs only when it can proceed.
     */
    private void lookLater(CooperativeThread thread, BooleanSupplier condition, long deadline, int times) {
        long pause = Math.min(LOOK_NANOS_MAX, LOOK_NANOS_MIN * times);
        context.events().at(Math.min(deadline, context.now() + 1 + random.nanos(2 * pause)), () -> {
            if (over) {
                return;
            }
            if (context.now() >= deadline || condition.getAsBoolean()) {
                resume(thread);
            } else {
                lookLater(thread, condition, deadline, times + 1);
            }
        });
    }

    /** Terminates a thread that is still waiting when the test is over. */
    @SuppressWarnings("serial")
    private static final class TestEndedError extends Error {
        private static final long serialVersionUID = 1L;

        TestEndedError() {
            super("the test has finished", null, false, false);
        }
    }

    /** Returns whether this error only serves to terminate a thread, and is not a failure. */
    static boolean isTestEnd(Throwable error) {
        return error instanceof TestEndedError;
    }
}
