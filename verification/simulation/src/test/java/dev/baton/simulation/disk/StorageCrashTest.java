package dev.baton.simulation.disk;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.baton.data.Acl;
import dev.baton.server.file.FileStorage;
import dev.baton.server.file.FileStorageOptions;
import dev.baton.server.file.Worker;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.StorageException;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.LogEntry;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.check.StorageChecker;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.wire.io.WireWriter;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * Crashes the storage in isolation at random steps of appends, truncations and snapshot installations, and checks each
 * recovery. A whole ensemble would need thousands of runs to crash as often within a truncation.
 */
class StorageCrashTest {
    private static final int SEEDS = Integer.getInteger("baton.storage.seeds", 300);
    private static final int CRASHES = 12;
    private static final int SECTOR = 512;
    private static final int LOG_HEADER_BYTES = 16;

    /** The length of a log record with an empty payload. */
    private static final int RECORD_BYTES_MIN = 97;

    @Test
    void recoveryReturnsWhatWasReportedAfterEveryCrash() {
        for (int seed = 1; seed <= SEEDS; seed++) {
            assertThatCode(new Member(seed)::run).as("seed " + seed).doesNotThrowAnyException();
        }
    }

    /**
     * The marker after a batch is 29 bytes long. If it straddles two sectors, a power cut can leave only part of it.
     */
    @Test
    void recoveryAcceptsAnySectorsOfABatchThatBeginsOrEndsBeforeTheirBorder() {
        for (int before = 0; before <= 30; before++) {
            recoverEachSubsetOfSectors(2 * SECTOR - before, 50, 200, 400);
            recoverEachSubsetOfSectors(2 * SECTOR - before, 600, 400);
            recoverEachSubsetOfSectors(2 * SECTOR - before, 700);
            recoverEachSubsetOfSectors(SECTOR + 200, 2 * SECTOR - 200 - before - RECORD_BYTES_MIN);
        }
    }

    /** @param begin the file offset at which the durable batch ends and the interrupted one begins */
    static void recoverEachSubsetOfSectors(int begin, int... dataBytes) {
        Member member = new Member(1, FileStorageOptions.in(Path.of("/data")).withPreallocBytes(4 << 10));
        Path log = Path.of("/data/version-2/log.100000001");
        member.start();
        member.append(begin - LOG_HEADER_BYTES - RECORD_BYTES_MIN, 1);
        member.runTasks();
        Map<Path, byte[]> files = member.disk.contents();
        byte[] old = requireNonNull(files.get(log));
        assertThat(old[begin - 1]).as("the end of a record").isEqualTo((byte) 'B');
        Arrays.stream(dataBytes).forEach(bytes -> member.append(bytes, 1));
        member.runTasks();
        byte[] written = requireNonNull(member.disk.contents().get(log));
        for (int subset = 0; subset < 1 << 4; subset++) {
            byte[] left = old.clone();
            for (int i = 0; i < 4; i++) {
                int at = (begin / SECTOR + i) * SECTOR;
                System.arraycopy((subset >> i & 1) == 0 ? old : written, at, left, at, SECTOR);
            }
            files.put(log, left);
            member.disk.replace(files);
            assertThatCode(() ->
                            assertThat(member.newStorage().recover().lastZxid()).isGreaterThanOrEqualTo(Zxid.of(1, 1)))
                    .as("sectors %s of a batch at %s with data of %s bytes", subset, begin, Arrays.toString(dataBytes))
                    .doesNotThrowAnyException();
        }
    }

    /** One disk and the successive processes that use it. All workers of a process share one queue. */
    static final class Member implements Worker, StorageListener {
        private final SeededRandom random;
        private final SimFiles disk;
        private final FileStorageOptions options;
        private final StorageChecker checker = new StorageChecker(1, () -> EnsembleRecord.NONE);
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private FileStorage storage;
        private boolean dying;
        private long token;
        private long epoch;

        Member(long seed) {
            this(
                    seed,
                    FileStorageOptions.in(Path.of("/data"))
                            .withLogDir(Path.of(seed % 2 == 0 ? "/data" : "/log"))
                            .withPreallocBytes(seed % 4 < 2 ? 0 : 4 << 10));
        }

