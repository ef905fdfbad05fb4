package dev.baton.server.file;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The free space that a server without a purge interval keeps: enough for the next two snapshots and their logs. It
 * decides how much history must go, and {@link Purge} deletes it.
 *
 * @param snapshotsKept the number of snapshots that stay even if the space does not suffice, at least 3
 * @param logBytes the size that the log can reach between two snapshots of a small tree. Past logs alone would not
 *     predict a burst of large writes
 */
public record DiskReserve(int snapshotsKept, long logBytes) {
    private static final int SNAPSHOTS_AHEAD = 2;

    /** Returns the zxid before which the history must go to restore the reserve, or 0 if there is enough space. */
    long cut(DataDir dir) throws IOException {
        List<DataDir.Numbered> snapshots = dir.snapshotFiles();
        if (snapshots.size() <= snapshotsKept) {
            return 0;
        }
        FileOpener files = dir.files();
        long forSnapshots = 0;
        for (DataDir.Numbered snapshot : snapshots.subList(0, SNAPSHOTS_AHEAD)) {
            forSnapshots = Math.max(forSnapshots, SNAPSHOTS_AHEAD * size(files, snapshot));
        }
        // A large tree has longer logs between its snapshots, so also expect as much as for the last two.
        long recentLogs = 0;
        for (DataDir.Numbered log :
                dir.logFilesFrom(snapshots.get(SNAPSHOTS_AHEAD).zxid() + 1)) {
            recentLogs += size(files, log);
        }
        long forLogs = Math.max(SNAPSHOTS_AHEAD * logBytes, recentLogs);
        List<DataDir.Numbered> oldSnapshots = dir.snapshotsByEnd();
        List<DataDir.Numbered> oldLogs = dir.logsByEnd();
        // Two volumes of a container are often on one disk, although they are different file stores. Mistaking two
        // disks of the same size for one only keeps more space free.
        if (files.totalBytes(dir.snapshots()) != files.totalBytes(dir.logs())) {
            return Math.max(
                    cut(files, dir.snapshots(), forSnapshots, oldSnapshots), cut(files, dir.logs(), forLogs, oldLogs));
        }
        List<DataDir.Numbered> all = Stream.concat(oldSnapshots.stream(), oldLogs.stream())
                .sorted(Comparator.comparingLong(DataDir.Numbered::zxid))
                .toList();
        return Math.max(
                cut(files, dir.snapshots(), forSnapshots + forLogs, all),
                cut(files, dir.logs(), forSnapshots + forLogs, all));
    }

    /** Adds up sizes instead of deleting and measuring again, because some file systems free the space much later. */
    private static long cut(FileOpener files, Path disk, long neededBytes, List<DataDir.Numbered> byEnd)
            throws IOException {
        long missing = files.totalBytes(disk) > 0 ? neededBytes - files.freeBytes(disk) : 0;
        long cut = 0;
        for (int i = 0; i < byEnd.size() && missing > 0; i++) {
            missing -= size(files, byEnd.get(i));
            cut = byEnd.get(i).zxid();
        }
        return cut;
    }

    private static long size(FileOpener files, DataDir.Numbered file) throws IOException {
        try (FileChannel channel = files.read(file.path())) {
            return channel.size();
        }
    }
}
