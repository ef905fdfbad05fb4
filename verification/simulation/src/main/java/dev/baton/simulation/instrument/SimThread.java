package dev.baton.simulation.instrument;

/** A thread of a simulated process. Once its work has begun, it takes no virtual time. */
public final class SimThread {
    private static final SimThread CURRENT = new SimThread(() -> {}, "main");

    private final Runnable work;
    private final String name;

    public SimThread(Runnable work, String name) {
        this.work = work;
        this.name = name;
    }

    /** Returns a thread, which is the same object for all callers. */
    public static SimThread currentThread() {
        return CURRENT;
    }

    /** Returns false. No thread is ever interrupted, since its work takes no time. */
    public static boolean interrupted() {
        return false;
    }

    public String getName() {
        return name;
    }

    /** Does nothing. */
    public void setDaemon(boolean daemon) {
        // A simulated thread keeps no process alive.
    }

    /** Runs the work a little later. */
    public void start() {
        SimulatedJdk.background(work);
    }

    /** Does nothing, see {@link #interrupted()}. */
    public void interrupt() {
        // No thread sleeps.
    }
}