        Member(long seed, FileStorageOptions options) {
            this.options = options;
            SimContext context = new SimContext(seed, false);
            random = context.chance("operations");
            disk = new SimFiles(context, 1, 0);
            storage = newStorage();
        }

        void run() {
            for (int i = 0; i < CRASHES; i++) {
                start();
                for (int batches = random.nextInt(4); batches > 0; batches--) {
                    append();
                    runTasks();
                }
                switch (random.nextInt(6)) {
                    case 0 -> install();
                    case 1, 2 -> truncate();
                    default -> append();
                }
                crashIn(this::runTasks);
                if (random.oneIn(3)) {
                    crashIn(this::recoverPartly);
                }
            }
            start();
        }

        private void start() {
            storage = newStorage();
            checker.onRecovered(storage.recover(), storage);
            epoch++;
            submit(new StorageOp.SetEpochs(++token, epoch, epoch));
        }

        private FileStorage newStorage() {
            return new FileStorage(options, this, disk, (name, onError) -> this, () -> 0);
        }

        private void recoverPartly() {
            try {
                newStorage().recover();
            } catch (StorageException e) {
                // Safe to ignore: if the files caused this failure, the next start fails too.
                return;
            }
        }

        private void crashIn(Runnable code) {
            dying = true;
            disk.interrupt(code);
            disk.endProcess(!random.oneIn(3));
            dying = false;
        }

        private void append() {
            for (int count = random.between(1, 4); count > 0; count--) {
                append(random.nextInt(random.oneIn(3) ? 2_000 : 100), random.nextInt(2));
            }
            if (random.oneIn(3)) {
                submit(new StorageOp.Roll());
            }
        }

        private void append(int dataBytes, int value) {
            long last = checker.ordered().lastZxid();
            long zxid = Zxid.epoch(last) == epoch ? last + 1 : Zxid.of(epoch, 1);
            byte[] data = new byte[dataBytes];
            Arrays.fill(data, (byte) value);
            CreateTxn create = new CreateTxn("/n" + zxid, data, Acl.OPEN, false, CreateTxn.CVERSION_UNKNOWN);
            WireWriter entry = new WireWriter();
            new TxnEntry(new TxnHeader(1, 1, zxid, 1, TxnType.CREATE), create, null).encode(entry);
            submit(new StorageOp.Append(++token, zxid, entry.toByteArray()));
        }

        private void truncate() {
            runTasks();
            ChainedLog log = checker.ordered();
            List<LogEntry> entries = log.between(log.baseZxid(), log.lastZxid());
            if (!entries.isEmpty()) {
                submit(new StorageOp.Truncate(++token, random.of(entries).zxid(), random.oneIn(2)));
            }
        }

        private void install() {
            long zxid = Zxid.of(++epoch, 7);
            WireWriter body = new WireWriter();
            new DataTree().beginSnapshot().emitSlice(Integer.MAX_VALUE, body);
            SnapshotReceiver receiver = storage.receiveSnapshot(zxid);
            receiver.write(body.array(), 0, body.size());
            receiver.finish();
            runTasks();
            submit(new StorageOp.InstallSnapshot(++token, zxid, false));
        }

        private void submit(StorageOp op) {
            checker.onSubmitted(op, token + 1);
            storage.submit(op);
        }

        private void runTasks() {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        @Override
        public void persisted(long reported) {
            checker.onPersisted(reported);
        }

        @Override
        public void failed(Throwable cause) {
            if (!dying) {
                throw new AssertionError("the storage failed although no fault was injected", cause);
            }
        }

        @Override
        public void awaitQueued() {
            // The received snapshot is complete before its installation begins.
        }

        @Override
        public void repeat(long intervalNanos, Runnable task) {}

        @Override
        public void close() {}

        @Override
        public void snapshotDone(long zxid, boolean ok) {}

        @Override
        public void treeRebuilt(long reported, DataTree tree) {}

        @Override
        public void snapshotReceived(SnapshotReceiver receiver, boolean ok) {}

        @Override
        public void slowSync(String directory, long millis, long count) {}

        @Override
        public void diskSpace(String directory, int freePercent, boolean low, long fullInSeconds) {}

        @Override
        public void purged(long zxid) {}
    }
}
