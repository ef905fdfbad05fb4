package dev.baton.server;

import dev.baton.data.InternalApi;
import dev.baton.server.config.ProcessDefaults;
import dev.baton.server.file.FileOpener;
import dev.baton.server.file.NewHistory;
import dev.baton.server.file.StoredHistory;
import dev.baton.server.tree.DataTree;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the data directories of short-lived servers, for tests and development. A server that starts on an empty
 * directory issues fencing tokens from zero, so a database that has seen the tokens of an earlier server rejects its
 * clients. Thread-safe.
 */
@InternalApi
public final class DataDirectories {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirectories.class);

    /**
     * The maximum amount by which a stored epoch may be ahead of the clock. Anything more points to a damaged file or a
     * wrong clock.
     */
    private static final long LEAD_MAX = 1_000_000;

    private static long lastEpoch; // guarded by the class lock

    private DataDirectories() {}

    /**
     * Writes an empty data tree whose fencing tokens begin in a new epoch. The epoch is higher than those of all
     * earlier calls, including those of this user's other processes, which share a small file in {@code java.io.tmpdir}.
     * It also increases by one per second of wall-clock time, so it is higher than those on other machines, unless they
     * used more than one epoch per second. Each call uses one epoch, and so does each election.
     *
     * @param dataDirs the directory of a standalone server, or those of all members of an ensemble
     * @throws dev.baton.server.storage.StorageException if a directory already contains data
     * @throws UncheckedIOException if a directory cannot be written
     */
    public static void initialize(List<Path> dataDirs) {
        NewHistory byClock = NewHistory.after(0, Instant.now());
        long epoch = updateLastEpoch(last -> Math.max(byClock.epoch(), last + 1));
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

    /** Ensures that later calls to {@link #initialize} choose a higher epoch than the given one. */
    public static void noteEpoch(long epoch) {
        updateLastEpoch(last -> Math.max(last, epoch));
    }

    /**
     * Updates the last epoch used, which is stored in a file shared between processes. The clock alone is not enough:
     * tests use many epochs per second, so the next forked JVM would get a lower one.
     */
    private static synchronized long updateLastEpoch(LongUnaryOperator update) {
        Path file = ProcessDefaults.testEpochFile();
        lastEpoch = update.applyAsLong(lastEpoch);
        try (FileChannel channel = FileChannel.open(
                        file,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        LinkOption.NOFOLLOW_LINKS);
                FileLock lock = channel.lock()) {
            ByteBuffer buffer = ByteBuffer.allocate(Long.BYTES);
            long stored = channel.read(buffer, 0) == Long.BYTES ? buffer.getLong(0) : 0;
            if (stored <= NewHistory.after(0, Instant.now()).epoch() + LEAD_MAX) {
                lastEpoch = Math.max(lastEpoch, update.applyAsLong(stored));
            }
            channel.write(buffer.clear().putLong(0, lastEpoch), 0);
        } catch (IOException | OverlappingFileLockException e) {
            LOG.warn(
                    "cannot update the shared epoch file, so servers in other processes may issue smaller fencing"
                            + " tokens file={} cause={}",
                    file,
                    e.toString());
        }
        return lastEpoch;
    }
}
