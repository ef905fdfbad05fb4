package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.PersistentZabState;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.HistoryEnd;
import dev.baton.server.zab.log.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which files recovery accepts, truncates or rejects. */
class RecoveryTest {
    /** Corrupting every third byte reaches every field of a record. {@code -Dbaton.full=true} corrupts every byte. */
    private static final int BYTES_STEP = Boolean.getBoolean("baton.full") ? 1 : 3;

    private static final int SECTOR = 512;
    private static final int ZEROS_OF_CHECKSUM = 4;

    /** Length of the three checksums and the data between them, after the body of a snapshot. */
    private static final int SEALS_BYTES = 3 * 13 + 20 + 8;

    @TempDir
    Path dir;

    @Test
    void anEmptyDirectoryBecomesAnEmptyDatabaseWithTheSnapshotThatApacheWrites() throws IOException {
        RecoveredState recovered = Disks.recover(dir);

        assertThat(recovered.lastZxid()).isZero();
        byte[] written = Files.readAllBytes(Disks.versionDir(dir).resolve("snapshot.0"));
        byte[] apache = Disks.vector("snapshot.0");
        assertThat(sorted(written, written.length - SEALS_BYTES))
                .isEqualTo(sorted(apache, apache.length - SEALS_BYTES));
        assertThat(written).hasSameSizeAs(apache);
    }

    /**
     * Returns a snapshot's first {@code length} bytes in sorted order, so that two snapshots of the same tree compare
     * equal even if they list sibling znodes in a different order.
     */
    private static byte[] sorted(byte[] snapshot, int length) {
        byte[] bytes = Arrays.copyOf(snapshot, length);
        Arrays.sort(bytes);
        return bytes;
    }

