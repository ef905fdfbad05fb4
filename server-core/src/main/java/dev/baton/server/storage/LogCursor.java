package dev.baton.server.storage;

import org.jspecify.annotations.Nullable;

/**
 * Reads a range of the transaction log for a learner. The cursor is owned by the code that opened it. Only one thread
 * at a time may use it, and never the event loop, because any call may block. The storage keeps running meanwhile, and
 * {@link #next()} throws if it has deleted entries that the cursor needs.
 */
public interface LogCursor extends AutoCloseable {
    /**
     * Returns the next entry. There are no gaps between entries.
     *
     * @return the encoded {@link dev.baton.server.txn.TxnEntry} of {@link #zxid()}, or null after the last one
     * @throws StorageException if the entry is damaged, deleted or missing
     */
    byte @Nullable [] next();

    /**
     * Returns the zxid of the entry that {@link #next()} returned last. Before the first entry, this is where the
     * cursor was opened.
     */
    long zxid();

    @Override
    void close();
}
