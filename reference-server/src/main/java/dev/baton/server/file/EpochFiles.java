package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Stores the two epochs that a member of an ensemble must never lose. Each file contains a decimal number. A file is
 * replaced as a whole, and the new one is durable before the method returns. Used first by recovery, and afterwards by
 * the log thread.
 *
 * @protocol quorum-wire.md#1-persistent-epoch-state
 */
final class EpochFiles {
    private static final String ACCEPTED = "acceptedEpoch";
    private static final String CURRENT = "currentEpoch";

    private final DataDir dir;
    private @Nullable Long accepted;
    private @Nullable Long current;

    EpochFiles(DataDir dir) {
        this.dir = dir;
    }

    /** Reads both epoch files. */
    void load() throws IOException {
        accepted = read(ACCEPTED);
        current = read(CURRENT);
    }

    /**
     * Returns the highest epoch that this member has promised to a leader, or the given default if there is no file.
     */
    long accepted(long missing) {
        return accepted == null ? missing : accepted;
    }

    /** Returns the epoch of the history, or the given default if there is no file. */
    long current(long missing) {
        return current == null ? missing : current;
    }

    private @Nullable Long read(String name) throws IOException {
        Path file = dir.snapshots().resolve(name);
        if (!dir.files().exists(file)) {
            return null;
        }
        String text = dir.readText(file).trim();
        if (!text.matches("\\d{1,10}")) {
            throw new StorageException("File " + file + " should contain a number but contains '"
                    + text.substring(0, Math.min(text.length(), 20))
                    + "'. Restore it from a backup, or remove the whole data directory of this member so that"
                    + " it resynchronizes from the others.");
        }
        return Long.valueOf(text);
    }

    /**
     * Stores both epochs, the accepted one first. After a crash between the two writes, the history must not have an
     * epoch that this member has not accepted.
     */
    void set(long newAccepted, long newCurrent) throws IOException {
        if (accepted == null || accepted != newAccepted) {
            write(ACCEPTED, newAccepted);
            accepted = newAccepted;
        }
        if (current == null || current != newCurrent) {
            write(CURRENT, newCurrent);
            current = newCurrent;
        }
    }

    private void write(String name, long value) throws IOException {
        dir.replaceText(dir.snapshots().resolve(name), Long.toString(value));
    }
}
