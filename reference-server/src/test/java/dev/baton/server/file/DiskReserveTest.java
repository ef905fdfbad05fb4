package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import dev.baton.wire.io.WireWriter;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks how much history a server without a purge interval gives up. It has the snapshots 0, 10, ... 70. */
class DiskReserveTest {
    private static final long LOG_BYTES = 100_000;
    private static final long PLENTY = 100 * LOG_BYTES;
    private static final DiskReserve RESERVE = new DiskReserve(3, LOG_BYTES);

    @TempDir
    Path data;

    @TempDir
    Path logs;

    private final Recorder recorder = new Recorder();
    private final Disk disk = new Disk();
    private DataDir dir;
    private long floor;

    /** Disks whose free space does not grow when a file is deleted, as on file systems that free it later. */
    private final class Disk implements FileOpener {
        volatile long dataFree = PLENTY;
        volatile long logsFree = PLENTY;
        volatile long dataTotal = 1L << 40;
        volatile long logsTotal = 1L << 40;

        @Override
        public FileChannel open(Path path, OpenOption... options) throws IOException {
            return FileChannel.open(path, options);
        }

        @Override
        public long totalBytes(Path path) {
            return path.startsWith(data) ? dataTotal : logsTotal;
        }

        @Override
        public long freeBytes(Path path) {
            return path.startsWith(data) ? dataFree : logsFree;
        }

        void setFree(long bytes) {
            dataFree = bytes;
            logsFree = bytes;
        }
    }

    @BeforeEach
    void writeHistory() {
        dir = new DataDir(data, logs, disk);
        try (FileStorage storage = newStorage()) {
            storage.recover();
            for (long last = 10; last <= 70; last += 10) {
                writeUpTo(storage, last);
            }
        }
    }

    @Test
    void nothingIsDeletedWhileThereIsRoomHoweverSmallItsPercentage() throws IOException {
        disk.setFree(3 * LOG_BYTES);

        assertThat(snapshotsAfter(RESERVE)).hasSize(8);
        assertThat(dir.logFiles()).hasSize(7);
    }

    @Test
    void onlyAsMuchIsDeletedAsIsMissing() throws IOException {
        disk.setFree(LOG_BYTES / 2);

        assertThat(snapshotsAfter(RESERVE)).containsExactly(70L, 60L, 50L, 40L, 30L);
        assertThat(dir.logFiles()).extracting(DataDir.Numbered::zxid).startsWith(21L);
        assertThat(floor).isEqualTo(30);
    }

    @Test
    void longLogsRaiseTheReserve() throws IOException {
        disk.setFree(LOG_BYTES * 3 / 2);

        assertThat(snapshotsAfter(new DiskReserve(3, 1))).hasSize(6);
    }

    @Test
    void aDiskThatOthersHaveFilledKeepsTheRetainedSnapshotsAndTheReplacedFiles() throws IOException {
        Path replaced = Files.createDirectory(dir.logs().resolve("baton-replaced.1.1"));
        Files.createFile(replaced.resolve("log.1"));
        disk.setFree(0);

        assertThat(snapshotsAfter(new DiskReserve(4, PLENTY))).containsExactly(70L, 60L, 50L, 40L);
        assertThat(replaced.resolve("log.1")).exists();
        assertThat(Disks.recover(options()).lastZxid()).isEqualTo(70);
    }

    @Test
    void anIncompleteSnapshotDoesNotCountAsRetained() throws IOException {
        Files.write(dir.snapshotFile(60, false), new byte[10]);
        disk.setFree(0);

        assertThat(snapshotsAfter(new DiskReserve(3, PLENTY))).containsExactly(70L, 60L, 50L, 40L);
    }

    @Test
    void separateDisksNeedRoomOnlyForTheirOwnFiles() throws IOException {
        disk.dataTotal = 1L << 30;
        disk.dataFree = LOG_BYTES;
        assertThat(snapshotsAfter(RESERVE)).hasSize(8);

        disk.logsFree = LOG_BYTES * 3 / 2;
        assertThat(snapshotsAfter(RESERVE)).hasSize(6);

        disk.logsFree = PLENTY;
        disk.dataFree = 0;
        assertThat(snapshotsAfter(RESERVE)).hasSize(4);
    }

    @Test
    void aDiskOfUnknownSizeLosesNothing() throws IOException {
        disk.dataTotal = 0;
        disk.logsTotal = 0;
        disk.setFree(0);

        assertThat(snapshotsAfter(RESERVE)).hasSize(8);
    }

    @Test
    void roomIsMadeBeforeTheFirstWriteAndAfterEachSnapshot() throws IOException {
        disk.setFree(0);
        try (FileStorage storage = newStorage()) {
            storage.recover();
            storage.keepFree(new DiskReserve(3, PLENTY));
            storage.submit(new StorageOp.Append(71, 71, Entries.create(71)));
            recorder.awaitPersisted(71);
            assertThat(recorder.purged).containsExactly(50L);

            storage.submit(new StorageOp.Roll());
            snapshot(storage, 71);
        }

        assertThat(dir.snapshotFiles()).extracting(DataDir.Numbered::zxid).containsExactly(71L, 70L, 60L);
    }

    private List<Long> snapshotsAfter(DiskReserve reserve) throws IOException {
        floor = new Purge(dir, Set.of()).makeRoom(reserve);
        return dir.snapshotFiles().stream().map(DataDir.Numbered::zxid).toList();
    }

    private FileStorageOptions options() {
        return FileStorageOptions.in(data).withLogDir(logs).withPreallocBytes(0);
    }

    private FileStorage newStorage() {
        return new FileStorage(options(), recorder, disk);
    }

    /** Logs ten large transactions, and takes a snapshot that is small in comparison. */
    private void writeUpTo(FileStorage storage, long last) {
        for (long zxid = last - 9; zxid <= last; zxid++) {
            storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid, (int) LOG_BYTES / 10, Entries.TIME)));
        }
        storage.submit(new StorageOp.Roll());
        snapshot(storage, last);
    }

    private void snapshot(FileStorage storage, long zxid) {
        DataTree empty = new DataTree();
        WireWriter body = new WireWriter();
        assertThat(empty.beginSnapshot().emitSlice(100, body)).isFalse();
        storage.submit(new StorageOp.SnapshotBegin(zxid));
        storage.submit(new StorageOp.SnapshotBytes(body.toByteArray(), /* sync= */ false));
        storage.submit(new StorageOp.SnapshotCommit(empty.digest()));
        recorder.awaitSnapshot(Long.toHexString(zxid) + " ok");
    }
}
