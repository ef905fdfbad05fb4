package dev.baton.server.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Deletes the files that recovery does not need. These are all snapshots except the newest usable ones, and the logs
 * that end before the oldest remaining snapshot. Replaced files of the same age are deleted along with the snapshots.
 *
 * @protocol storage.md#8-purge
 */
final class Purge {
    private final DataDir dir;
    private final Set<Path> refused;

    /** @param refused the snapshots that look complete, but that recovery could not use */
    Purge(DataDir dir, Set<Path> refused) {
        this.dir = dir;
        this.refused = refused;
    }

    /**
     * Deletes the obsolete files, and returns the highest zxid whose log entry may have been deleted, or 0 if there is
     * none.
     */
    long run(int snapshotsKept) throws IOException {
        List<DataDir.Numbered> snapshots = dir.snapshotFiles();
        List<DataDir.Numbered> usable = snapshots.stream()
                .filter(file -> !refused.contains(file.path()) && SnapshotReader.looksComplete(dir.files(), file))
                .toList();
        if (usable.size() <= snapshotsKept) {
            return 0;
        }
        long oldest = usable.get(snapshotsKept - 1).zxid();
        for (DataDir.Numbered snapshot : snapshots) {
            if (snapshot.zxid() < oldest) {
                dir.files().delete(snapshot.path());
            }
        }
        ReplacedFiles.purge(dir, oldest);
        return deleteLogsBefore(oldest);
    }

    /**
     * Deletes old logs. It keeps the last log that begins at or before the zxid, because that log can contain later
     * entries.
     */
    private long deleteLogsBefore(long zxid) throws IOException {
        List<DataDir.Numbered> logs = dir.logFiles();
        boolean deleted = false;
        for (int i = 0; i + 1 < logs.size() && logs.get(i + 1).zxid() <= zxid; i++) {
            deleted |= dir.files().delete(logs.get(i).path());
        }
        return deleted ? zxid : 0;
    }
}