    @Test
    void replaysAnApacheLogOntoAnApacheSnapshotWithEveryDigestEqual() throws IOException {
        Disks.lay(dir, "snapshot.0", "log.1");

        RecoveredState recovered = Disks.recover(dir);

        assertThat(recovered.lastZxid()).isEqualTo(0x16);
        assertThat(recovered.logTxnsSinceSnapshot()).isEqualTo(22);
        assertThat(recovered.digestMismatches()).isZero();
        assertThat(recovered.tree().find("/app/two")).isNotNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"snapshot.16", "snapshot.16.gz", "snapshot.16.snappy"})
    void readsSnapshotsInAllEncodings(String name) throws IOException {
        Disks.lay(dir, name);
        Path replayed = dir.resolve("replayed");
        Disks.lay(replayed, "snapshot.0", "log.1");

        RecoveredState recovered = Disks.recover(dir);

        assertThat(recovered.snapshotZxid()).isEqualTo(0x16);
        assertThat(recovered.digestMismatches()).isZero();
        assertThat(recovered.tree().digest())
                .isEqualTo(Disks.recover(replayed).tree().digest());
    }

    @Test
    void aTailTornAtAnyByteLosesOnlyTheLastRecord() throws IOException {
        Path log = Disks.write(dir, 3);
        byte[] whole = Files.readAllBytes(log);
        int start = Disks.recordOffset(3);

        for (int cut = start; cut < start + Disks.recordBytes(3); cut += BYTES_STEP) {
            Files.write(log, Disks.zeroFrom(whole, cut));
            assertThat(Disks.recover(dir).lastZxid())
                    .as("zeros from byte %d", cut)
                    .isEqualTo(2);
            if (cut > start + ZEROS_OF_CHECKSUM) {
                assertThat(Files.size(log)).as("zeros from byte %d", cut).isEqualTo(start + BatchEnd.BYTES);
            }

            Files.write(log, Arrays.copyOf(whole, cut));
            assertThat(Disks.recover(dir).lastZxid()).as("end at byte %d", cut).isEqualTo(2);
        }
        Files.write(log, whole);
        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(3);
    }

    @Test
    void goesOnBehindATornTail() throws IOException {
        Path log = Disks.write(dir, 3);
        Files.write(log, Arrays.copyOf(Files.readAllBytes(log), Disks.recordOffset(3) + 5));

        Disks.write(dir, 5);

        RecoveredState recovered = Disks.recover(dir);
        assertThat(recovered.lastZxid()).isEqualTo(5);
        assertThat(recovered.tree().find(Entries.path(5))).isNotNull();
    }

    @Test
    void aSectorMissingInTheLastBatchIsATornTail() throws IOException {
        Path log = writeBatch(dir);
        byte[] torn = Files.readAllBytes(log);
        Arrays.fill(torn, 2 * SECTOR, 3 * SECTOR, (byte) 0);
        Files.write(log, torn);

        RecoveredState recovered = Disks.recover(dir);

        assertThat(recovered.lastZxid()).isEqualTo(1);
        assertThat(Files.size(log)).isLessThan(2_500);
    }

    @Test
    void aSectorMissingInHistoryIsRefused() throws IOException {
        Path log = writeBatch(dir);
        Disks.write(dir, 5);
        byte[] damaged = Files.readAllBytes(log);
        Arrays.fill(damaged, 2 * SECTOR, 3 * SECTOR, (byte) 0);
        Files.write(log, damaged);

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("log.1 is damaged at byte");
    }

    /** Writes a log of one small entry and a batch of three larger ones. */
    private static Path writeBatch(Path dir) {
        Recorder recorder = new Recorder();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        storage.recover();
        storage.submit(new StorageOp.Append(1, 1, Entries.create(1, 100, Entries.TIME)));
        recorder.awaitPersisted(1);
        storage.submitAll(LongStream.rangeClosed(2, 4)
                .<StorageOp>mapToObj(
                        zxid -> new StorageOp.Append(zxid, zxid, Entries.create(zxid, 2_000, Entries.TIME)))
                .toList());
        recorder.awaitPersisted(4);
        storage.kill();
        return Disks.versionDir(dir).resolve("log.1");
    }

    @Test
    void aFlippedBitAnywhereInAnEarlierRecordIsRefusedAndNothingIsCut() throws IOException {
        Path log = Disks.write(dir, 4);
        byte[] whole = Files.readAllBytes(log);
        int start = Disks.recordOffset(2);

        for (int at = start; at < start + Disks.recordBytes(2); at += BYTES_STEP) {
            byte[] damaged = whole.clone();
            damaged[at] ^= 0x10;
            Files.write(log, damaged);
            assertThatThrownBy(() -> Disks.recover(dir))
                    .as("bit at byte %d", at)
                    .isInstanceOf(StorageException.class)
                    .hasMessageContaining("damaged at byte " + start)
                    .hasMessageContaining("after transaction 0x1");
            assertThat(log).hasBinaryContent(damaged);
        }
    }

    @Test
    void aFlippedBitInTheBodyOfTheLastRecordIsRefused() throws IOException {
        Path log = Disks.write(dir, 2);
        byte[] damaged = Files.readAllBytes(log);
        damaged[Disks.recordOffset(2) + LogFormat.RECORD_HEADER_BYTES + 40] ^= 1;
        Files.write(log, damaged);

        assertThatThrownBy(() -> Disks.recover(dir)).hasMessageContaining("does not match its checksum");
    }

    @Test
    void aTornTailBeforeALaterFileIsHistoryIfNothingIsMissing() throws IOException {
        Path first = Disks.write(dir, 2);
        Disks.write(dir, 4);
        byte[] withRemains = Arrays.copyOf(Files.readAllBytes(first), Disks.recordOffset(3) + 20);
        Arrays.fill(withRemains, Disks.recordOffset(3), withRemains.length, (byte) 7);
        Files.write(first, withRemains);

        assertThat(Disks.recover(dir).lastZxid()).isEqualTo(4);
        assertThat(first).hasBinaryContent(withRemains);
    }

    @Test
    void aRecordMissingAtTheEndOfAnEarlierFileIsRefused() throws IOException {
        Path first = Disks.write(dir, 2);
        Disks.write(dir, 4);
        Files.write(first, Arrays.copyOf(Files.readAllBytes(first), Disks.recordOffset(2) + 20));

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("log.1 is damaged")
                .hasMessageContaining("continues in");
    }

    @Test
    void aMissingLogFileIsRefused() throws IOException {
        Disks.write(dir, 2);
        Disks.write(dir, 4);
        Disks.write(dir, 6);
        Files.delete(Disks.versionDir(dir).resolve("log.3"));

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("Transactions are missing: after 0x2 comes 0x5");
    }

    @Test
    void logsWithoutASnapshotAreRefusedUnlessTheyAreTrusted() throws IOException {
        Disks.write(dir, 3);
        Files.delete(Disks.versionDir(dir).resolve("snapshot.0"));

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("so that it resynchronizes from the others")
                .hasMessageContaining("snapshot.trust.empty=true");
        assertThat(Disks.recover(Disks.withTrustEmpty(Disks.options(dir), true)).lastZxid())
                .isEqualTo(3);
    }

    /**
     * An epoch file without a snapshot means that data was lost. If such a member started, it could help elect a leader
     * without data, which would then truncate the others' histories.
     */
    @Test
    void anEpochWithoutASnapshotIsRefused() throws IOException {
        Disks.write(dir, 0);
        new EpochFiles(new DataDir(dir, dir, FileOpener.REAL)).set(5, 5);
        Files.delete(Disks.versionDir(dir).resolve("snapshot.0"));

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("remove the whole data directory");
    }

    @Test
    void withoutAutocreateAnEmptyDirectoryAwaitsDataUntilItHasTheMarker() throws IOException {
        FileStorageOptions options = Disks.withAutocreate(Disks.options(dir), false);

        assertThat(awaitsData(options)).isTrue();
        assertThat(awaitsData(options)).as("after another start").isTrue();
        Path marker = Files.createFile(dir.resolve("initialize"));
        assertThat(awaitsData(options)).isFalse();
        assertThat(marker).doesNotExist();
        assertThat(awaitsData(options)).isFalse();
    }

    private static boolean awaitsData(FileStorageOptions options) {
        try (FileStorage storage = new FileStorage(options, new Recorder(), FileOpener.REAL)) {
            return storage.awaitsData(storage.recover());
        }
    }

    @Test
    void aSplitDirectoryWithFilesOnTheWrongSideIsRefused() throws IOException {
        Disks.write(dir, 1);

        assertThatThrownBy(() -> Disks.recover(Disks.options(dir).withLogDir(dir.resolve("logs"))))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("there is a transaction log in dataDir");
    }

    private FileStorageOptions options(boolean split) {
        return split ? Disks.options(dir).withLogDir(dir.resolve("logs")) : Disks.options(dir);
    }

    /** Writes one log file for each zxid, and leaves the directory in epoch 3. */
    private static void writeLogs(FileStorageOptions options, long... zxids) {
        for (long zxid : zxids) {
            Recorder recorder = new Recorder();
            try (FileStorage storage = new FileStorage(options, recorder, FileOpener.REAL)) {
                storage.recover();
                storage.submit(new StorageOp.SetEpochs(1, 3, 3));
                storage.submit(new StorageOp.Append(2, zxid, Entries.create(zxid)));
                recorder.awaitPersisted(2);
            }
        }
    }

    private static void deleteLog(FileStorageOptions options, long zxid) throws IOException {
        Files.delete(Disks.versionDir(options.logDir()).resolve("log." + Long.toHexString(zxid)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStandaloneServerRefusesToStartWithoutItsNewestLog(boolean split) throws IOException {
        FileStorageOptions options = options(split);
        writeLogs(options, 1, 2);
        deleteLog(options, 2);

        assertThatThrownBy(() -> Disks.recover(options))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("There is no file log.2", "--from-logs " + options.logDir() + " ");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberWithoutItsNewestLogHasLostDataAlsoAfterAnotherRestart(boolean split) throws IOException {
        FileStorageOptions options = Disks.withMemberId(options(split), 7);
        writeLogs(options, Zxid.of(1, 1), Zxid.of(2, 1));
        deleteLog(options, Zxid.of(2, 1));
        assertThat(RecoveryCheck.of(options).logLost()).isTrue();

        for (int start = 1; start <= 2; start++) {
            RecoveredState state = Disks.recover(options);
            assertThat(state.lastZxid()).isEqualTo(Zxid.of(1, 1));
            assertThat(state.acceptedEpoch()).isEqualTo(3);
            assertThat(state.currentEpoch()).as("the epoch with which it votes").isEqualTo(1);
            assertThat(state.ensemble().reported().get(7L)).isGreaterThan(new HistoryEnd(3, Zxid.of(3, 1_000)));
        }
    }

    @Test
    void aMemberRefusesToStartWithAnEmptyDataLogDir() {
        FileStorageOptions options = Disks.withMemberId(options(true), 7);
        writeLogs(options, Zxid.of(1, 1));

        assertThatThrownBy(() -> Disks.recover(options.withLogDir(dir.resolve("unmounted"))))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("were logged in " + options.logDir());
    }

    /** Apache ZooKeeper truncates the log and continues it in a later epoch, without updating the marker. */
    @Test
    void aLaterLogReplacesTheMarkedOne() throws IOException {
        Path marker = Disks.versionDir(dir).resolve("baton-needs-log");
        FileStorageOptions options = options(false);
        writeLogs(options, Zxid.of(1, 1), Zxid.of(1, 2));
        byte[] outdated = Files.readAllBytes(marker);
        deleteLog(options, Zxid.of(1, 2));
        Files.delete(marker);
        writeLogs(options, Zxid.of(3, 1));
        Files.write(marker, outdated);

        assertThat(Disks.recover(options).lastZxid()).isEqualTo(Zxid.of(3, 1));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 5})
    void standaloneDataIsRecognizedAfterItsZxidCounterHasOverflowed(long formerEpoch) throws IOException {
        long last = Zxid.of(formerEpoch, Zxid.COUNTER_MAX);
        DataDir files = new DataDir(dir, dir, FileOpener.REAL);
        files.create();
        SnapshotWriter.write(files, new DataTree(), last - 1, false);
        if (formerEpoch > 0) {
            new EpochFiles(files).set(formerEpoch, formerEpoch);
        }
        Recorder recorder = new Recorder();
        try (FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL)) {
            storage.serveAlone(storage.recover());
            storage.submit(new StorageOp.Append(1, last, Entries.create(last)));
            storage.submit(new StorageOp.Append(2, Zxid.next(last), Entries.create(Zxid.next(last))));
            recorder.awaitPersisted(2);
        }

        PersistentZabState joining = Disks.recover(dir).zab();
        assertThat(joining.ensemble().hasStandaloneData()).isTrue();
        assertThat(joining.acceptedEpoch())
                .as("the next leader chooses a higher epoch")
                .isEqualTo(formerEpoch + 1);
    }
}
