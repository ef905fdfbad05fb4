package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleId;
import dev.baton.server.zab.identity.EnsembleRecord;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Corrupts a log in many ways. Recovery must never silently drop an acknowledged transaction, and must accept anything
 * that a power cut can leave behind.
 */
class DamagedLogTest {
    private static final int CASES =
            Integer.getInteger("baton.damage.cases", Boolean.getBoolean("baton.full") ? 150 : 50);
    private static final int SECTOR = BlankSectors.SECTOR_BYTES;
    private static final int BATCHES = 12;

    @TempDir
    Path dir;

    private final Random random = new Random(Long.getLong("baton.seed", 4711));
    private final List<byte[]> afterBatch = new ArrayList<>();
    private final List<Long> acknowledged = new ArrayList<>();
    private Path log;
    private int end;

    /** Writes a log with batches of different sizes. Some znodes contain whole sectors of zeros. */
    @BeforeEach
    void write() throws IOException {
        Recorder recorder = new Recorder();
        FileStorage storage =
                new FileStorage(Disks.options(dir).withPreallocBytes(256 << 10), recorder, FileOpener.REAL);
        storage.recover();
        log = Disks.versionDir(dir).resolve("log.1");
        end = LogFormat.HEADER_BYTES;
        long zxid = 0;
        for (int batch = 0; batch < BATCHES; batch++) {
            List<StorageOp> ops = new ArrayList<>();
            for (int count = 1 + random.nextInt(6); count > 0; count--) {
                byte[] entry = Entries.create(++zxid, randomData(), Entries.TIME + zxid);
                end += entry.length + LogFormat.RECORD_OVERHEAD_BYTES;
                ops.add(new StorageOp.Append(zxid, zxid, entry));
            }
            storage.submitAll(ops);
            recorder.awaitPersisted(zxid);
            acknowledged.add(zxid);
            afterBatch.add(Files.readAllBytes(log));
        }
        storage.kill();
    }

    private byte[] randomData() {
        byte[] data = new byte[random.nextInt(3) == 0 ? random.nextInt(4_000) : random.nextInt(100)];
        if (random.nextBoolean()) {
            random.nextBytes(data);
        }
        return data;
    }

    /** Recovers the files without the threads of a storage. */
    private RecoveredState recover() throws IOException {
        DataDir files = new DataDir(dir, dir, FileOpener.REAL);
        return new Recovery(files, Disks.options(dir), new EpochFiles(files), new EnsembleFile(files)).run();
    }

    private long last() {
        return acknowledged.get(BATCHES - 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aChangedByteInARecordWithZerosIsNoInterruptedWrite(boolean marked) throws IOException {
        Path other = dir.resolve("other");
        Recorder recorder = new Recorder();
        FileStorage storage = new FileStorage(Disks.options(other), recorder, FileOpener.REAL);
        storage.recover();
        for (long zxid = 1; zxid <= 3; zxid++) {
            storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid, new byte[2_000], Entries.TIME)));
            recorder.awaitPersisted(zxid);
        }
        storage.close();
        Path file = Disks.versionDir(other).resolve("log.1");
        byte[] damaged = Files.readAllBytes(file);
        if (!marked) {
            // Apache's server writes no end-of-batch marker.
            damaged = Arrays.copyOf(damaged, damaged.length - BatchEnd.BYTES);
        }
        damaged[LogFormat.HEADER_BYTES + LogFormat.RECORD_HEADER_BYTES + 40] ^= 1;
        Files.write(file, damaged);

