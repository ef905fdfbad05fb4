package dev.baton.server.file;

import dev.baton.server.zab.log.Zxid;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files that recovery does not need. These are all snapshots except the newest usable ones, and the logs
 * that end before the oldest remaining snapshot.
 *
 * @protocol storage.md#8-purge
 */
final class Purge {
    private static final Logger LOG = LoggerFactory.getLogger(Purge.class);

    private final DataDir dir;
    private final Set<Path> refused;

    /** @param refused the snapshots that look complete, but that recovery could not use */
    Purge(DataDir dir, Set<Path> refused) {
        this.dir = dir;
        this.refused = refused;
    }

    /**
     * Deletes the obsolete files and the replaced files of the same age. Returns the highest zxid whose log entry may
     * have been deleted, or 0 if there is none.
     */
    long run(int snapshotsKept) throws IOException {
        List<DataDir.Numbered> usable = usableSnapshots();
        if (usable.size() <= snapshotsKept) {
            return 0;
        }
        long oldest = usable.get(snapshotsKept - 1).zxid();
        ReplacedFiles.purge(dir, oldest);
        return deleteBefore(oldest);
    }

    /**
     * Like {@link #run}, but deletes no more than it takes to restore the reserve. Replaced files stay, because nobody
     * has asked for this purge, and they may be the only copy of their transactions.
     */
    long makeRoom(DiskReserve reserve) throws IOException {
        long cut = reserve.cut(dir);
        if (cut == 0) {
            return 0;
        }
        List<DataDir.Numbered> usable = usableSnapshots();
        int kept = Math.max(reserve.snapshotsKept(), (int)
                usable.stream().filter(file -> file.zxid() >= cut).count());
        if (usable.size() <= kept) {
            return 0;
        }
        DataDir.Numbered oldest = usable.get(kept - 1);
        long floor = deleteBefore(oldest.zxid());
        // Rounded up, because a file's time can lag behind that of its last transaction by a few milliseconds.
        Instant time = Instant.ofEpochSecond(oldest.path().toFile().lastModified() / 1000 + 1);
        LOG.info(
                "deleted old snapshots and logs to free disk space; undo reaches back to zxid={} time={} snapshots={}",
                Zxid.format(oldest.zxid()),
                time,
                kept);
        return floor;
    }

    private List<DataDir.Numbered> usableSnapshots() throws IOException {
        return dir.snapshotFiles().stream()
                .filter(file -> !refused.contains(file.path()) && SnapshotReader.looksComplete(dir.files(), file))
                .toList();
    }

    private long deleteBefore(long zxid) throws IOException {
        delete(dir.snapshotsByEnd(), zxid);
        return delete(dir.logsByEnd(), zxid) ? zxid : 0;
    }

    private boolean delete(List<DataDir.Numbered> byEnd, long zxid) throws IOException {
        boolean deleted = false;
        for (DataDir.Numbered file : byEnd) {
            deleted |= file.zxid() <= zxid && dir.files().delete(file.path());
        }
        return deleted;
    }
}
