package dev.baton.server.file;

import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of a recovery dry run: the state with which the server would start.
 *
 * @param rejectedSnapshots the snapshots that look complete, but that the server cannot use
 * @param awaitsData what {@link FileStorage#awaitsData} would return after the recovery
 * @param logLost whether the newest log file is missing, so that the member would resynchronize from the others
 */
public record RecoveryCheck(RecoveredState state, Set<Path> rejectedSnapshots, boolean awaitsData, boolean logLost) {
    /** Read-only file access. A missing directory appears empty, as it would be once the server has created it. */
    private static final class ReadOnly implements FileOpener {
        @Override
        public FileChannel open(Path path, OpenOption... options) {
            throw new IllegalStateException("a read-only check must not write " + path);
        }

        @Override
        public List<Path> list(Path dir) throws IOException {
            try {
                return REAL.list(dir);
            } catch (NoSuchFileException e) {
                return List.of();
            }
        }
    }

    /**
     * Runs recovery without changing any file. A server may be running on the directories.
     *
     * @return null if a snapshot from the leader is about to replace the files
     * @throws StorageException if the server would refuse to start
     */
    public static @Nullable RecoveryCheck of(FileStorageOptions options) throws IOException {
        DataDir dir = new DataDir(options.dataDir(), options.logDir(), new ReadOnly());
        if (!dir.installFiles().isEmpty()) {
            return null;
        }
        Recovery recovery = new Recovery(dir, options, new EpochFiles(dir), new EnsembleFile(dir));
        RecoveredState state = recovery.check();
        // Predict whether the member would wait for data from others. A real recovery writes a marker file for this if
        // it finds no snapshot and db.autocreate is false, and deletes the marker if it finds an "initialize" file.
        boolean marked = !dir.files().exists(dir.initializeMarker())
                && (dir.files().exists(dir.awaitsDataMarker())
                        || (!options.autocreate() && dir.snapshotFiles().isEmpty()));
        return new RecoveryCheck(
                state,
                recovery.rejectedSnapshots(),
                marked && state.lastZxid() == 0 && state.currentEpoch() == 0,
                recovery.isLogLost());
    }
}
