package dev.baton.benchmarks.restarts;

import java.sql.Connection;
import java.time.Duration;

/**
 * One instance of the application, with its own client. From its creation until it is closed, it consumes the queue,
 * takes part in the election and runs the job, and reports all of that to a {@link Ledger}.
 */
interface Application extends AutoCloseable {
    Duration JOB_PERIOD = Duration.ofSeconds(1);
    Duration LOCK_TIMEOUT = Duration.ofSeconds(60);

    /** The protection that a library offers for work under a lock. */
    interface Guard {
        /** Throws an exception if the library says that the work must stop. */
        void requireHeld();

        /** Fences a transaction, if the library can. */
        default void fence(Connection transaction) throws Exception {
            requireHeld();
        }
    }

    void put(String item) throws Exception;

    /** Acquires the lock, calls {@link Ledger#workUnderLock} and releases the lock. */
    void workUnderLock() throws Exception;

    /** Increments the counter, and returns its new value. */
    long incrementCounter() throws Exception;

    /** Increments the shared value, and returns its new value. */
    long incrementValue() throws Exception;

    /** Throws an exception if this instance was elected and must not act as the leader now. */
    void checkLeadership();

    /** Reports the failures that only the library has recorded. Called after each restart. */
    void collectFailures();
}
