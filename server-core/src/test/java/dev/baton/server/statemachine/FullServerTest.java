package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.server.health.Limit;
import dev.baton.server.health.Verdict;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.stats.LimitUsage;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.tree.DataTree;
import dev.baton.server.tree.TreeListener;
import dev.baton.server.txn.CreateTxn;
import dev.baton.server.txn.TxnHeader;
import dev.baton.server.txn.TxnType;
import dev.baton.server.zab.identity.EnsembleRecord;
import dev.baton.server.zab.log.Zxid;
import dev.baton.server.zab.log.ZxidRanges;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a server rejects requests for more znodes or sessions before its heap runs out, and that clients can
 * still work and clean up.
 */
class FullServerTest {
    private static final int TREE_BYTES_MAX = 100_000;
    private static final int SESSIONS_MAX = 5;
    private static final int ATTEMPTS = 1_000;

    private static final int RESERVE_BYTES = 24_000;
    private static final ServerConfig CONFIG = TestServer.config()
            .withLimits(ServerLimits.DEFAULTS.withMemory(MemoryBudget.of(1L << 30)
                    .with(Share.TREE, TREE_BYTES_MAX)
                    .with(Share.RESERVE, RESERVE_BYTES)
                    .with(Share.SESSIONS, SESSIONS_MAX * 384)));

    private DataTree tree = new DataTree();
    private TestServer server;
    private TestClient client;

    FullServerTest() {
        restart();
    }

    private void restart() {
        tree.closeAllSessions(tree.lastZxid());
        server = new TestServer(
                CONFIG,
                new RecoveredState(
                        tree,
                        tree.lastZxid(),
                        0,
                        0,
                        0,
                        0,
                        Zxid.epoch(tree.lastZxid()),
                        Zxid.epoch(tree.lastZxid()),
                        ZxidRanges.startingAt(tree.lastZxid()),
                        EnsembleRecord.NONE));
        client = server.connect(40_000);
    }

    /** Restarts the server with znodes of 5,000 bytes that were created without a limit, as by Apache ZooKeeper. */
    private void migrate(int percentOfCeiling) {
        migrate(percentOfCeiling, 5_000);
    }

    private void migrate(int percentOfCeiling, int dataBytes) {
        tree = new DataTree();
        for (int i = 0; tree.heapBytes() < TREE_BYTES_MAX / 100 * percentOfCeiling; i++) {
            CreateTxn create = new CreateTxn("/old" + i, new byte[dataBytes], Acl.OPEN, false, i + 1);
            tree.apply(new TxnHeader(0, 0, i + 1, 0, TxnType.CREATE), create, TreeListener.NONE);
        }
        restart();
    }

    /** Sends requests until one is refused, and returns the number of accepted ones. */
    private int fill(IntFunction<OpRequest> request) {
        for (int i = 0; i < ATTEMPTS; i++) {
            ErrorCode code = client.errorOf(request.apply(i));
            if (code != ErrorCode.OK) {
                assertThat(code).isEqualTo(ErrorCode.SYSTEM_ERROR);
                return i;
            }
        }
        throw new AssertionError("the server has accepted all " + ATTEMPTS + " writes");
    }

    private static OpRequest create(int number, int bytes, CreateMode mode) {
        return new Create.Request("/n" + number, new byte[bytes], Acl.OPEN, mode.flag());
    }

