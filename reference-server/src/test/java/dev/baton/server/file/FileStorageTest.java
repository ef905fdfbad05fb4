package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.storage.LogCursor;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.tree.TreeSnapshotter;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.io.WireReader;
import dev.baton.wire.io.WireWriter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what the threads of the storage write, in which order they report, and how they fail. */
class FileStorageTest {
    @TempDir
    Path dir;

    private final Recorder recorder = new Recorder();

    @Test
    void writesTheBytesThatApacheWroteForTheSameTransactions() throws IOException {
        List<byte[]> entries = entriesOf(Disks.vector("log.1"));
        FileStorage storage =
                new FileStorage(FileStorageOptions.in(dir).withPreallocBytes(16 << 10), recorder, FileOpener.REAL);
        storage.recover();
        List<StorageOp> ops = new ArrayList<>();
        entries.forEach(
                entry -> ops.add(new StorageOp.Append(LogFormat.zxidOf(entry), LogFormat.zxidOf(entry), entry)));
        storage.submitAll(ops);
        recorder.awaitPersisted(0x16);
        storage.kill();

        byte[] apache = Disks.vector("log.1");
        byte[] written = Files.readAllBytes(Disks.versionDir(dir).resolve("log.1"));
        int end = entries.stream()
                .mapToInt(entry -> entry.length + LogFormat.RECORD_OVERHEAD_BYTES)
                .reduce(LogFormat.HEADER_BYTES, Integer::sum);
        assertThat(written).hasSameSizeAs(apache);
        Arrays.fill(written, end, end + BatchEnd.BYTES, (byte) 0);
        assertThat(written).isEqualTo(apache);
    }