        assertThatThrownBy(() -> Disks.recover(other))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("log.1 is damaged at byte 16");
    }

    /** Additional evidence that a write was interrupted by a crash. */
    enum CrashEvidence {
        NONE,
        INCOMPLETE_LAST_RECORD,
        SECOND_LOST_SECTOR,
        MEMBER_LOG_WITHOUT_MARK
    }

    /**
     * The lost sector's zeros merge with zeros in the record on both sides, so the run of zeros does not start at a
     * sector boundary.
     */
    @ParameterizedTest
    @CsvSource({
        "3, NONE, true",
        "3, INCOMPLETE_LAST_RECORD, true",
        "400, INCOMPLETE_LAST_RECORD, true",
        "400, SECOND_LOST_SECTOR, true",
        "400, MEMBER_LOG_WITHOUT_MARK, true",
        "400, NONE, false"
    })
    void aLostSectorBesideZerosIsTornUnlessItLooksLikeData(
            int zerosAfterSector, CrashEvidence evidence, boolean isTorn, @TempDir Path other) throws IOException {
        byte[] data = new byte[2_000];
        data[0] = 0x7f;
        int dataAt = LogFormat.HEADER_BYTES
                + LogFormat.RECORD_HEADER_BYTES
                + new String(Entries.create(1, data, 0), StandardCharsets.ISO_8859_1).indexOf(0x7f);
        Arrays.fill(data, 0, SECTOR - 2 - dataAt, (byte) 1);
        Arrays.fill(data, SECTOR - dataAt, SECTOR - dataAt + 100, (byte) 1);
        data[2 * SECTOR - dataAt + zerosAfterSector] = 1;
        Recorder recorder = new Recorder();
        FileStorage storage = new FileStorage(Disks.options(other).withPreallocBytes(0), recorder, FileOpener.REAL);
        storage.recover();
        if (evidence == CrashEvidence.MEMBER_LOG_WITHOUT_MARK) {
            storage.saveEnsemble(EnsembleRecord.NONE.withId(new EnsembleId(7, 1)));
        }
        for (long zxid = 1; zxid <= 4; zxid++) {
            storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid, data, Entries.TIME)));
        }
        recorder.awaitPersisted(4);
        storage.close();
        Path file = Disks.versionDir(other).resolve("log.1");
        byte[] whole = Files.readAllBytes(file);
        int missing = evidence == CrashEvidence.INCOMPLETE_LAST_RECORD ? SECTOR : 0;
        byte[] torn = Arrays.copyOf(whole, whole.length - BatchEnd.BYTES - missing);
        Arrays.fill(torn, SECTOR, 2 * SECTOR, (byte) 0);
        if (evidence == CrashEvidence.SECOND_LOST_SECTOR) {
            // This sector lies within the third record.
            Arrays.fill(torn, 9 * SECTOR, 10 * SECTOR, (byte) 0);
        }
        Files.write(file, torn);

        if (isTorn) {
            assertThat(Disks.recover(other).lastZxid()).isZero();
        } else {
            assertThatThrownBy(() -> Disks.recover(other)).hasMessageContaining("log.1 is damaged");
        }
    }

    /** A power cut has lost one sector and the end marker of a batch whose transactions are minutes apart. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void onlyAMemberCanHaveBeenCatchingUp(boolean member, @TempDir Path other) throws IOException {
        Recorder recorder = new Recorder();
        FileStorage storage = new FileStorage(Disks.options(other).withPreallocBytes(0), recorder, FileOpener.REAL);
        storage.recover();
        if (member) {
            storage.saveEnsemble(EnsembleRecord.NONE.withId(new EnsembleId(7, 1)));
        }
        for (long zxid = 1; zxid <= 6; zxid++) {
            storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid, 900, Entries.TIME + zxid * 100_000)));
        }
        recorder.awaitPersisted(6);
        storage.close();
        Path file = Disks.versionDir(other).resolve("log.1");
        byte[] whole = Files.readAllBytes(file);
        byte[] torn = Arrays.copyOf(whole, whole.length - BatchEnd.BYTES);
        Arrays.fill(torn, 3 * SECTOR, 4 * SECTOR, (byte) 0);
        Files.write(file, torn);

        if (member) {
            assertThat(Disks.recover(other).lastZxid()).isEqualTo(1);
        } else {
            assertThatThrownBy(() -> Disks.recover(other)).hasMessageContaining("log.1 is damaged");
        }
    }

    @Test
    void noDamageDropsAnAcknowledgedTransactionInSilence() throws IOException {
        byte[] whole = afterBatch.get(BATCHES - 1);
        int refused = 0;
        for (int i = 0; i < CASES; i++) {
            byte[] damaged = whole.clone();
            int at = random.nextInt(end);
            int length = Math.min(end - at, random.nextBoolean() ? 1 : 1 + random.nextInt(2 * SECTOR));
            for (int n = at; n < at + length; n++) {
                damaged[n] ^= (byte) (1 + random.nextInt(255));
            }
            Files.write(log, damaged);
            try {
                assertThat(recover().lastZxid())
                        .as("case %d: %d bytes at %d", i, length, at)
                        .isEqualTo(last());
            } catch (StorageException e) {
                refused++;
            }
        }
        // Only the unused part of the header can be corrupted without being detected.
        assertThat(refused).isGreaterThan(CASES * 9 / 10);
    }

    @Test
    void aPowerCutAtAnyBatchLosesOnlyWhatWasNotAcknowledged() throws IOException {
        for (int i = 0; i < CASES; i++) {
            int batch = 1 + random.nextInt(BATCHES - 1);
            byte[] before = afterBatch.get(batch - 1);
            byte[] cut = afterBatch.get(batch).clone();
            int lost = 1 + random.nextInt(4);
            for (int sector = 0; sector < cut.length / SECTOR; sector++) {
                if (random.nextInt(4) < lost) {
                    System.arraycopy(before, sector * SECTOR, cut, sector * SECTOR, SECTOR);
                }
            }
            Files.write(log, cut);
            long recovered = recover().lastZxid();
            assertThat(recovered)
                    .as("case %d: power cut during batch %d", i, batch)
                    .isBetween(acknowledged.get(batch - 1), acknowledged.get(batch));
            assertThat(recover().lastZxid())
                    .as("case %d: after another start", i)
                    .isEqualTo(recovered);
        }
    }

    @Test
    void aDamagedHeaderIsNoEmptyFile() throws IOException {
        byte[] damaged = afterBatch.get(0).clone();
        damaged[1] ^= 4;
        Files.write(log, damaged);

        assertThatThrownBy(() -> Disks.recover(dir)).hasMessageContaining("log.1 is damaged at byte 0");
    }

    @Test
    void aLaterFileWithoutRecordsShowsThatTransactionsAreMissing() throws IOException {
        byte[] first = afterBatch.get(0);
        Files.write(log, Arrays.copyOf(first, LogFormat.HEADER_BYTES));
        Files.write(
                log.resolveSibling("log." + Long.toHexString(last() + 1)),
                Arrays.copyOf(first, LogFormat.HEADER_BYTES));

        assertThatThrownBy(() -> Disks.recover(dir)).hasMessageContaining("Transactions are missing");
    }

    @Test
    void aDamagedSnapshotAfterTheEndOfTheLogIsRefused() throws IOException {
        byte[] snapshot = Files.readAllBytes(Disks.versionDir(dir).resolve("snapshot.0"));
        snapshot[40] ^= 1;
        Files.write(Disks.versionDir(dir).resolve("snapshot." + Long.toHexString(last() + 5)), snapshot);

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("is damaged, and the log in");
    }

    @Test
    void aCutBehindDamageChangesNothing() throws IOException {
        byte[] damaged = afterBatch.get(BATCHES - 1).clone();
        damaged[LogFormat.HEADER_BYTES + 50] ^= 1;
        Files.write(log, damaged);
        DataDir files = new DataDir(dir, dir, FileOpener.REAL);

        assertThatThrownBy(() -> new HistoryRewriter(files, Disks.options(dir)).cut(last() - 1, false))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("cannot be truncated");
        assertThat(log).hasBinaryContent(damaged);
    }
}
