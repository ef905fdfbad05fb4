package dev.baton.bank;

import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;

/** One library's locks, one for each account. A single thread uses them. */
interface Locks {
    /** How long a silent holder keeps its lock: the session timeout, the watchdog timeout or the time to live. */
    Duration TIMEOUT = Duration.ofSeconds(2);

    /** How long a teller waits for a lock before it turns to another account. */
    Duration WAIT = Duration.ofMillis(200);

    /** Returns the lock of the account, or nothing if it is still busy after {@link #WAIT}. */
    Optional<Held> tryLock(int account) throws Exception;

    /** One acquisition of a lock. */
    interface Held {
        /** Returns whether the library considers the lock still held. */
        boolean isHeld();

        /** Stores the fencing token in the transaction, and returns false if a later holder has stored its own. */
        boolean fence(Connection transaction) throws SQLException;

        /** Returns false if the fenced transaction must not commit. Only Baton's fence has this step. */
        default boolean checkBeforeCommit(Connection transaction) throws SQLException {
            return true;
        }

        /** Releases the lock, unless it has been lost. */
        void unlock() throws Exception;
    }
}
