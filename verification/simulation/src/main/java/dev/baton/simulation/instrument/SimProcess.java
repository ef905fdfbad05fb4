package dev.baton.simulation.instrument;

/** A simulated process, as the operating system shows it. */
public interface SimProcess {
    /** Returns a process, which is the same object for all callers. */
    static SimProcess current() {
        return () -> 1;
    }

    /** Returns the process id. */
    long pid();
}