    /** A new leader scans a file from its start for the entries that a follower lacks, while clients wait. */
    @Test
    void aLogFileStopsGrowingUnderHeavyLoad() throws IOException {
        try (FileStorage storage = new FileStorage(FileStorageOptions.in(dir), recorder, FileOpener.REAL)) {
            storage.recover();
            for (long zxid = 1; zxid <= 18; zxid++) {
                storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid, 4 << 20, Entries.TIME)));
                recorder.awaitPersisted(zxid);
            }
            assertThat(files("log.")).hasSize(2).allMatch(file -> file.toFile().length() < 70 << 20);
            try (LogCursor cursor = storage.read(15, 17)) {
                assertThat(LogFormat.zxidOf(cursor.next())).isEqualTo(16);
                assertThat(LogFormat.zxidOf(cursor.next())).isEqualTo(17);
            }
        }
    }

    private List<byte[]> entriesOf(byte[] log) throws IOException {
        Path copy = Files.write(dir.resolve("copy"), log);
        List<byte[]> entries = new ArrayList<>();
        try (LogFiles in = new LogFiles(FileOpener.REAL, List.of(new DataDir.Numbered(copy, 1)), 0)) {
            for (byte[] entry = in.next(); entry != null; entry = in.next()) {
                entries.add(entry);
            }
            assertThat(in.torn()).isNull();
        }
        assertThat(entries).hasSize(22);
        return entries;
    }

    @Test
    void oneSyncServesAllThatIsQueuedTogether() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, disk.opener());
        storage.recover();
        append(storage, 1, 1);
        int before = disk.syncs.get();
        append(storage, 2, 200);

        assertThat(disk.syncs.get() - before).isEqualTo(1);
        assertThat(recorder.persisted).containsExactly(1L, 200L);
        storage.close();
    }

    /**
     * A member that is catching up submits many entries at once. Without progress reports, its disk would appear to
     * hang.
     */
    @Test
    void progressIsReportedWhileMuchIsWritten() {
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        storage.recover();
        List<StorageOp> ops = new ArrayList<>();
        for (long zxid = 1; zxid <= 12; zxid++) {
            ops.add(new StorageOp.Append(zxid, zxid, Entries.create(zxid, 1 << 20, 0)));
        }
        storage.submitAll(ops);
        recorder.awaitPersisted(12);
        storage.close();
        assertThat(recorder.persisted).containsExactly(4L, 8L, 12L);
    }

    /** After a process crash, the last entries may exist only in the page cache. */
    @Test
    void recoverySyncsTheFilesThatItHasRead() throws IOException {
        Disks.write(dir, 3);
        List<String> synced = new ArrayList<>();
        FileOpener opener = (path, options) -> new FaultyDisk() {
            @Override
            public void beforeSync() {
                synced.add(path.getFileName().toString());
            }
        }.opener().open(path, options);
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, opener);
        assertThat(storage.recover().lastZxid()).isEqualTo(3);
        assertThat(synced).containsExactly("snapshot.0", "log.1");
        storage.close();
    }

    private void append(FileStorage storage, long first, long last) {
        List<StorageOp> ops = new ArrayList<>();
        for (long zxid = first; zxid <= last; zxid++) {
            ops.add(new StorageOp.Append(zxid, zxid, Entries.create(zxid)));
        }
        storage.submitAll(ops);
        recorder.awaitPersisted(last);
    }

    @Test
    void aFullFileIsFollowedByAnotherWithoutAGapAndWithoutPadding() throws IOException {
        FileStorage storage =
                new FileStorage(FileStorageOptions.in(dir).withPreallocBytes(4096), recorder, FileOpener.REAL);
        storage.recover();
        for (long zxid = 1; zxid <= 400; zxid++) {
            append(storage, zxid, zxid);
        }
        storage.close();

        List<Path> logs = files("log.");
        assertThat(logs).hasSizeGreaterThan(2);
        RecoveredState recovered = Disks.recover(dir);
        assertThat(recovered.lastZxid()).isEqualTo(400);
        assertThat(recovered.logTxnsSinceSnapshot()).isEqualTo(400);
        long bytes = 0;
        for (Path log : logs) {
            bytes += Files.size(log) - LogFormat.HEADER_BYTES - BatchEnd.BYTES;
        }
        assertThat(bytes).isEqualTo(recovered.logBytesSinceSnapshot());
    }

    private List<Path> files(String prefix) throws IOException {
        try (Stream<Path> files = Files.list(Disks.versionDir(dir))) {
            return files.filter(f -> f.getFileName().toString().startsWith(prefix))
                    .sorted()
                    .toList();
        }
    }

    @Test
    void entriesLargerThanTheBufferAreWritten() {
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        storage.recover();
        storage.submit(new StorageOp.Append(1, 1, Entries.create(1, 3 << 20, Entries.TIME)));
        append(storage, 2, 2);
        storage.kill();

        RecoveredState recovered = Disks.recover(dir);
        assertThat(recovered.lastZxid()).isEqualTo(2);
        assertThat(recovered.tree().dataSizeBytes()).isGreaterThan(3 << 20);
    }

    @Test
    void aRollBeginsANewFileAndWithoutPreallocationFilesGrow() throws IOException {
        FileStorage storage =
                new FileStorage(FileStorageOptions.in(dir).withPreallocBytes(0), recorder, FileOpener.REAL);
        storage.recover();
        append(storage, 1, 2);
        storage.submit(new StorageOp.Roll());
        append(storage, 3, 4);
        storage.kill();

        assertThat(files("log.")).extracting(f -> f.getFileName().toString()).containsExactly("log.1", "log.3");
        assertThat(Files.size(Disks.versionDir(dir).resolve("log.1")))
                .isEqualTo(Disks.recordOffset(3) + BatchEnd.BYTES);
        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(4);
    }

    @Test
    void aFullDiskIsReportedOnceAndNothingIsReportedDurableAfterIt() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, disk.opener());
        storage.recover();
        append(storage, 1, 3);
        disk.bytesLeft.set(30);
        storage.submit(new StorageOp.Append(4, 4, Entries.create(4)));
        recorder.awaitFailure();
        disk.bytesLeft.set(Long.MAX_VALUE);
        storage.submit(new StorageOp.Append(5, 5, Entries.create(5)));
        storage.close();

        assertThat(recorder.failures)
                .singleElement()
                .satisfies(e -> assertThat(e)
                        .hasMessage("The server cannot use " + dir.resolve("version-2")
                                + ": java.io.IOException: Auf dem Gerät ist kein Speicherplatz mehr verfügbar."
                                + " Free up disk space (check with df -h), then restart the server."));
        assertThat(recorder.persisted).endsWith(3L);
        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(3);
    }

    @Test
    void aFailedSyncIsNotTriedAgain() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, disk.opener());
        storage.recover();
        append(storage, 1, 1);
        disk.syncsUntilFailure.set(0);
        int before = disk.syncs.get();
        storage.submit(new StorageOp.Append(2, 2, Entries.create(2)));
        recorder.awaitFailure();
        storage.submit(new StorageOp.Append(3, 3, Entries.create(3)));
        storage.close();

        assertThat(disk.syncs.get() - before).isEqualTo(1);
        assertThat(recorder.persisted).containsExactly(1L);
    }

    @Test
    void anErrorOnTheLogThreadIsReportedAndNothingIsReportedDurableAfterIt() {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, disk.opener());
        storage.recover();
        append(storage, 1, 1);
        Error error = new OutOfMemoryError("made by the test");
        disk.error.set(error);
        storage.submit(new StorageOp.Append(2, 2, Entries.create(2)));
        recorder.awaitFailure();
        storage.submit(new StorageOp.Append(3, 3, Entries.create(3)));
        storage.close();

        assertThat(recorder.failures).containsExactly(error);
        assertThat(recorder.persisted).containsExactly(1L);
    }

    /** If the writer continued with the next part after an error, the snapshot would lack some znodes. */
    @Test
    void aSnapshotOfWhichAPartMetAnErrorIsNeverPublished() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, disk.opener());
        DataTree tree = storage.recover().tree();
        appendAndApply(storage, tree, 1, 5);
        Error error = new OutOfMemoryError("made by the test");
        disk.error.set(error);
        storage.submit(new StorageOp.SnapshotBegin(5));
        storage.submit(new StorageOp.SnapshotBytes(new byte[1 << 20], /* sync= */ false));
        storage.submit(new StorageOp.SnapshotBytes(new byte[1 << 20], /* sync= */ false));
        storage.submit(new StorageOp.SnapshotCommit(tree.digest()));
        recorder.awaitFailure();
        storage.close();

        assertThat(recorder.failures).containsExactly(error);
        assertThat(files("snapshot.")).hasSize(1);
        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(5);
    }

    /** Linux reports a write error to one sync only, so the final sync of this snapshot would succeed. */
    @Test
    void aSnapshotIsNotPublishedIfTheSyncOfAPartHasFailed() throws IOException {
        FaultyDisk disk = new FaultyDisk() {
            @Override
            public void beforeSync() throws IOException {
                if (syncsUntilFailure.getAndSet(1) == 0) {
                    throw new IOException("Input/output error");
                }
            }
        };
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, disk.opener());
        DataTree tree = storage.recover().tree();
        appendAndApply(storage, tree, 1, 5);
        disk.syncsUntilFailure.set(0);
        storage.submit(new StorageOp.SnapshotBegin(5));
        storage.submit(new StorageOp.SnapshotBytes(new byte[1 << 20], /* sync= */ true));
        storage.submit(new StorageOp.SnapshotCommit(tree.digest()));
        storage.close();

        assertThat(files("snapshot.")).hasSize(1);
        assertThat(disk.syncsUntilFailure).as("the part was synced").hasValue(1);
        assertThat(recorder.failures).isEmpty();
    }

    /** If a snapshot that is ahead of the log were published, the log would have a gap after the next restart. */
    @Test
    void aSnapshotThatIsNewerThanTheLogIsNotPublished() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, disk.opener());
        DataTree tree = storage.recover().tree();
        appendAndApply(storage, tree, 1, 5);
        disk.syncsUntilFailure.set(0);
        TxnEntry next = TxnEntry.decode(new WireReader(Entries.create(6)));
        tree.apply(next.header(), next.txn(), TreeListener.NONE);
        TreeSnapshotter cursor = tree.beginSnapshot();
        WireWriter body = new WireWriter();
        assertThat(cursor.emitSlice(100, body)).isFalse();
        storage.submitAll(List.of(
                new StorageOp.Append(6, 6, Entries.create(6)),
                new StorageOp.SnapshotBegin(6),
                new StorageOp.SnapshotBytes(body.toByteArray(), /* sync= */ false),
                new StorageOp.SnapshotCommit(tree.digest())));
        recorder.awaitFailure();
        disk.syncsUntilFailure.set(Integer.MAX_VALUE);
        storage.close();

        assertThat(files("snapshot.")).hasSize(1);
        assertThat(recorder.snapshots).isEmpty();
    }

    /** The snapshot has a correct checksum but lacks a znode. */
    @Test
    void aSnapshotWithAWrongDigestIsPassedOverWhileAnOlderOneAndTheLogExist() throws IOException {
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        DataTree tree = storage.recover().tree();
        appendAndApply(storage, tree, 1, 5);
        DataTree other = new DataTree();
        for (long zxid = 1; zxid <= 4; zxid++) {
            TxnEntry entry = TxnEntry.decode(new WireReader(Entries.create(zxid)));
            other.apply(entry.header(), entry.txn(), TreeListener.NONE);
        }
        TreeSnapshotter cursor = other.beginSnapshot();
        WireWriter body = new WireWriter();
        assertThat(cursor.emitSlice(100, body)).isFalse();
        storage.submit(new StorageOp.SnapshotBegin(5));
        storage.submit(new StorageOp.SnapshotBytes(body.toByteArray(), /* sync= */ false));
        storage.submit(new StorageOp.SnapshotCommit(tree.digest()));
        recorder.awaitSnapshot("5 ok");
        storage.close();

        RecoveredState recovered = Disks.recover(dir);
        assertThat(recovered.snapshotZxid()).isZero();
        assertThat(recovered.lastZxid()).isEqualTo(5);
        assertThat(recovered.tree().digest()).isEqualTo(tree.digest());

        Files.delete(Disks.versionDir(dir).resolve("log.1"));
        Files.delete(Disks.versionDir(dir).resolve("baton-needs-log"));
        assertThat(Disks.recover(dir).snapshotZxid())
                .as("the log has a gap before this snapshot")
                .isEqualTo(5);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aSnapshotIsPublishedAndReadBack(boolean compress) throws IOException {
        FileStorage storage =
                new FileStorage(Disks.withCompress(Disks.options(dir), compress), recorder, FileOpener.REAL);
        DataTree tree = storage.recover().tree();
        appendAndApply(storage, tree, 1, 50);
        Disks.snapshot(storage, tree);
        recorder.awaitSnapshot("32 ok");
        appendAndApply(storage, tree, 51, 60);
        storage.close();

        assertThat(files("snapshot.32")).hasSize(1);
        RecoveredState recovered = Disks.recover(dir);
        assertThat(recovered.snapshotZxid()).isEqualTo(50);
        assertThat(recovered.lastZxid()).isEqualTo(60);
        assertThat(recovered.logTxnsSinceSnapshot()).isEqualTo(10);
        assertThat(recovered.tree().digest()).isEqualTo(tree.digest());
        assertThat(recovered.tree().nodeCount()).isEqualTo(tree.nodeCount());
    }

    private void appendAndApply(FileStorage storage, DataTree tree, long first, long last) {
        append(storage, first, last);
        for (long zxid = first; zxid <= last; zxid++) {
            TxnEntry entry = TxnEntry.decode(new WireReader(Entries.create(zxid)));
            tree.apply(entry.header(), entry.txn(), TreeListener.NONE);
        }
    }

    @Test
    void aDamagedSnapshotIsPassedOverForAnOlderOne() throws IOException {
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        DataTree tree = storage.recover().tree();
        appendAndApply(storage, tree, 1, 5);
        Disks.snapshot(storage, tree);
        recorder.awaitSnapshot("5 ok");
        storage.close();
        Path newest = Disks.versionDir(dir).resolve("snapshot.5");
        byte[] damaged = Files.readAllBytes(newest);
        damaged[damaged.length / 2] ^= 4;
        Files.write(newest, damaged);

        RecoveredState recovered = Disks.recover(dir);

        assertThat(recovered.snapshotZxid()).isZero();
        assertThat(recovered.lastZxid()).isEqualTo(5);
        assertThat(recovered.tree().digest()).isEqualTo(tree.digest());
    }

    @Test
    void damagedSnapshotsOnlyAreRefused() throws IOException {
        Disks.recover(dir);
        Files.write(Disks.versionDir(dir).resolve("snapshot.0"), new byte[] {1, 2, 3});

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("None of the snapshots");
    }

    @Test
    void anAbortedSnapshotAndASnapshotOnAFullDiskLeaveNothing() throws IOException {
        FaultyDisk disk = new FaultyDisk();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, disk.opener());
        DataTree tree = storage.recover().tree();
        appendAndApply(storage, tree, 1, 5);
        storage.submit(new StorageOp.SnapshotBegin(5));
        storage.submit(new StorageOp.SnapshotBytes(new byte[100], /* sync= */ false));
        storage.submit(new StorageOp.SnapshotAbort());
        recorder.awaitSnapshot("5 failed");
        recorder.snapshots.clear();
        disk.bytesLeft.set(0);
        Disks.snapshot(storage, tree);
        recorder.awaitSnapshot("5 failed");
        disk.bytesLeft.set(Long.MAX_VALUE);
        storage.close();

        assertThat(files("snapshot."))
                .extracting(f -> f.getFileName().toString())
                .containsExactly("snapshot.0");
        assertThat(files("baton-")).noneMatch(f -> f.toString().endsWith(".tmp"));
        assertThat(recorder.failures).isEmpty();
    }

    @Test
    void aPurgeKeepsTheNewestSnapshotsAndTheLogsBehindTheOldestOfThem() throws IOException {
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        DataTree tree = storage.recover().tree();
        for (long first = 1; first <= 41; first += 10) {
            storage.submit(new StorageOp.Roll());
            appendAndApply(storage, tree, first, first + 9);
            Disks.snapshot(storage, tree);
            recorder.awaitSnapshot(Long.toHexString(first + 9) + " ok");
        }
        storage.submit(new StorageOp.Purge(3));
        storage.close();

        assertThat(files("snapshot."))
                .extracting(f -> f.getFileName().toString())
                .containsExactly("snapshot.1e", "snapshot.28", "snapshot.32");
        assertThat(files("log."))
                .extracting(f -> f.getFileName().toString())
                .containsExactly("log.15", "log.1f", "log.29");
        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(50);
    }

    /**
     * If a purge counted the snapshots that recovery has rejected, it could leave only files from which the server
     * cannot recover.
     */
    @Test
    void aPurgeDoesNotCountTheSnapshotsThatRecoveryHasRefused() throws IOException {
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        DataTree tree = storage.recover().tree();
        for (long first = 1; first <= 41; first += 10) {
            storage.submit(new StorageOp.Roll());
            appendAndApply(storage, tree, first, first + 9);
            Disks.snapshot(storage, tree);
            recorder.awaitSnapshot(Long.toHexString(first + 9) + " ok");
        }
        storage.close();
        for (String newest : List.of("snapshot.1e", "snapshot.28", "snapshot.32")) {
            Path file = Disks.versionDir(dir).resolve(newest);
            byte[] damaged = Files.readAllBytes(file);
            damaged[damaged.length / 2] ^= 4;
            Files.write(file, damaged);
        }

        FileStorage restarted = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        assertThat(restarted.recover().snapshotZxid()).isEqualTo(20);
        restarted.submit(new StorageOp.Purge(3));
        restarted.close();

        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(50);
    }

    /**
     * When the zxid counter overflows into the next epoch, a stored log may continue with 1 or with 0. Recovery must
     * accept both.
     */
    @ParameterizedTest
    @ValueSource(longs = {0x1_0000_0001L, 0x1_0000_0000L})
    void aServerAloneRestartsAfterItsCounterIsUsedUp(long next) {
        long last = Zxid.COUNTER_MAX;
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        storage.recover();
        WireWriter body = new WireWriter();
        assertThat(new DataTree().beginSnapshot().emitSlice(100, body)).isFalse();
        storage.submit(new StorageOp.SnapshotBegin(last - 1));
        storage.submit(new StorageOp.SnapshotBytes(body.toByteArray(), /* sync= */ false));
        storage.submit(new StorageOp.SnapshotCommit(new DataTree().digest()));
        for (long zxid : new long[] {last, next}) {
            storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid)));
        }
        recorder.awaitSnapshot(Long.toHexString(last - 1) + " ok");
        recorder.awaitPersisted(next);
        storage.close();
        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(next);
    }

    @Test
    void aSecondServerOnTheDirectoryIsRefused() {
        FileStorage first = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        first.recover();

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("in use by another server");
        first.close();
        assertThat(Disks.recover(dir).lastZxid()).isZero();
    }

    @Test
    void onlyTheOwnerCanReadTheFiles() throws IOException {
        Path made = dir.resolve("made");
        Disks.write(made, 1);
        SessionSecret.readOrCreate(made);

        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(made)))
                .isEqualTo("rwx------");
        try (Stream<Path> all = Files.walk(made)) {
            assertThat(all.filter(Files::isRegularFile).toList())
                    .hasSizeGreaterThan(3)
                    .allSatisfy(f -> assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(f)))
                            .isEqualTo("rw-------"));
        }
    }

    @Test
    void theSessionSecretStaysTheSame() throws IOException {
        byte[] secret = SessionSecret.readOrCreate(dir);

        assertThat(secret).hasSize(32);
        assertThat(SessionSecret.readOrCreate(dir)).isEqualTo(secret);
    }

    @Test
    void commitsDoNotWaitForABackgroundSaveAndTheLastRecordWins() {
        CompletableFuture<Void> entered = new CompletableFuture<>();
        CompletableFuture<Void> released = new CompletableFuture<Void>().orTimeout(2, TimeUnit.MINUTES);
        FileOpener opener = (path, options) -> {
            if (path.endsWith("baton-ensemble.tmp") && entered.complete(null)) {
                released.join();
            }
            return FileOpener.REAL.open(path, options);
        };
        EnsembleRecord last = EnsembleRecord.NONE.withId(new EnsembleId(7, 1));
        try (FileStorage storage = new FileStorage(Disks.options(dir), recorder, opener)) {
            storage.recover();
            storage.submit(new StorageOp.SaveEnsemble(EnsembleRecord.NONE, /* background= */ true));
            entered.join();

            append(storage, 1, 1);
            storage.submit(new StorageOp.SaveEnsemble(last, /* background= */ false));
            released.complete(null);
        }

        try (FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL)) {
            assertThat(storage.recover().ensemble()).isEqualTo(last);
        }
    }
}
