package dev.baton.simulation.instrument;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * A thread of a simulated process. Its task takes no virtual time, except in {@link #pass}.
 *
 * <p>The task runs on a real thread, so that it can block in the middle of production code. That thread and the
 * simulation thread take turns and never run at the same time, so a run stays deterministic.
 */
public final class SimThread {
    /** Stands for the simulation thread itself. Code on that thread never waits, so this object ignores interrupts. */
    private static final SimThread MAIN = new SimThread(() -> {}, "main");

    private static final ThreadLocal<SimThread> CURRENT = ThreadLocal.withInitial(() -> MAIN);

    private static final long POLL_NANOS = 10_000_000;

    private final Runnable work;
    private final String name;
    private final Semaphore ownTurn = new Semaphore(0);
    private final Semaphore simulationsTurn = new Semaphore(0);

    // Not volatile, because the semaphores order all accesses.
    private boolean interrupted;
    private boolean runIsOver;
    private @Nullable Throwable failure;

    /** The action that wakes this thread, or null if it is not waiting. */
    private @Nullable Runnable wakeUp;

    public SimThread(Runnable work, String name) {
        this.work = work;
        this.name = name;
    }

    /** Returns the thread of the caller. */
    public static SimThread currentThread() {
        return CURRENT.get();
    }

    /** Returns and clears the interrupt flag of the caller. */
    public static boolean interrupted() {
        SimThread current = CURRENT.get();
        if (current == MAIN || !current.interrupted) {
            return false;
        }
        current.interrupted = false;
        return true;
    }

    /**
     * Lets virtual time pass for the calling thread, which must have been {@linkplain #start started}.
     *
     * @return false if the run of the simulation is over, so that the caller must return without doing anything
     */
    public static boolean pass(long nanos) throws InterruptedException {
        SimThread current = CURRENT.get();
        if (current == MAIN) {
            throw new IllegalStateException("the simulation thread must not block");
        }
        if (!current.interrupted && !current.runIsOver) {
            current.await(nanos);
        }
        if (!current.runIsOver && interrupted()) {
            throw new InterruptedException();
        }
        return !current.runIsOver;
    }

    /** Replaces {@code Futures.await}, which would block the whole simulation. */
    public static <T> T await(CompletableFuture<T> future) throws InterruptedException {
        while (!future.isDone()) {
            if (!pass(POLL_NANOS)) {
                throw new InterruptedException("the run is over");
            }
        }
        return future.join();
    }

    private void await(long nanos) {
        Runnable once = new Runnable() {
            @Override
            public void run() {
                if (wakeUp == this) { // wake only once, even if both the timer and an interrupt fire
                    wakeUp = null;
                    takeTurn();
                }
            }
        };
        wakeUp = once;
        SimulatedJdk.host().after(nanos, once);
        simulationsTurn.release();
        ownTurn.acquireUninterruptibly();
    }

    /** Releases the real threads that still wait at the end of a run, such as those of processes that have crashed. */
    public static void finishAll() {
        for (SimThread thread : List.copyOf(SimulatedJdk.threads())) {
            thread.runIsOver = true;
            thread.takeTurn();
        }
    }

    public String getName() {
        return name;
    }

    /** Returns no frames. */
    public StackTraceElement[] getStackTrace() {
        return new StackTraceElement[0];
    }

    /** Schedules the thread's task to start after a short delay. */
    public void start() {
        SimulatedJdk.background(() -> {
            SimulatedJdk.threads().add(this);
            Thread carrier = new Thread(this::carry, "simulated-" + name);
            carrier.setDaemon(true);
            carrier.start();
            takeTurn();
        });
    }

    private void carry() {
        ownTurn.acquireUninterruptibly();
        CURRENT.set(this);
        try {
            work.run();
        } catch (Throwable e) {
            failure = e;
        } finally {
            SimulatedJdk.threads().remove(this);
            simulationsTurn.release();
        }
    }

    /** Lets the thread run until it waits or finishes. */
    private void takeTurn() {
        ownTurn.release();
        simulationsTurn.acquireUninterruptibly();
        // Once the run is over, the work is expected to fail as soon as it uses its process.
        if (failure != null && !runIsOver) {
            throw new IllegalStateException("the thread " + name + " has failed", failure);
        }
    }

    /** Sets the interrupt flag and, after a short delay, wakes the thread if it is waiting. */
    public void interrupt() {
        if (this == MAIN) {
            return;
        }
        interrupted = true;
        if (wakeUp != null) {
            SimulatedJdk.background(wakeUp);
        }
    }
}
