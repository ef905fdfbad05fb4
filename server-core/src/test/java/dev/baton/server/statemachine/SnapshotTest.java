package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.stats.Counter;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.DeleteTxn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetData;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SnapshotTest {
    @Test
    void theFirstStartWritesASnapshotSoThatItsLogCanBeRecovered() {
        TestServer server = new TestServer();
        drain(server);
        assertThat(server.snapshotOps)
                .containsExactly(new StorageOp.SnapshotBegin(0), new StorageOp.SnapshotCommit(new DataTree().digest()));
        assertThat(server.otherOps).as("no log to roll yet").isEmpty();
        assertThat(server.server.view().serverStats().counters().get(Counter.SNAPSHOTS))
                .isZero();
        server.step(s -> s.snapshotDone(0, true));
        assertThat(server.server.view().serverStats().counters().get(Counter.SNAPSHOTS))
                .isOne();
    }

    @Test
    void snapshotsComeAfterBetweenHalfAndAllOfTheTransactions() {
        TestServer server = withSnapshot(new SnapshotPolicy(100, 0, 3, 0));
        TestClient client = server.connect();
        int first = untilSnapshot(server, client);
        assertThat(first).isBetween(48, 100);
        assertThat(server.otherOps).containsExactly(new StorageOp.Roll());
        assertThat(begun(server)).isEqualTo(server.lastAppended());
        drain(server);
        for (int i = 0; i < 300; i++) {
            client.set("/", "not before the last one is published");
        }
        assertThat(server.otherOps).hasSize(1);
        server.step(s -> s.snapshotDone(begun(server), true));
        client.set("/", "now");
        assertThat(server.otherOps).hasSize(2);
    }

    @Test
    void snapshotsComeByBytesOfLogToo() {
        TestServer server = withSnapshot(new SnapshotPolicy(0, 10_000, 3, 0));
        TestClient client = server.connect();
        int entryBytes = 58;
        assertThat(untilSnapshot(server, client) * entryBytes).isBetween(5_000 - entryBytes, 10_000 + entryBytes);
    }

    @Test
    void aSmallTreeGetsASnapshotAfterTheSmallestCostOfLog() {
        TestServer server = withSnapshot(new SnapshotPolicy(0, 0, 3, 0, 110_000));
        assertThat(untilSnapshot(server, server.connect())).isBetween(48, 102);
    }

    @Test
    void aTreeWithManyZnodesWaitsForALongerLog() {
        assertThat(untilSnapshotOfTree(2_000, 0)).isBetween(450, 1_000);
    }

    @Test
    void aTreeWithMuchDataWaitsForALongerLog() {
        assertThat(untilSnapshotOfTree(10, 100_000)).isBetween(450, 1_000);
    }

    private static int untilSnapshotOfTree(int znodes, int dataBytes) {
        DataTree tree = new DataTree();
        for (int i = 0; i < znodes; i++) {
            CreateTxn create = new CreateTxn("/n" + i, new byte[dataBytes], Acl.OPEN, false, i + 1);
            tree.apply(new TxnHeader(0, 0, 0, 0, TxnType.CREATE), create, TreeListener.NONE);
        }
        TestServer server = new TestServer(
                TestServer.config().withSnapshots(new SnapshotPolicy(0, 0, 3, 0, 110_000)),
                new RecoveredState(tree, 0, 0, 0, 0, 0, 0, 0, ZxidRanges.startingAt(0), EnsembleRecord.NONE));
        return untilSnapshot(server, server.connect());
    }

    @Test
    void writesGoOnWhileASnapshotRunsAndItShowsTheStateOfItsBeginning() {
        TestServer server = withSnapshot(new SnapshotPolicy(50, 0, 3, 0));
        TestClient client = server.connect();
        for (int i = 0; server.otherOps.isEmpty(); i++) {
            client.create("/n" + i);
        }
        long digest = server.log.get(server.log.size() - 1).digest().treeDigest();
        client.set("/n0", "changed");
        client.delete("/n1");
        drain(server);
        assertThat(server.snapshotOps).endsWith(new StorageOp.SnapshotCommit(digest));
    }

    @Test
    void theNextSnapshotComesSoonAfterAFailedOne() {
        TestServer server = withSnapshot(new SnapshotPolicy(50, 0, 3, 0));
        TestClient client = server.connect(1_000_000);
        untilSnapshot(server, client);
        drain(server);
        server.step(s -> s.snapshotDone(begun(server), false));
        assertThat(server.server.view().serverStats().counters().get(Counter.SNAPSHOTS))
                .isZero();
        server.run(9_000);
        drain(server);
        assertThat(server.snapshotOps).hasSize(2);
        server.run(2_000);
        drain(server);
        assertThat(server.snapshotOps).hasSize(4);
    }

    /** While the disk is busy, the snapshot makes no progress, but it must keep a copy of every znode that changes. */
    @Test
    void aMultiThatChangesMoreThanTheServerCanKeepEndsTheSnapshotAndNotTheServer() {
        TestServer server = new TestServer(
                TestServer.config()
                        .withSnapshots(new SnapshotPolicy(70_000, 0, 3, 0))
                        .withLimits(ServerLimits.of(
                                MemoryBudget.of(1L << 30).with(Share.SNAPSHOTS, 2_000_000), 16 << 20, 1_000)),
                new RecoveredState(new DataTree(), 0, 0, 0, 0, 0, 0, 0, ZxidRanges.startingAt(0), EnsembleRecord.NONE));
        TestClient client = server.connect(1_000_000);
        int count = ServerLimits.DEFAULTS.multiOpsMax();
        client.ok(multi(count, i -> new Create.Request("/n" + i, new byte[100], Acl.OPEN, 0)));
        server.step(Server::takeSnapshot);
        server.persistUpTo(server.lastAppended());
        long cancelled = begun(server);
        client.ok(multi(count, i -> new SetData.Request("/n" + i, new byte[1], -1)));
        server.server.verify();
        drain(server);
        assertThat(server.snapshotOps)
                .containsExactly(new StorageOp.SnapshotBegin(cancelled), new StorageOp.SnapshotAbort());

        server.step(s -> s.snapshotDone(cancelled, false));
        server.run(11_000);
        drain(server);
        assertThat(begun(server)).isEqualTo(server.lastAppended());
        assertThat(server.snapshotOps).hasSize(4).last().isInstanceOf(StorageOp.SnapshotCommit.class);
    }

    /** The syncs of the log wait for whatever the disk is writing. */
    @Test
    void aLargeSnapshotReachesTheDiskInSmallParts() {
        TestServer server = withRunningSnapshotOf20Megabytes();
        while (server.slice()) {
            assertThat(server.unsyncedSnapshotBytes).isLessThan(3 << 20);
        }
        assertThat(server.snapshotOps).last().isInstanceOf(StorageOp.SnapshotCommit.class);
    }

    /** At the speed of a slow disk, the snapshot would be cancelled again and again. */
    @Test
    void aSnapshotDoesNotWaitForTheDiskWhileClientsChangeMuchOfTheTree() {
        TestServer server = withRunningSnapshotOf20Megabytes();
        server.connect().ok(multi(150, i -> new SetData.Request("/n" + i, new byte[1], -1)));
        for (int i = 0; i < 5; i++) {
            server.slice();
        }
        assertThat(server.unsyncedSnapshotBytes).isGreaterThan(8 << 20);
    }

    private static TestServer withRunningSnapshotOf20Megabytes() {
        TestServer server = new TestServer(
                TestServer.config()
                        .withLimits(ServerLimits.of(
                                MemoryBudget.of(1L << 30).with(Share.SNAPSHOTS, 16_000_000), 1 << 20, 1_000)),
                new RecoveredState(new DataTree(), 0, 0, 0, 0, 0, 0, 0, ZxidRanges.startingAt(0), EnsembleRecord.NONE));
        TestClient client = server.connect();
        for (int i = 0; i < 200; i++) {
            client.ok(new Create.Request("/n" + i, new byte[100_000], Acl.OPEN, 0));
        }
        server.step(Server::takeSnapshot);
        return server;
    }

    private static Multi.Request multi(int count, IntFunction<OpRequest> operation) {
        return new Multi.Request(IntStream.range(0, count).mapToObj(operation).toList());
    }

    @Test
    void anOperatorsRequestSurvivesTheReplacementOfTheTree() {
        TestServer server = new TestServer();
        drain(server);
        server.step(Server::takeSnapshot);
        long restored = 1_000;
        server.step(s -> s.restore(restored));
        server.step(s -> s.snapshotDone(0, true));
        server.run(120_000);
        assertThat(server.events.startingWith("noLeader")).isEmpty();
        server.step(s -> s.treeRebuilt(server.tokenOf(restored), treeAt(restored)));
        server.step(s -> s.persisted(server.tokenOf(restored)));
        assertThat(begun(server)).isEqualTo(restored);
    }

    private static DataTree treeAt(long zxid) {
        DataTree tree = new DataTree();
        TxnHeader header = new TxnHeader(0, 0, zxid, 0, TxnType.DELETE);
        tree.apply(header, new DeleteTxn("/none"), TreeListener.NONE);
        return tree;
    }

    @Test
    void purgesComeAtTheStartAndAtTheirInterval() {
        TestServer server = withSnapshot(new SnapshotPolicy(0, 0, 5, 3_600_000));
        server.step(Server::deadline);
        assertThat(server.otherOps).containsExactly(new StorageOp.Purge(5));
        server.run(3_599_000);
        assertThat(server.otherOps).hasSize(1);
        server.run(3_601_000);
        assertThat(server.otherOps).hasSize(3);
    }

    private static TestServer withSnapshot(SnapshotPolicy policy) {
        return new TestServer(
                TestServer.config().withSnapshots(policy),
                new RecoveredState(new DataTree(), 0, 0, 0, 0, 0, 0, 0, ZxidRanges.startingAt(0), EnsembleRecord.NONE));
    }

    private static int untilSnapshot(TestServer server, TestClient client) {
        int count = 0;
        while (server.otherOps.isEmpty()) {
            client.set("/", "x");
            count++;
        }
        return count;
    }

    /** Returns the zxid of the newest snapshot. */
    private static long begun(TestServer server) {
        return server.snapshotOps.stream()
                .filter(op -> op.kind() == StorageOp.Kind.SNAPSHOT_BEGIN)
                .mapToLong(op -> ((StorageOp.SnapshotBegin) op).zxid())
                .reduce(-1, (older, newer) -> newer);
    }

    private static void drain(TestServer server) {
        while (server.slice()) {
            assertThat(server.halt).isNull();
        }
    }
}
