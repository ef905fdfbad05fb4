package dev.baton.server.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.data.Acl;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.auth.RemoteClient;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.statemachine.SnapshotPolicy;
import dev.baton.server.storage.LogCursor;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.SnapshotReceiver;
import dev.baton.server.storage.Storage;
import dev.baton.server.storage.StorageListener;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import dev.baton.wire.session.ConnectRequest;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Checks which inputs are handled in the same turn of the event loop, when outputs are published, and which errors halt
 * the server.
 */
class ServerDriverTest {
    private static final int FRAME_BYTES = 32;

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int SNAPSHOT_EVERY = 100;
    private static final int OLD_STATE_BYTES_MAX = 10_000;

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final List<Throwable> errors = new CopyOnWriteArrayList<>();
    private final StorageCompletions completions = new StorageCompletions(executor, errors::add);
    private final MemoryStorage storage = new MemoryStorage(completions);
    private final List<Halt> halts = new CopyOnWriteArrayList<>();
    private int xid;
    private final Server server = new Server(
            ServerConfig.standalone(SessionPasswords.apacheCompatible())
                    .withSnapshots(new SnapshotPolicy(SNAPSHOT_EVERY, 0, 3, 0))
                    .withLimits(ServerLimits.DEFAULTS.withMemory(
                            ServerLimits.DEFAULTS.memory().with(Share.SNAPSHOTS, OLD_STATE_BYTES_MAX))),
            new RecoveredState(new DataTree(), 0, 0, 0, 0, 0, 0, 0, ZxidRanges.startingAt(0), EnsembleRecord.NONE));
    private final ServerDriver driver = new ServerDriver(executor, server, storage, completions, () -> 0, halts::add);

    /** Reports every operation as durable immediately, unless the test takes over. */
    private static final class MemoryStorage implements Storage {
        private final StorageListener listener;
        private final List<Integer> handOvers = new CopyOnWriteArrayList<>();
        private final List<StorageOp.Kind> snapshots = new CopyOnWriteArrayList<>();
        private long snapshotZxid;
        private volatile boolean reports = true;
        private volatile long last;

        MemoryStorage(StorageListener listener) {
            this.listener = listener;
        }

        @Override
        public RecoveredState recover() {
            return new RecoveredState(
                    new DataTree(),
                    0,
                    RecoveredState.NO_SNAPSHOT,
                    0,
                    0,
                    0,
                    0,
                    0,
                    ZxidRanges.startingAt(0),
                    EnsembleRecord.NONE);
        }

        @Override
        public void submit(StorageOp op) {
            switch (op.kind()) {
                case APPEND -> {
                    last = op.token();
                    if (reports) {
                        listener.persisted(last);
                    }
                }
                case SNAPSHOT_BEGIN -> {
                    snapshots.add(op.kind());
                    snapshotZxid = ((StorageOp.SnapshotBegin) op).zxid();
                }
                case SNAPSHOT_COMMIT, SNAPSHOT_ABORT -> {
                    snapshots.add(op.kind());
                    listener.snapshotDone(snapshotZxid, op.kind() == StorageOp.Kind.SNAPSHOT_COMMIT);
                }
                default -> {
                    // These tests do not need the other operations.
                }
            }
        }

        @Override
        public void submitAll(List<StorageOp> ops) {
            handOvers.add(ops.size());
            ops.forEach(this::submit);
        }

        @Override
        public SnapshotReceiver receiveSnapshot(long zxid) {
            throw new UnsupportedOperationException();
        }

        @Override
        public LogCursor read(long afterZxid, long upToZxid) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void close() {
            // There is nothing to close.
        }
    }

    /** Accepts all output and can run an action after each flush. */
    private final class TestLane extends LoopClientChannel {
        private final List<Integer> flushes = new CopyOnWriteArrayList<>();
        private Runnable onFlush = () -> {};

        TestLane(long id) {
            super(id, new RemoteClient(IpAddress.of(new byte[] {127, 0, 0, 1}), 1000 + (int) id, List.of()));
        }

        @Override
        protected void flush() {
            flushes.add(out().size());
            out().clear();
            onFlush.run();
        }

        @Override
        protected void pause() {
            // These tests send nothing while the channel is paused.
        }

        @Override
        protected void resume() {
            // These tests send nothing while the channel is paused.
        }

        @Override
        protected void end(boolean afterFlush, CloseReason reason) {
            driver.input(s -> s.closed(this));
        }
    }

    @BeforeEach
    void start() {
        executor.execute(driver::start);
    }

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    private TestLane open(long id) {
        TestLane lane = new TestLane(id);
        executor.execute(() -> connect(lane));
        await().atMost(LONG).until(() -> lane.flushes.size() == 1);
        return lane;
    }

    private void connect(TestLane lane) {
        driver.input(s -> s.opened(lane));
        driver.input(s -> s.connect(lane, new ConnectRequest(0, 0, 10_000, 0, new byte[16], false)));
    }

