package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.storage.StorageException;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.log.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A new epoch may follow any zxid, so the zxids alone do not show that the end of an epoch is missing. */
class EpochGapTest {
    private static final int PER_EPOCH = 4;

    enum Damage {
        FILE_REMOVED,
        CUT_INSIDE_A_RECORD,
        CUT_BETWEEN_RECORDS,
        END_ZEROED
    }

    @TempDir
    Path dir;

    /** Starts the storage, which begins a new log file, and writes one epoch. */
    private void writeEpoch(long epoch, StorageOp... first) {
        try (FileStorage storage = new FileStorage(Disks.options(dir), new Recorder(), FileOpener.REAL)) {
            storage.recover();
            Arrays.stream(first).forEach(storage::submit);
            for (long counter = 1; counter <= PER_EPOCH; counter++) {
                long zxid = Zxid.of(epoch, counter);
                storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid)));
            }
        }
    }

    private void damage(long epoch, Damage damage) throws IOException {
        Path log = Disks.versionDir(dir).resolve("log." + Long.toHexString(Zxid.of(epoch, 1)));
        byte[] bytes = Files.readAllBytes(log);
        int second = LogFormat.HEADER_BYTES + Disks.recordBytes(Zxid.of(epoch, 1));
        switch (damage) {
            case FILE_REMOVED -> Files.delete(log);
            case CUT_INSIDE_A_RECORD -> Files.write(log, Arrays.copyOf(bytes, second + 20));
            case CUT_BETWEEN_RECORDS -> Files.write(log, Arrays.copyOf(bytes, second));
            case END_ZEROED -> Files.write(log, Disks.zeroFrom(bytes, second));
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLogWithoutTheEndOfAnEpochIsRefused(Damage damage) throws IOException {
        writeEpoch(1);
        writeEpoch(2);
        damage(1, damage);

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContainingAll("Transactions are missing", "log.200000001", "0x100000004");
    }

    @Test
    void aLogWithoutAWholeEpochIsRefused() throws IOException {
        writeEpoch(1);
        writeEpoch(2);
        writeEpoch(3);
        damage(2, Damage.FILE_REMOVED);

        assertThatThrownBy(() -> Disks.recover(dir)).hasMessageContaining("0x200000004");
    }

    @Test
    void anEpochThatALeaderHasTruncatedIsNoGap() {
        writeEpoch(1);
        writeEpoch(2, new StorageOp.Truncate(1, Zxid.of(1, 2), false));

        assertThat(Disks.recover(dir).logTxnsSinceSnapshot()).isEqualTo(2 + PER_EPOCH);
    }
}
