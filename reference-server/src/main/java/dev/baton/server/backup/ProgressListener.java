package dev.baton.server.backup;

import java.util.function.LongSupplier;

/** Receives the steps of long work, for example to show them to an operator. */
@FunctionalInterface
public interface ProgressListener {
    /** Ignores all steps. */
    ProgressListener NONE = (step, total, done) -> {};

    /**
     * Reports that a step begins, which ends the step before.
     *
     * @param step what happens, for example {@code Loading}
     * @param total the amount of work in any unit, or 0 or less if it is unknown
     * @param done returns the finished amount. Any thread may call it, but not an interrupted one, which would close files
     */
    void begin(String step, long total, LongSupplier done);
}
