package dev.baton.simulation.instrument;

/** A simulated process, as the operating system sees it. */
public interface SimProcess {
    /** Returns the singleton instance. */
    static SimProcess current() {
        return () -> 1;
    }

    /** Returns the process id. */
    long pid();
}
