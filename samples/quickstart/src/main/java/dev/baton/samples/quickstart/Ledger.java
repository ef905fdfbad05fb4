package dev.baton.samples.quickstart;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The resource that the lock protects. It stands in for a database table, a file store or a device.
 *
 * <p>The ledger remembers the largest fencing token and rejects smaller ones, which protects it from a writer that has
 * lost its lock and does not know it yet. The workers only append. A worker that reads first would have to present
 * its token before the read, as {@code JdbcFence} does for a database.
 */
final class Ledger {
    private final List<Entry> entries = new ArrayList<>();
    private long newestToken;
    private int refusedCount;

    /** One line of the ledger. */
    record Entry(long token, String text) {}

    /** Thrown when the ledger rejects a write because another holder has written with a larger fencing token. */
    static final class StaleTokenException extends Exception {
        private static final long serialVersionUID = 1L;

        StaleTokenException(long token, long newestToken) {
            super("token " + token + " is older than " + newestToken);
        }
    }

    /** Adds a line for the holder with this fencing token. */
    synchronized void append(long token, String text) throws StaleTokenException {
        if (token < newestToken) {
            refusedCount++;
            throw new StaleTokenException(token, newestToken);
        }
        newestToken = token;
        entries.add(new Entry(token, text));
        notifyAll();
    }

    /** Waits until another holder has written with a larger fencing token. */
    synchronized void awaitNewer(long token, long seconds) throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
        while (newestToken <= token) {
            long left = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (left <= 0) {
                throw new TimeoutException("no client wrote with a newer token within " + seconds + " s");
            }
            wait(left);
        }
    }

    synchronized List<Entry> entries() {
        return List.copyOf(entries);
    }

    synchronized int refusedCount() {
        return refusedCount;
    }
}
