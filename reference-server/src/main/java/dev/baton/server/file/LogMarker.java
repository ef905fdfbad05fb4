package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A marker file next to the snapshots, which records that a separate {@code dataLogDir} holds newer transactions.
 * Without it, a lost or unmounted log directory would look like a server that has written nothing since its last
 * snapshot.
 *
 * <p>The marker exists only while a log file does: it is written after the first log file is created, and removed
 * before log files are moved aside. It contains the path of the log directory, for error messages.
 */
final class LogMarker {
    private static final String NAME = "baton-needs-log";

    private final DataDir dir;
    private final Path file;

    LogMarker(DataDir dir) {
        this.dir = dir;
        this.file = dir.snapshots().resolve(NAME);
    }

    /** Writes the marker if it does not exist. Call this after making a log file durable. */
    void set() throws IOException {
        if (dir.isSplit() && !dir.files().exists(file)) {
            dir.replaceText(file, dir.logRoot().toAbsolutePath() + "\n");
        }
    }

    void clear() throws IOException {
        if (dir.files().exists(file)) {
            dir.files().delete(file);
            dir.files().sync(dir.snapshots());
        }
    }

    /** Makes the marker match the log files, which a crash, an operator or another server may have changed. */
    void update() throws IOException {
        if (dir.isSplit() && !dir.logFiles().isEmpty()) {
            set();
        } else {
            clear();
        }
    }

    /** Returns the directory that had the log if the log is needed but missing, or null. */
    @Nullable
    String missingLogDir() throws IOException {
        return dir.files().exists(file) && dir.logFiles().isEmpty()
                ? dir.readText(file).strip()
                : null;
    }

    /** @throws StorageException if the log is needed but missing */
    void requireLog() throws IOException {
        String former = missingLogDir();
        if (former != null) {
            throw new StorageException("There is no transaction log in " + dir.logs() + ", but the snapshots in "
                    + dir.snapshots() + " lack the latest transactions, which were logged in " + former
                    + ". Check dataLogDir and whether its disk is mounted. If the log is lost, remove "
                    + dir.snapshots() + " on a member of a working ensemble, so that it resynchronizes from the others."
                    + " Otherwise restore a backup, or accept the loss with 'baton restore " + dir.root()
                    + " --from-logs " + dir.root() + " --to DIR', which keeps fencing tokens increasing.");
        }
    }
}
