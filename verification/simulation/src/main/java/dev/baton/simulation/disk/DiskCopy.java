package dev.baton.simulation.disk;

import dev.baton.server.zab.identity.HistoryEnd;
import java.nio.file.Path;
import java.util.Map;

/** A copy of the files of a disk, with the log and the epochs that they contain. */
public record DiskCopy(Map<Path, byte[]> files, ChainedLog log, long acceptedEpoch, long currentEpoch) {
    /** Returns an empty disk. */
    public static DiskCopy empty() {
        return new DiskCopy(Map.of(), new ChainedLog(), 0, 0);
    }

    /** Returns the end of the history on this copy. */
    public HistoryEnd end() {
        return new HistoryEnd(currentEpoch, log.lastZxid());
    }
}
