package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A marker file next to the snapshots, which records that a separate {@code dataLogDir} holds newer transactions.
 * Without it, a lost or unmounted log directory would look like a server that has written nothing since its last
 * snapshot.
 *
 * <p>The marker exists only while a log file does: it is written after a log file is created, and updated before
 * log files are moved aside. Its first line is the path of the log directory, for error messages. The second is the
 * zxid in the name of the newest log file, which reveals an outdated directory.
 */
final class LogMarker {
    private static final String NAME = "baton-needs-log";

    private final DataDir dir;
    private final Path file;

    LogMarker(DataDir dir) {
        this.dir = dir;
        this.file = dir.snapshots().resolve(NAME);
    }

    /** Writes the marker. Call this after making the log file for this zxid durable. */
    void set(long zxid) throws IOException {
        String text = dir.logRoot().toAbsolutePath() + "\n" + Long.toHexString(zxid);
        if (dir.isSplit() && !text.lines().toList().equals(lines())) {
            dir.replaceText(file, text + "\n");
        }
    }

    void clear() throws IOException {
        if (dir.files().exists(file)) {
            dir.files().delete(file);
            dir.files().sync(dir.snapshots());
        }
    }

    private List<String> lines() throws IOException {
        return dir.files().exists(file) ? List.of(dir.readText(file).strip().split("\n", -1)) : List.of();
    }

    /** Updates the marker file to name the newest log file that starts at or before this zxid. */
    void update(long upTo) throws IOException {
        OptionalLong newest = dir.logFiles().stream()
                .mapToLong(DataDir.Numbered::zxid)
                .filter(zxid -> zxid <= upTo)
                .max();
        if (dir.isSplit() && newest.isPresent()) {
            set(newest.getAsLong());
        } else {
            clear();
        }
    }

    /**
     * Returns the former log directory if the marker says that a log is required but there are no log files. Otherwise
     * returns null.
     */
    @Nullable
    String missingLogDir() throws IOException {
        return dir.files().exists(file) && dir.logFiles().isEmpty() ? lines().get(0) : null;
    }

    /** @throws StorageException if the log is needed but missing */
    void requireLog() throws IOException {
        List<String> lines = lines();
        // Earlier versions wrote only the marker's first line.
        long newest = lines.size() > 1 && lines.get(1).matches("\\p{XDigit}{1,16}")
                ? Long.parseUnsignedLong(lines.get(1), 16)
                : 0;
        List<DataDir.Numbered> logs = dir.logFiles();
        if (!lines.isEmpty() && logs.stream().allMatch(log -> log.zxid() < newest)) {
            String missing = logs.isEmpty()
                    ? "transaction log"
                    : "file " + dir.logFile(newest).getFileName();
            throw new StorageException("There is no " + missing + " in " + dir.logs() + ", but the snapshots in "
                    + dir.snapshots() + " lack the latest transactions, which were logged in " + lines.get(0)
                    + ". Check dataLogDir and whether its disk is mounted. If the log is lost, remove "
                    + dir.snapshots() + " and " + dir.logs()
                    + " on a member of a working ensemble, so that it resynchronizes from the others."
                    + " Otherwise restore a backup, or accept the loss with 'baton restore " + dir.root()
                    + " --from-logs " + (logs.isEmpty() ? dir.root() : dir.logRoot())
                    + " --to DIR', which keeps fencing tokens increasing.");
        }
    }
}
