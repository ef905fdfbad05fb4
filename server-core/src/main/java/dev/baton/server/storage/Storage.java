package dev.baton.server.storage;

import dev.baton.server.zab.StorageOp;
import java.util.List;

/**
 * The durable state of a server. After {@link #recover()}, every call returns immediately and throws nothing, unless
 * documented otherwise. Results are delivered to the implementation's {@link StorageListener}.
 *
 * <p>Operations take effect and complete in the order in which they were submitted. After a crash, no operation is
 * visible without all earlier ones.
 *
 * <p>The storage never retries a failed write or fsync, because the operating system may have discarded the data. It
 * reports {@link StorageListener#failed(Throwable)} and completes no further operations.
 */
public interface Storage extends AutoCloseable {
    /**
     * Loads the newest usable snapshot and replays the log after it. This method blocks, and is called once, before any
     * other.
     *
     * <p>If an epoch file is missing, the epoch of the last zxid is used. A crash can leave {@code epoch(lastZxid) >
     * currentEpoch}, which is valid, because a learner writes a leader's history before its epoch. The storage rejects
     * {@code acceptedEpoch < currentEpoch}.
     *
     * @throws StorageException if the files are invalid; the message says what an operator can do
     * @protocol quorum-wire.md#1-persistent-epoch-state
     */
    RecoveredState recover();

    /** Appends an operation to the queue. */
    void submit(StorageOp op);

    /** Appends several operations to the queue, in order. The caller may reuse the list afterwards. */
    default void submitAll(List<StorageOp> ops) {
        ops.forEach(this::submit);
    }

    /**
     * Starts receiving a snapshot from another member. Only one transfer can run at a time, so this aborts any
     * unfinished one.
     */
    SnapshotReceiver receiveSnapshot(long zxid);

    /**
     * Opens a cursor over the log for a learner. This method may block, so it must not be called on the event loop.
     *
     * @param afterZxid the zxid that precedes the first entry to read; it must be in the log, or immediately precede it
     * @param upToZxid the zxid of the last entry to read, which must already be durable
     * @throws StorageException if the log no longer goes back to {@code afterZxid}, or cannot be read
     */
    LogCursor read(long afterZxid, long upToZxid);

    /**
     * Completes all submitted operations and closes the files. The listener receives nothing after this method has
     * returned.
     */
    @Override
    void close();
}
