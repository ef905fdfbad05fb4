package dev.baton.server;

import dev.baton.server.file.FileOpener;
import dev.baton.server.file.NewHistory;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.tree.DataTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Prepares the data directories of short-lived servers, for tests and development. A server that starts on an empty
 * directory issues fencing tokens from zero, so a database that has seen the tokens of an earlier server rejects its
 * clients. Thread-safe.
 */
public final class DataDirectories {
    private static final AtomicLong LAST_EPOCH = new AtomicLong();

    private DataDirectories() {}

    /**
     * Writes an empty data tree whose fencing tokens begin in a new epoch. The epoch is higher than those of all
     * earlier calls in this process. It also increases by one per second of wall-clock time, so it is higher than those
     * of earlier processes, unless they used more than one epoch per second. Each call uses one epoch, and so does each
     * election.
     *
     * @param dataDirs the directory of a standalone server, or those of all members of an ensemble
     * @throws dev.baton.server.storage.StorageException if a directory already contains data
     * @throws UncheckedIOException if a directory cannot be written
     */
    public static void initialize(List<Path> dataDirs) {
        NewHistory byClock = NewHistory.after(0, Instant.now());
        long epoch = LAST_EPOCH.updateAndGet(last -> Math.max(byClock.epoch(), last + 1));
        NewHistory history = new NewHistory(epoch, byClock.ensembleId());
        for (Path dir : dataDirs) {
            try {
                StoredHistory.create(dir, new DataTree(), history, FileOpener.REAL);
            } catch (IOException e) {
                throw new UncheckedIOException(
                        "cannot initialize the data directory " + dir + ": " + e.getMessage(), e);
            }
        }
    }

    /** Ensures that later calls to {@link #initialize} in this process choose a higher epoch than the given one. */
    public static void noteEpoch(long epoch) {
        LAST_EPOCH.accumulateAndGet(epoch, Math::max);
    }
}