    @Test
    void inputsThatComeTogetherShareOneHandOverToTheLogAndOneFlush() {
        List<TestLane> lanes = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            lanes.add(new TestLane(i));
        }
        executor.execute(() -> lanes.forEach(this::connect));
        await().atMost(LONG).until(() -> lanes.stream().allMatch(lane -> lane.flushes.size() == 1));
        assertThat(storage.handOvers).containsExactly(10);

        TestLane lane = lanes.get(0);
        executor.execute(() -> {
            for (int i = 0; i < 20; i++) {
                driver.input(s -> s.request(lane, ++xid, new Exists.Request("/none", false), FRAME_BYTES));
            }
        });
        await().atMost(LONG).until(() -> lane.flushes.size() == 2);
        assertThat(lane.flushes).last().isEqualTo(20 * 20);
    }

    @Test
    void anInputThatArisesWhileATurnIsPublishedIsAnsweredInTheNext() {
        TestLane lane = open(1);
        lane.onFlush = () -> {
            lane.onFlush = () -> {};
            driver.input(s -> s.request(lane, 2, new Exists.Request("/none", false), FRAME_BYTES));
        };
        executor.execute(() -> driver.input(s -> s.request(lane, 1, new Exists.Request("/none", false), FRAME_BYTES)));

        await().atMost(LONG).until(() -> lane.flushes.size() == 3);
        assertThat(lane.flushes).endsWith(20, 20);
    }

    /**
     * The storage reports two completions in one turn of the event loop. The first makes the server start a snapshot,
     * and the second makes it cancel that snapshot.
     */
    @Test
    void afterASnapshotThatBeginsAndEndsInOneTurnTheNextOneIsComplete() throws Exception {
        TestLane lane = open(1);
        write(lane, 50, new Create.Request("/large", new byte[OLD_STATE_BYTES_MAX], Acl.OPEN, 0));
        storage.reports = false;
        write(lane, SNAPSHOT_EVERY, new SetData.Request("/", new byte[1], -1));
        long begins = storage.last;
        write(lane, 1, new SetData.Request("/large", new byte[1], -1));
        executor.submit(() -> {
                    completions.persisted(begins);
                    driver.input(s -> s.drained(lane));
                    completions.persisted(storage.last);
                })
                .get(60, TimeUnit.SECONDS);
        await().atMost(LONG).until(() -> storage.snapshots.size() == 2);
        storage.reports = true;
        write(lane, SNAPSHOT_EVERY, new SetData.Request("/", new byte[1], -1));

        await().atMost(LONG).until(() -> storage.snapshots.size() == 4);
        assertThat(storage.snapshots)
                .containsExactly(
                        StorageOp.Kind.SNAPSHOT_BEGIN,
                        StorageOp.Kind.SNAPSHOT_ABORT,
                        StorageOp.Kind.SNAPSHOT_BEGIN,
                        StorageOp.Kind.SNAPSHOT_COMMIT);
    }

    /**
     * Sends requests in one turn of the event loop, and returns once the resulting operations have been passed to the
     * storage.
     */
    private void write(TestLane lane, int count, OpRequest request) throws Exception {
        executor.submit(() -> {
                    for (int i = 0; i < count; i++) {
                        driver.input(s -> s.request(lane, ++xid, request, FRAME_BYTES));
                    }
                })
                .get(60, TimeUnit.SECONDS);
        // The turn is completed by a later task on the executor, so wait for that too.
        executor.submit(() -> {}).get(60, TimeUnit.SECONDS);
    }

    @Test
    void aDefectEndsTheServerAndIsReportedOnce() throws Exception {
        TestLane lane = open(1);
        lane.onFlush = () -> {
            throw new IllegalStateException("defect of the test");
        };
        executor.execute(() -> driver.input(s -> s.request(lane, 1, new Exists.Request("/none", false), FRAME_BYTES)));

        await().atMost(LONG).until(() -> !halts.isEmpty());
        executor.submit(() -> driver.input(s -> s.request(lane, 2, new Exists.Request("/none", false), FRAME_BYTES)))
                .get(60, TimeUnit.SECONDS);
        assertThat(halts)
                .singleElement()
                .satisfies(halt -> assertThat(halt.reason()).contains("defect of the test"));
    }

    @Test
    void aFailedStorageEndsTheServer() {
        open(1);
        completions.failed(new IOException("disk gone"));

        await().atMost(LONG).until(() -> !halts.isEmpty());
        assertThat(halts.get(0).reason()).contains("disk gone");
    }

    /** A storage error must be reported directly, since the event loop may lack the memory to report it. */
    @Test
    void anErrorOfTheStorageDoesNotTakeTheWayOverTheLoop() {
        OutOfMemoryError error = new OutOfMemoryError("made by the test");
        completions.failed(error);
        assertThat(errors).containsExactly(error);
    }

    @Test
    void aSessionWhoseClientIsSilentExpiresByTheLoopsOwnTimer() {
        TestLane lane = new TestLane(1);
        executor.execute(() -> {
            driver.input(s -> s.opened(lane));
            driver.input(s -> s.connect(lane, new ConnectRequest(0, 0, 1, 0, new byte[16], false)));
        });
        await().atMost(LONG).until(() -> storage.handOvers.size() == 2);
        assertThat(halts).isEmpty();
    }
}
