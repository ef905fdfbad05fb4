package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import dev.baton.wire.path.ShellWord;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A marker file next to the snapshots, which names the newest log file. Without it, a deleted log file or an unmounted
 * log directory would look like a server that had simply written less.
 *
 * <p>The marker exists only while a log file does: it is written after a log file is created, and updated before
 * log files are moved aside. Its first line is the path of a separate {@code dataLogDir}, or {@value #NOT_SEPARATE}.
 * The second is the zxid in the name of the newest log file. Apache ZooKeeper does not update the marker, so any later
 * log file satisfies it too.
 */
final class LogMarker {
    private static final String NAME = "baton-needs-log";
    private static final String NOT_SEPARATE = ".";

    private final DataDir dir;
    private final Path file;

    LogMarker(DataDir dir) {
        this.dir = dir;
        this.file = dir.snapshots().resolve(NAME);
    }

    /** Writes the marker. Call this after making the log file for this zxid durable. */
    void set(long zxid) throws IOException {
        String text = location() + "\n" + Long.toHexString(zxid);
        if (!text.lines().toList().equals(lines())) {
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
        if (newest.isPresent()) {
            set(newest.getAsLong());
        } else {
            clear();
        }
    }

    /** Returns the former {@code dataLogDir} if there was a separate one and no log files are left, or else null. */
    @Nullable
    String missingLogDir() throws IOException {
        List<String> lines = lines();
        boolean separate = !lines.isEmpty() && !lines.get(0).equals(NOT_SEPARATE);
        return separate && dir.logFiles().isEmpty() ? lines.get(0) : null;
    }

    /** Returns whether the marker names a log file, and neither that file nor a later one exists. */
    boolean isLogMissing() throws IOException {
        long newest = newest();
        return dir.files().exists(file) && dir.logFiles().stream().allMatch(log -> log.zxid() < newest);
    }

    private long newest() throws IOException {
        List<String> lines = lines();
        // Earlier versions wrote only the marker's first line.
        return lines.size() > 1 && lines.get(1).matches("\\p{XDigit}{1,16}")
                ? Long.parseUnsignedLong(lines.get(1), 16)
                : 0;
    }

    /**
     * Returns whether a missing log may merely be elsewhere, because a separate {@code dataLogDir} is now empty or has
     * another path.
     */
    boolean mayBeElsewhere() throws IOException {
        String former = lines().get(0);
        return !former.equals(NOT_SEPARATE) && (dir.logFiles().isEmpty() || !former.equals(location()));
    }

    private String location() {
        return dir.isSplit() ? dir.logRoot().toAbsolutePath().toString() : NOT_SEPARATE;
    }

    /** Returns the exception for a server that cannot start without the missing log. */
    StorageException refusal() throws IOException {
        boolean none = missingLogDir() != null;
        String advice = mayBeElsewhere()
                ? "in " + lines().get(0) + ". Check dataLogDir and whether its disk is mounted. If the log is lost,"
                        + " remove " + dir.snapshots() + " and " + dir.logs()
                        + " on a member of a working ensemble, so that it resynchronizes from the others. Otherwise"
                : "there. Put the file back. If it is lost,";
        return new StorageException("There is no "
                + (none ? "transaction log" : "file " + dir.logFile(newest()).getFileName()) + " in " + dir.logs()
                + ", but the latest transactions were logged " + advice
                + " restore a backup, or accept the loss and keep fencing tokens increasing with: baton restore "
                + ShellWord.quoted(dir.root().toString()) + " --from-logs "
                + ShellWord.quoted((none ? dir.root() : dir.logRoot()).toString()) + " --to DIR");
    }
}
