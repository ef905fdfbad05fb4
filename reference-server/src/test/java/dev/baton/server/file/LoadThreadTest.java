package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.zab.StorageOp;
import dev.baton.wire.io.WireReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests recovery from files that are large enough to be loaded in several batches on a second thread. */
class LoadThreadTest {
    private static final int DATA_BYTES = 1000;
    private static final int ZNODES = 4 * LoadThread.BATCH_BYTES / DATA_BYTES;

    @TempDir
    Path dir;

    private final DataTree tree = new DataTree();

    @Test
    void aLargeSnapshotAndALongLogGiveTheSameTree() throws IOException {
        Path snapshot = writeSnapshot();
        try (FileStorage storage = new FileStorage(Disks.options(dir), new Recorder(), FileOpener.REAL)) {
            assertThat(storage.recover().tree().digest()).as("%s", snapshot).isEqualTo(tree.digest());
            for (long zxid = ZNODES + 1; zxid <= 2L * ZNODES; zxid++) {
                storage.submit(new StorageOp.Append(zxid, zxid, apply(zxid)));
            }
        }

        RecoveredState recovered = Disks.recover(dir);
        assertThat(recovered.logTxnsSinceSnapshot()).isEqualTo(ZNODES);
        assertThat(recovered.tree().lastZxid()).isEqualTo(2L * ZNODES);
        assertThat(recovered.tree().nodeCount()).isEqualTo(tree.nodeCount());
        assertThat(recovered.tree().digest()).isEqualTo(tree.digest());
    }

    @Test
    void theCallerReceivesWhatTheThreadFindsInTheFirstBatch() throws IOException {
        Path snapshot = writeSnapshot();
        String bytes = Files.readString(snapshot, StandardCharsets.ISO_8859_1);
        Files.writeString(snapshot, bytes.replaceFirst("/n11", "/n10"), StandardCharsets.ISO_8859_1);

        assertThatThrownBy(() -> Disks.recover(dir))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("the znode '/n10' twice");
    }

    private Path writeSnapshot() throws IOException {
        for (long zxid = 1; zxid <= ZNODES; zxid++) {
            apply(zxid);
        }
        DataDir data = new DataDir(dir, dir, FileOpener.REAL);
        data.create();
        SnapshotWriter.write(data, tree, ZNODES, false);
        return data.snapshotFile(ZNODES, false);
    }

    private byte[] apply(long zxid) {
        byte[] entry = Entries.create(zxid, DATA_BYTES, Entries.TIME);
        TxnEntry decoded = TxnEntry.decode(new WireReader(entry));
        tree.apply(decoded.header(), decoded.txn(), TreeListener.NONE);
        return entry;
    }
}