    private static List<Acl> distinctAcl(int number) {
        return List.of(Acl.OPEN.get(0), new Acl(Perms.READ, new AclId("digest", number + "u".repeat(1_000) + ":x")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty znodes", "data", "names", "ephemerals", "setData", "setAcl"})
    void everyWayToGrowTheTreeIsLimited(String way) {
        IntStream.range(0, 200).forEach(i -> client.create("/old" + i));

        fill(i -> switch (way) {
            case "empty znodes" -> create(i, 0, CreateMode.PERSISTENT);
            case "data" -> create(i, 1_000, CreateMode.PERSISTENT);
            case "names" -> TestClient.createRequest("/" + i + "n".repeat(1_000), 0);
            case "ephemerals" -> create(i, 1_000, CreateMode.EPHEMERAL);
            case "setData" -> new SetData.Request("/old" + i, new byte[1_000], -1);
            default -> new SetAcl.Request("/old" + i, distinctAcl(i), -1);
        });

        assertThat(server.events.startingWith("limitReached")).hasSize(1);
    }

    @Test
    void aFullServerStillServesLocksAndAcceptsTheCleanup() {
        int accepted = fill(i -> create(i, 1_000, CreateMode.PERSISTENT));

        TestClient other = server.connect();
        other.create("/lock", CreateMode.EPHEMERAL.flag());
        assertThat(List.of(
                        new GetData.Request("/n0", false),
                        new Sync.Request("/"),
                        new SetData.Request("/n0", new byte[1_000], -1),
                        new SetAcl.Request("/n0", distinctAcl(0), -1)))
                .allSatisfy(request -> assertThat(other.errorOf(request)).isEqualTo(ErrorCode.OK));
        other.closeSession();
        IntStream.range(0, accepted).forEach(i -> client.delete("/n" + i));

        assertThat(fill(i -> create(i, 1_000, CreateMode.PERSISTENT))).isEqualTo(accepted);
    }

    @ParameterizedTest
    @ValueSource(ints = {80, 100, 150})
    void aMigratedTreeCausesAWarningAndStillServesRecipes(int percentOfCeiling) {
        migrate(percentOfCeiling);
        assertThat(server.events.startingWith("heapTooSmall")).hasSize(1);

        client.ok(new CreateContainer.Request("/locks", null, Acl.OPEN, CreateMode.CONTAINER.flag()));
        client.create("/locks/lock-", CreateMode.EPHEMERAL_SEQUENTIAL.flag());
        client.create("/queue");
        client.ok(new Create.Request("/queue/item", new byte[200], Acl.OPEN, 0));
        client.set("/queue", "9");
        client.ok(new Multi.Request(List.of(
                new Delete.Request("/queue/item", -1),
                new SetData.Request("/queue", new byte[2], -1),
                new SetData.Request("/old0", new byte[5_100], -1))));
        assertThat(server.events.startingWith("heapTooSmall")).hasSize(1);
    }

    /** The items have the same kind of znode as the data, or as the state that a consumer needs. */
    @ParameterizedTest
    @CsvSource({"0, 0, 0", "0, 0, 1000", "150, 1000, 0", "150, 5000, 0", "150, 5000, 1000"})
    void aRunawayQueueLeavesRoomToDrainIt(int percentOfCeiling, int dataBytes, int itemBytes) {
        migrate(percentOfCeiling, dataBytes);
        client.create("/q");
        client.create("/state");
        fill(i -> new Create.Request("/q/item" + i, new byte[itemBytes], Acl.OPEN, 0));
        fill(i -> new Create.Request("/q/empty" + i, new byte[0], Acl.OPEN, 0));

        client.create("/state/0");
        client.ok(new Create.Request("/state/0/attempts", new byte[200], Acl.OPEN, 0));
        client.create("/state/0/claim", CreateMode.EPHEMERAL.flag());
    }

    @Test
    void shorteningSmallZnodesDoesNotRenewTheirRoom() {
        migrate(150);

        fill(i -> {
            if (i > 0) {
                client.set("/n" + (i - 1), "");
            }
            return create(i, 400, CreateMode.PERSISTENT);
        });
    }

    @Test
    void theVerdictFollowsTheTreeToItsLimitAndBack() {
        ServerView view = server.server.view();
        assertThat(view.verdict().level()).isEqualTo(Verdict.Level.GOOD);

        IntStream.range(0, 15).forEach(i -> client.ok(create(-1 - i, 5_000, CreateMode.PERSISTENT)));
        assertThat(view.verdict().level()).isEqualTo(Verdict.Level.WARNING);
        assertThat(view.verdict().sentence()).contains("memory for znodes is nearly reached");

        fill(i -> create(i, 5_000, CreateMode.PERSISTENT));
        assertThat(view.verdict().level()).isEqualTo(Verdict.Level.ERROR);
        assertThat(view.limits())
                .filteredOn(usage -> usage.refusalCount() > 0)
                .extracting(LimitUsage::limit)
                .containsExactly(Limit.ZNODE_MEMORY);

        IntStream.range(0, 15).forEach(i -> client.delete("/n" + (-1 - i)));
        assertThat(view.verdict().level()).isEqualTo(Verdict.Level.GOOD);
    }

    @Test
    void theVerdictNamesTheSessionLimitBeforeAClientIsRefused() {
        IntStream.range(1, SESSIONS_MAX).forEach(i -> server.connect());

        assertThat(server.server.view().verdict().sentence()).endsWith("new sessions are refused.");
    }

    @Test
    void aGrowingTreeCausesOneWarningBeforeItIsFull() {
        migrate(60);
        assertThat(server.events.startingWith("heapTooSmall")).isEmpty();

        IntStream.range(0, 6).forEach(i -> client.ok(create(i, 5_000, CreateMode.PERSISTENT)));

        assertThat(server.events.startingWith("heapTooSmall")).hasSize(1);
    }

    @Test
    void aBurstOfCreatesLeavesTheReserveForLocksAndUpdates() {
        server.autoPersist = false;
        IntStream.range(0, 100).forEach(i -> client.send(create(i, 3_000, CreateMode.PERSISTENT)));
        server.autoPersist = true;
        server.persist();

        TestClient other = server.connect();
        other.ok(new SetData.Request("/n0", new byte[3_100], -1));
        other.create("/lock", CreateMode.EPHEMERAL.flag());
    }

    /** Takes every kind of write to its limit, in the order that uses most of the reserve. */
    private void fillWithEverything() {
        String prefix = "/" + tree.lastZxid() + "-";
        fill(i -> new Create.Request(prefix + "large" + i, new byte[3_000], Acl.OPEN, 0));
        fill(i -> new SetData.Request("/old0", new byte[tree.find("/old0").dataLength() + 100], -1));
        fill(i -> new CreateContainer.Request(prefix + "acl" + i, null, distinctAcl(i), CreateMode.CONTAINER.flag()));
        fill(i -> new CreateContainer.Request(prefix + "container" + i, null, Acl.OPEN, CreateMode.CONTAINER.flag()));
        fill(i -> TestClient.createRequest(prefix + "plain" + i, CreateMode.CONTAINER.flag()));
        fill(i -> TestClient.createRequest(prefix + "\u20ac".repeat(700) + i, 0));
        fill(i -> new Create.Request(prefix + "small" + i, new byte[1_000], Acl.OPEN, 0));
        fill(i -> TestClient.createRequest("/old" + i % 10 + prefix + i, 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {60, 150})
    void theReserveIsBoundedAndARestartDoesNotRenewIt(int percentOfCeiling) {
        migrate(percentOfCeiling);
        long start = Math.max(TREE_BYTES_MAX, tree.heapBytes());

        fillWithEverything();
        long full = tree.heapBytes();
        restart();
        fillWithEverything();

        // The last write that is accepted may cross the limit, and one with a new ACL takes 9,000 bytes.
        assertThat(full).isLessThan(start + RESERVE_BYTES + 9_000);
        assertThat(tree.heapBytes()).isEqualTo(full);
    }

    @Test
    void newSessionsAreRefusedAtTheLimitWhileOldOnesResume() {
        ConnectResponse resumable = server.open().connect(40_000);
        for (int open = 2; open < SESSIONS_MAX; open++) {
            server.connect(40_000).drop();
        }

        TestClient refused = server.open();
        server.step(machine -> machine.connect(
                refused.channel, new ConnectRequest(0, 0, 40_000, 0, new byte[ConnectResponse.PASSWORD_BYTES], false)));

        assertThat(refused.closeReason()).isEqualTo(CloseReason.TOO_MANY_SESSIONS);
        assertThat(server.events.startingWith("limitReached")).hasSize(1);
        assertThat(server.open().resume(resumable, 40_000).sessionId()).isEqualTo(resumable.sessionId());
        client.closeSession();
        server.connect().create("/accepted");
    }
}
