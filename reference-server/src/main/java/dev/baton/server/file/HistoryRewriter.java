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
 * Rewrites the stored history, either by truncating the log or by replacing all files with another member's snapshot.
 * Both are crash-safe: the last column of each table says what recovery finds after a crash at that step. This class is
 * used by recovery, and by the log thread while it has no log file open. The {@link LogFileAllocator} may still be
 * trimming zeros from the end of a file.
 *
 * <table>
 * <caption>Truncate after zxid Z</caption>
 * <tr><td>1</td><td>Find Z in the log. Rebuild the tree from the remaining files.</td>
 * <td>If that fails, no file has changed.</td></tr>
 * <tr><td>2</td><td>Move snapshots after Z aside, sync the directory.</td>
 * <td>Old history: an older snapshot and the whole log.</td></tr>
 * <tr><td>3</td><td>Move log files that begin after Z aside, newest first. Sync after each.</td>
 * <td>Old history with an earlier end and without a gap.</td></tr>
 * <tr><td>4</td><td>Copy the records after Z from the file that contains Z. Truncate that file and sync it.</td>
 * <td>New history.</td></tr>
 * </table>
 *
 * <table>
 * <caption>Install a received snapshot</caption>
 * <tr><td>1</td><td>Rename the complete, synced file to its installation name. Sync the directory.</td>
 * <td>New history: from now on recovery completes the installation.</td></tr>
 * <tr><td>2</td><td>Move all log files aside, sync.</td><td></td></tr>
 * <tr><td>3</td><td>Move all other snapshots aside, sync.</td><td></td></tr>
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
     * @return the tree at {@code zxid} if {@code rebuildTree} is set, otherwise null
     */
    @Nullable
    DataTree cut(long zxid, boolean rebuildTree) throws IOException {
        // Do the read-only steps first, so that no file has changed if they fail.
        DataTree tree = rebuildTree ? Recovery.treeAt(dir, options, zxid) : null;
        Cut cut = find(zxid);
        ReplacedFiles replaced = new ReplacedFiles(dir, zxid);
        // Move the snapshots aside before the logs. A snapshot after the zxid contains the removed transactions, and
        // recovery would bring them back from it.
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
        // Update the marker that names the newest log file first. If it named a file that has been moved aside,
        // recovery would report that file as lost.
        new LogMarker(dir).update(zxid);
        moveLogsAfter(zxid, replaced);
        if (cut != null) {
            // Keep a copy of the removed records, so that an operator can still recover them.
            replaced.copyTail(cut.file(), cut.position(), cut.next());
            try (FileChannel channel = files.open(cut.file(), StandardOpenOption.WRITE)) {
                BatchEnd.seal(channel, cut.position());
            }
        }
        replaced.sync();
        return tree;
    }

    /**
     * Moves aside the log files after a zxid, newest first. Syncs after each one, because a disk may reorder renames,
     * which would leave a gap.
     */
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
     * The position at which to truncate a file.
     *
     * @param next the zxid of the first transaction to remove
     */
    private record Cut(Path file, long position, long next) {}

    /**
     * Returns where to truncate the last file that begins at or before the zxid, or null if it has no later
     * transaction.
     */
    private @Nullable Cut find(long zxid) throws IOException {
        List<DataDir.Numbered> last = dir.logFilesFrom(zxid).stream()
                .filter(file -> file.zxid() <= zxid)
                .toList();
        try (LogFiles log = new LogFiles(files, last, zxid)) {
            return log.next() == null
                    ? null
                    : new Cut(log.position().file(), log.position().offset(), log.zxid());
        } catch (StorageException e) {
            throw new StorageException(
                    "The log cannot be truncated at " + Zxid.format(zxid) + ". " + e.getMessage(), e);
        }
    }

    /** Replaces the whole history with a snapshot that was received and synced. */
    void install(Path received, long zxid) throws IOException {
        // This rename is the commit point: once it is durable, recovery completes the installation.
        files.rename(received, dir.installFile(zxid));
        finishInstall(zxid);
    }

    /**
     * Marks the current files as diverged, so that the next snapshot installation keeps them permanently. The mark is
     * stored on disk, so it also applies if a crash interrupts the installation and recovery completes it.
     */
    void markDiverged() throws IOException {
        dir.replaceText(dir.divergedMarker(), "");
    }

    /** Completes an interrupted snapshot installation. */
    void resume() throws IOException {
        List<DataDir.Numbered> begun = dir.installFiles();
        if (begun.size() > 1) {
            throw new StorageException("There are several snapshots waiting to be installed in " + dir.snapshots()
                    + ", which the server never leaves behind, even after a crash. Remove the whole data"
                    + " directory of this member so that it resynchronizes from the others.");
        }
        if (!begun.isEmpty()) {
            finishInstall(begun.get(0).zxid());
        }
    }

    private void finishInstall(long zxid) throws IOException {
        // Make the received snapshot's rename durable before touching the old files. Recovery needs this sync too,
        // since the previous process may have died right after the rename. Then clear the marker that names the newest
        // log file, since the logs are about to be moved away.
        files.sync(dir.snapshots());
        new LogMarker(dir).clear();
        List<DataDir.Numbered> logs = new ArrayList<>(dir.logFiles());
        Collections.reverse(logs);
        boolean diverged = files.exists(dir.divergedMarker());
        ReplacedFiles replaced = diverged ? ReplacedFiles.diverged(dir, zxid) : new ReplacedFiles(dir, zxid);
        for (DataDir.Numbered file : logs) {
            replaced.move(file.path());
        }
        files.sync(dir.logs());
        for (DataDir.Numbered snapshot : dir.snapshotFiles()) {
            // The initial, empty snapshot holds nothing that an operator could want to recover.
            if (snapshot.zxid() == Zxid.NONE && !diverged) {
                files.delete(snapshot.path());
            } else {
                replaced.move(snapshot.path());
            }
        }
        files.sync(dir.snapshots());
        replaced.sync();
        files.delete(dir.divergedMarker());
        // Give the snapshot its final name last. Until then, its temporary name tells recovery to repeat these steps.
        files.rename(dir.installFile(zxid), dir.snapshotFile(zxid, false));
        files.sync(dir.snapshots());
    }
}
