package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.data.Acl;
import dev.baton.server.storage.StorageException;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.tree.Znode;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.DeleteTxn;
import dev.baton.server.txn.MultiTxn;
import dev.baton.server.txn.SetDataTxn;
import dev.baton.server.txn.SubTxn;
import dev.baton.server.txn.Txn;
import dev.baton.server.txn.TxnDigest;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.log.Zxid;
import dev.baton.wire.io.WireWriter;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the states in random histories with those that a model recorded. */
class StoredHistoryTest {
    /** The number of random histories. {@code -Dbaton.full=true} raises it to 1,000. */
    private static final int HISTORIES = Boolean.getBoolean("baton.full") ? 1_000 : 50;

    private static final long SEED = Long.getLong("baton.seed", 1);
    private static final int TXNS_MAX = 60;

    /** A file opener that skips syncs, to write snapshots faster. */
    private static final FileOpener QUICK = new FileOpener() {
        @Override
        public FileChannel open(Path path, OpenOption... options) throws IOException {
            return FileChannel.open(path, options);
        }

        @Override
        public void sync(Path dir) {}
    };

    @TempDir
    Path dir;

    @Test
    void theStateAtEachTransactionIsTheRecordedOne() throws IOException {
        for (int i = 0; i < HISTORIES; i++) {
            long seed = SEED + i;
            RandomHistory written = new RandomHistory(dir.resolve("h" + i), new Random(seed));
            written.write();
            StoredHistory read = StoredHistory.in(written.root, written.root, FileOpener.REAL);
            Random random = new Random(seed);
            for (int n = 0; n < 3; n++) {
                List<Long> zxids = List.copyOf(written.states.keySet());
                long zxid = zxids.get(random.nextInt(zxids.size()));
                StoredHistory.State state = read.stateAt(zxid);
                assertThat(content(state.tree()))
                        .as("seed %d, zxid 0x%x", seed, zxid)
                        .isEqualTo(written.states.get(zxid));
                assertThat(state.digestMismatches()).as("seed %d", seed).isZero();
            }
        }
    }

    /** Writes random transactions to logs and snapshots, and records the znodes after each one. */
    private static final class RandomHistory {
        private final Path root;
        private final DataDir files;
        private final Random random;
        private final DataTree tree = new DataTree();
        private final TreeMap<String, String> model = new TreeMap<>();
        private final Map<Long, Map<String, String>> states = new TreeMap<>();
        private ByteArrayOutputStream log = new ByteArrayOutputStream();
        private long firstInLog;
        private long zxid;

        RandomHistory(Path root, Random random) {
            this.root = root;
            this.files = new DataDir(root, root, QUICK);
            this.random = random;
        }

        void write() throws IOException {
            files.create();
            SnapshotWriter.write(files, tree, 0, false);
            states.put(0L, Map.of());
            int count = 1 + random.nextInt(TXNS_MAX);
            for (int i = 0; i < count; i++) {
                zxid = random.nextInt(15) == 0 ? Zxid.of(Zxid.epoch(zxid) + 1, 1) : zxid + 1;
                if (random.nextInt(8) == 0) {
                    append(TxnType.MULTI, multi());
                } else {
                    SubTxn single = single();
                    append(single.type(), single.body());
                }
                states.put(zxid, Map.copyOf(model));
                if (random.nextInt(20) == 0) {
                    endLog();
                    SnapshotWriter.write(files, tree, zxid, random.nextBoolean());
                }
            }
            endLog();
        }

        private void endLog() throws IOException {
            if (log.size() > 0) {
                Files.write(files.logFile(firstInLog), log.toByteArray());
                log = new ByteArrayOutputStream();
            }
        }

        private MultiTxn multi() {
            List<SubTxn> parts = new ArrayList<>();
            for (int i = random.nextInt(4); i >= 0; i--) {
                parts.add(single());
            }
            return new MultiTxn(parts);
        }

