package dev.baton.server.backup;

import java.util.function.LongSupplier;

/** Receives the steps of a long-running operation, for example to show them to an operator. */
@FunctionalInterface
public interface ProgressListener {
    /** A listener that ignores all steps. */
    ProgressListener NONE = (step, total, done) -> {};

    /**
     * Reports the start of a step, which implies that the previous one has finished.
     *
     * @param step the name of the step, for example {@code Loading}
     * @param total the amount of work in any unit, or 0 or less if it is unknown
     * @param done returns the amount completed. Any thread may call it, except an interrupted one, which would close
     *     the files
     */
    void begin(String step, long total, LongSupplier done);
}
