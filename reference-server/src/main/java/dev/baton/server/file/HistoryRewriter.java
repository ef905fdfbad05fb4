package dev.baton.server.file;

import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.log.Zxid;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Changes the stored history. It cuts off the end of the log, or replaces all files by a snapshot of another member.
 * After each step, recovery finds either the old or the new history. Recovery uses this class, and so does the log thread
 * while it has no file for new records. The {@link LogFileAllocator} can still remove zeros from the end of a file.
 *
 * <table>
 * <caption>Cut after zxid Z</caption>
 * <tr><td>1</td><td>Find Z in the log. Rebuild the tree from the remaining files.</td>
 * <td>If that fails, no file has changed.</td></tr>
 * <tr><td>2</td><td>Move snapshots after Z away, sync the directory.</td>
 * <td>Old history: an older snapshot and the whole log.</td></tr>
 * <tr><td>3</td><td>Move log files that begin after Z away, the last one first. Sync after each.</td>
 * <td>Old history with an earlier end and without a gap.</td></tr>
 * <tr><td>4</td><td>Copy the records after Z from the file that contains Z. Cut that file and sync it.</td>
 * <td>New history.</td></tr>
 * </table>
 *
 * <table>
 * <caption>Install a received snapshot</caption>
 * <tr><td>1</td><td>Rename the complete, synced file to the name for installations. Sync the directory.</td>
 * <td>New history: from now on recovery completes the installation.</td></tr>
 * <tr><td>2</td><td>Move all log files away, sync.</td><td></td></tr>
 * <tr><td>3</td><td>Move all other snapshots away, sync.</td><td></td></tr>
 * <tr><td>4</td><td>Rename the file to a snapshot, sync.</td><td></td></tr>
 * </table>
 */
final class HistoryRewriter {
    private final DataDir dir;
    private final FileStorageOptions options;
    private final FileOpener files;

    HistoryRewriter(DataDir dir, FileStorageOptions options) {
        this.dir = dir;
        this.options = options;
        this.files = dir.files();
    }

    /**
     * Removes all transactions after {@code zxid}.
     *
     * @return the tree at {@code zxid} if the caller wants it
     */
    @Nullable
    DataTree cut(long zxid, boolean rebuildTree) throws IOException {
        DataTree tree = rebuildTree ? Recovery.treeAt(dir, options, zxid) : null;
        Cut cut = find(zxid);
        ReplacedFiles replaced = new ReplacedFiles(dir, zxid);
        boolean moved = false;
        for (DataDir.Numbered snapshot : dir.snapshotFiles()) {
            if (snapshot.zxid() > zxid) {
                replaced.move(snapshot.path());
                moved = true;
            }
        }
        if (moved) {
            files.sync(dir.snapshots());
        }
        moveLogsAfter(zxid, replaced);
        if (cut != null) {
            replaced.copyTail(cut.file(), cut.position(), cut.next());
            try (FileChannel channel = files.open(cut.file(), StandardOpenOption.WRITE)) {
                BatchEnd.seal(channel, cut.position());
            }
        }
        replaced.sync();
        return tree;
    }

    /** Syncs after each file, because a disk may store the renames in another order. That would leave a gap. */
    private void moveLogsAfter(long zxid, ReplacedFiles replaced) throws IOException {
        List<DataDir.Numbered> logs = new ArrayList<>(dir.logFiles());
        Collections.reverse(logs);
        for (DataDir.Numbered file : logs) {
            if (file.zxid() > zxid) {
                replaced.move(file.path());
                files.sync(dir.logs());
            }
        }
    }

    /**
     * The place where a file must end.
     *
     * @param next zxid of the first transaction to remove
     */
    private record Cut(Path file, long position, long next) {}

    /** Returns where the last file that begins at or before the zxid must end, or null if it has no later transaction. */
    private @Nullable Cut find(long zxid) throws IOException {
        List<DataDir.Numbered> last = dir.logFilesFrom(zxid).stream()
                .filter(file -> file.zxid() <= zxid)
                .toList();
        try (LogFiles log = new LogFiles(files, last, zxid)) {
            return log.next() == null
                    ? null
                    : new Cut(log.position().file(), log.position().offset(), log.zxid());
        } catch (StorageException e) {
            throw new StorageException("The log cannot be cut at " + Zxid.format(zxid) + ". " + e.getMessage(), e);
        }
    }

    /** Replaces the whole history by a snapshot that was received and synced. */
    void install(Path received, long zxid) throws IOException {
        files.rename(received, dir.installFile(zxid));
        finishInstall(zxid);
    }

    /** Completes an interrupted installation. */
    void resume() throws IOException {
        List<DataDir.Numbered> begun = dir.installFiles();
        if (begun.size() > 1) {
            throw new StorageException("There are several snapshots to be installed in " + dir.snapshots()
                    + ", which no run leaves behind. Remove the whole data directory of this member so that it gets its"
                    + " data from the others.");
        }
        if (!begun.isEmpty()) {
            finishInstall(begun.get(0).zxid());
        }
    }

    private void finishInstall(long zxid) throws IOException {
        // Recovery needs this sync too: the last process may have died directly after the rename.
        files.sync(dir.snapshots());
        List<DataDir.Numbered> logs = new ArrayList<>(dir.logFiles());
        Collections.reverse(logs);
        ReplacedFiles replaced = new ReplacedFiles(dir, zxid);
        for (DataDir.Numbered file : logs) {
            replaced.move(file.path());
        }
        files.sync(dir.logs());
        for (DataDir.Numbered snapshot : dir.snapshotFiles()) {
            if (snapshot.zxid() == Zxid.NONE) {
                files.delete(snapshot.path());
            } else {
                replaced.move(snapshot.path());
            }
        }
        files.sync(dir.snapshots());
        replaced.sync();
        files.rename(dir.installFile(zxid), dir.snapshotFile(zxid, false));
        files.sync(dir.snapshots());
    }
}
