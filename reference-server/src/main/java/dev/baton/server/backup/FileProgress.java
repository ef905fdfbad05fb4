package dev.baton.server.backup;

import dev.baton.server.file.FileOpener;
import dev.baton.server.file.StoredHistory;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Opens real files and tracks how much of them has been read. */
final class FileProgress implements FileOpener {
    private final ProgressListener listener;

    /** The file most recently opened in the current step. */
    private volatile @Nullable Opened current;

    private record Opened(Path file, FileChannel channel) {}

    FileProgress(ProgressListener listener) {
        this.listener = listener;
    }

    /**
     * Returns a history that opens its files through this object. If {@code logDir} is null, {@code dataDir} must
     * contain the logs.
     */
    StoredHistory history(Path dataDir, @Nullable Path logDir) throws IOException {
        return logDir == null ? StoredHistory.in(dataDir, this) : StoredHistory.in(dataDir, logDir, this);
    }

    /** Begins a step that reads a snapshot and then the log after it. */
    void begin(String step, StoredHistory history, StoredHistory.Snapshot snapshot) throws IOException {
        List<Path> files = new ArrayList<>(List.of(snapshot.file()));
        files.addAll(history.logFilesAfter(snapshot.zxid()));
        begin(step, files);
    }

    /** Begins a step that reads these files in order. */
    void begin(String step, List<Path> files) {
        Map<Path, Long> bytesBefore = new HashMap<>();
        long total = 0;
        for (Path file : files) {
            bytesBefore.put(file, total);
            total += file.toFile().length();
        }
        current = null;
        listener.begin(step, total, () -> bytesRead(bytesBefore));
    }

    private long bytesRead(Map<Path, Long> bytesBefore) {
        Opened opened = current;
        Long before = opened == null ? null : bytesBefore.get(opened.file());
        if (opened == null || before == null) {
            return 0;
        }
        try {
            return before + opened.channel().position();
        } catch (IOException e) {
            // The reader has already closed the file, so count all of it as read.
            return before + opened.file().toFile().length();
        }
    }

    @Override
    public FileChannel read(Path file) throws IOException {
        FileChannel channel = REAL.read(file);
        current = new Opened(file, channel);
        return channel;
    }

    @Override
    public FileChannel open(Path path, OpenOption... options) throws IOException {
        return REAL.open(path, options);
    }
}