        private SubTxn single() {
            List<String> paths = List.copyOf(model.keySet());
            String path = paths.isEmpty() ? "" : paths.get(random.nextInt(paths.size()));
            String data = Integer.toString(random.nextInt());
            if (path.isEmpty() || random.nextInt(3) == 0) {
                String created =
                        path + "/n" + Long.toHexString(zxid) + "-" + model.size() + "-" + random.nextInt(1_000);
                model.put(created, data);
                return new SubTxn(
                        TxnType.CREATE,
                        new CreateTxn(
                                created,
                                data.getBytes(StandardCharsets.UTF_8),
                                Acl.OPEN,
                                false,
                                CreateTxn.CVERSION_UNKNOWN));
            }
            String below = model.ceilingKey(path + "/");
            boolean isLeaf = below == null || !below.startsWith(path + "/");
            if (isLeaf && random.nextBoolean()) {
                model.remove(path);
                return new SubTxn(TxnType.DELETE, new DeleteTxn(path));
            }
            model.put(path, data);
            return new SubTxn(
                    TxnType.SET_DATA, new SetDataTxn(path, data.getBytes(StandardCharsets.UTF_8), random.nextInt(100)));
        }

        private void append(TxnType type, Txn body) throws IOException {
            TxnHeader header = new TxnHeader(7, 1, zxid, Entries.TIME + zxid, type);
            tree.apply(header, body, TreeListener.NONE);
            WireWriter out = new WireWriter();
            new TxnEntry(header, body, new TxnDigest(SnapshotFormat.DIGEST_VERSION, tree.digest())).encode(out);
            if (log.size() == 0) {
                firstInLog = zxid;
                log.write(LogFormat.header().array());
            }
            log.write(LogFormat.record(out.toByteArray()).array());
        }
    }

    private static Map<String, String> content(DataTree tree) {
        Map<String, String> found = new TreeMap<>();
        collect(tree.root(), found);
        return found;
    }

    private static void collect(Znode parent, Map<String, String> found) {
        parent.forEachChild(child -> {
            if (!child.path().startsWith("/zookeeper")) {
                byte[] data = child.data();
                found.put(child.path(), data == null ? "" : new String(data, StandardCharsets.UTF_8));
                collect(child, found);
            }
        });
    }

    @Test
    void aLogThatGrowsMeanwhileIsNotDamaged() throws IOException {
        Recorder recorder = new Recorder();
        FileStorage storage = new FileStorage(Disks.options(dir), recorder, FileOpener.REAL);
        storage.recover();
        storage.submit(new StorageOp.Append(1, 1, Entries.create(1)));
        recorder.awaitPersisted(1);
        List<Long> read = new ArrayList<>();

        StoredHistory.in(dir, dir, FileOpener.REAL).forEachEntry(0, entry -> {
            read.add(LogFormat.zxidOf(entry));
            for (long zxid = 2; zxid <= 4 && read.size() == 1; zxid++) {
                storage.submit(new StorageOp.Append(zxid, zxid, Entries.create(zxid)));
                recorder.awaitPersisted(zxid);
            }
            return true;
        });

        storage.close();
        assertThat(read).containsExactly(1L);
        assertThat(StoredHistory.in(dir, dir, FileOpener.REAL).stateAt(4).zxid())
                .isEqualTo(4);
    }

    @Test
    void damageAndMissingLogsAreReported() throws IOException {
        Disks.write(dir, 2);
        Path second = Disks.write(dir, 4);
        Disks.write(dir, 6);
        StoredHistory history = StoredHistory.in(dir, dir, FileOpener.REAL);
        assertThat(history.stateAt(5).tree().find(Entries.path(5))).isNotNull();

        byte[] damaged = Files.readAllBytes(second);
        damaged[LogFormat.HEADER_BYTES + 40] ^= 1;
        Files.write(second, damaged);
        assertThatThrownBy(() -> history.stateAt(5))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("log.3 is damaged at byte 16");

        Files.delete(second);
        assertThatThrownBy(() -> history.stateAt(5))
                .isInstanceOf(StorageException.class)
                .hasMessageContaining("after 0x2 comes 0x5");
        assertThatThrownBy(() -> history.stateAt(4)).isInstanceOf(StorageException.class);
    }
}
