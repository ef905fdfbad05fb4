package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.server.statemachine.MemoryBudget.Share;
import dev.baton.server.stats.Counter;
import dev.baton.server.txn.TxnEntry;
import dev.baton.server.txn.TxnType;
import dev.baton.wire.op.CreateContainer;
import dev.baton.wire.op.CreateTtl;
import dev.baton.wire.op.Delete;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.Ping;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReaperTest {
    private TestServer server = new TestServer(TestServer.config().withReaper(new ReaperPolicy(60_000, 600, 0)));
    private TestClient client = server.connect(40_000);

    @Test
    void aContainerGoesAfterItsLastChild() {
        container("/c");
        client.create("/c/k");
        run(130_000);
        assertThat(exists("/c")).isTrue();
        client.delete("/c/k");
        run(61_000);
        assertThat(exists("/c")).isFalse();
        TxnEntry last = server.log.get(server.log.size() - 1);
        assertThat(last.header().type()).isEqualTo(TxnType.DELETE_CONTAINER);
        assertThat(last.header().clientId()).isZero();
        assertThat(last.header().cxid()).isZero();
    }

    @Test
    void aContainerThatNeverHadAChildStaysUnlessAskedOtherwise() {
        container("/c");
        run(300_000);
        assertThat(exists("/c")).isTrue();
        TestServer eager = new TestServer(TestServer.config().withReaper(new ReaperPolicy(1_000, 600, 10_000)));
        TestClient user = eager.connect(40_000);
        user.ok(new CreateContainer.Request("/c", null, Acl.OPEN, 4));
        eager.run(9_000);
        assertThat(user.call(new Exists.Request("/c", false)).error()).isEqualTo(ErrorCode.OK);
        eager.run(3_000);
        assertThat(user.errorOf(new Exists.Request("/c", false))).isEqualTo(ErrorCode.NO_NODE);
    }

    @Test
    void aTtlNodeGoesWhenItIsChildlessAndUnchangedForItsTime() {
        client.ok(new CreateTtl.Request("/t", null, Acl.OPEN, 5, 100_000));
        client.ok(new CreateTtl.Request("/parent", null, Acl.OPEN, 5, 1_000));
        client.create("/parent/k");
        run(90_000);
        client.set("/t", "touched");
        run(90_000);
        assertThat(exists("/t")).isTrue();
        run(60_000);
        assertThat(exists("/t")).isFalse();
        assertThat(exists("/parent")).isTrue();
    }

    @Test
    void aClockThatJumpsForwardDoesNotEndTtlNodes() {
        long hourMillis = 3_600_000;
        client.ok(new CreateTtl.Request("/t", null, Acl.OPEN, 5, hourMillis));
        server.wallMillis += 5 * hourMillis;
        run(hourMillis / 2);
        assertThat(exists("/t")).isTrue();
        client.set("/t", "renewed");

        // The reaper's clock catches up gradually after the wall clock jumps forward, which takes four times the length
        // of the jump.
        run(20 * hourMillis);
        assertThat(exists("/t")).isFalse();
        client.ok(new CreateTtl.Request("/later", null, Acl.OPEN, 5, hourMillis));
        run(hourMillis + 60_000);
        assertThat(exists("/later")).isFalse();
    }

    @Test
    void aChildInFlightSavesItsParent() {
        container("/c");
        client.create("/c/k");
        client.delete("/c/k");
        server.autoPersist = false;
        client.send(TestClient.createRequest("/c/late", 0));
        long last = server.lastAppended();
        server.advanceMillis(61_000);
        server.step(Server::deadline);
        server.log.stream()
                .filter(entry -> entry.zxid() > last)
                .forEach(entry -> assertThat(entry.header().type()).isEqualTo(TxnType.CLOSE_SESSION));
        server.persist();
        assertThat(server.halt).isNull();
    }

    @Test
    void theRateIsBounded() {
        for (int i = 0; i < 50; i++) {
            container("/c" + i);
            client.create("/c" + i + "/k");
            client.delete("/c" + i + "/k");
        }
        long start = server.nowNanos;
        long before = server.lastAppended();
        while (server.lastAppended() < before + 50) {
            run(100);
            assertThat(server.nowNanos - start).isLessThan(120_000 * TestServer.MILLI);
            long inRate =
                    1 + Math.max(0, server.nowNanos - start - 60_000 * TestServer.MILLI) / (100 * TestServer.MILLI);
            assertThat(server.lastAppended() - before).isLessThanOrEqualTo(inRate + 1);
        }
        assertThat(server.server.view().serverStats().counters().get(Counter.REAPED_ZNODES))
                .isEqualTo(50);
    }

    /**
     * The reaper must not skip a scan while it is still deleting the last znodes of the previous one, or it would be
     * idle for every other interval.
     */
    @Test
    void manyGoAtTheConfiguredRate() {
        int count = 1_500;
        for (int i = 0; i < count; i++) {
            container("/c" + i);
            client.create("/c" + i + "/k");
            client.delete("/c" + i + "/k");
        }
        run(60_000);
        long before = server.server.view().serverStats().counters().get(Counter.REAPED_ZNODES);
        // Run the server's timer slightly later than each batch of deletions is due, as happens on a real server.
        for (long millis = 0; millis < 120_000; millis += 70) {
            server.advanceMillis(70);
            server.step(Server::deadline);
            if (millis % 7_000 == 0) {
                client.call(new Ping.Request());
            }
        }
        assertThat(server.server.view().serverStats().counters().get(Counter.REAPED_ZNODES) - before)
                .as("600 a minute for two minutes")
                .isBetween(1_190L, 1_210L);
        run(30_000);
        assertThat(server.server.view().serverStats().counters().get(Counter.REAPED_ZNODES))
                .isEqualTo(count);
    }

    @Test
    void itCanBeTurnedOff() {
        TestServer off = new TestServer(TestServer.config().withReaper(new ReaperPolicy(0, 600, 1)));
        off.step(Server::deadline);
        assertThat(off.server.nextDeadlineNanos()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void withoutALimitThousandsGoEachSecondInSmallSteps() {
        restartWith(ReaperPolicy.DEFAULTS);
        emptyContainers(10_000);
        run(59_999);

        for (int millis = 0; millis < 1_000; millis++) {
            long before = reaped();
            server.advanceMillis(1);
            server.step(Server::deadline);
            assertThat(reaped() - before).isLessThanOrEqualTo(Reaper.STEP_ZNODES_MAX);
        }

        assertThat(reaped()).isEqualTo(10_000);
        assertThat(server.events.startingWith("reaped")).as("log lines").hasSize(1);
    }

    @Test
    void aSlowDiskLeavesTheClientsHalfOfTheProposals() {
        restartWith(ReaperPolicy.DEFAULTS);
        emptyContainers(5_000);
        run(59_999);
        server.autoPersist = false;
        server.run(30_000);
        assertThat(reaped()).isEqualTo(ServerLimits.DEFAULTS.proposalCountMax() / 2);

        long before = server.lastAppended();
        client.send(TestClient.createRequest("/other", 0));
        assertThat(server.lastAppended()).isEqualTo(before + 1);

        server.autoPersist = true;
        server.persist();
        run(1_000);
        assertThat(reaped()).isEqualTo(5_000);
    }

    @Test
    void nestedContainersGoInOnePassUpToAParentThatIsInUse() {
        restartWith(ReaperPolicy.DEFAULTS);
        container("/used");
        client.create("/used/other");
        String path = "/used";
        for (int level = 0; level < 300; level++) {
            path += "/c";
            container(path);
        }
        client.delete(client.create(path + "/k"));

        run(61_000);

        assertThat(exists("/used/c")).isFalse();
        assertThat(exists("/used/other")).isTrue();
    }

    @Test
    void aClockThatJumpsForwardDoesNotEndTheTtlParentOfAContainer() {
        client.ok(new CreateTtl.Request("/t", null, Acl.OPEN, 5, 3_600_000));
        container("/t/c");
        client.delete(client.create("/t/c/k"));
        server.wallMillis += 5 * 3_600_000;

        run(61_000);

        assertThat(exists("/t/c")).isFalse();
        assertThat(exists("/t")).isTrue();
    }

    @Test
    void aPassEndsSoThatABusyLockKeepsItsContainerUntilTheNextOne() {
        restartWith(ReaperPolicy.DEFAULTS);
        emptyContainers(10);
        run(61_000);
        container("/lock");
        client.delete(client.create("/lock/k"));

        run(50_000);

        assertThat(exists("/lock")).isTrue();
    }

    @Test
    void dueZnodesAreFoundBehindManyThatAreNot() {
        restartWith(new ReaperPolicy(60_000, ReaperPolicy.DEFAULTS.perMinuteMax(), 10_000));
        List<OpRequest> ops = new ArrayList<>();
        for (int i = 0; i < 5_000; i++) {
            ops.add(new CreateTtl.Request("/parent" + i, null, Acl.OPEN, 5, 1));
            ops.add(TestClient.createRequest("/parent" + i + "/k", 0));
            ops.add(new CreateTtl.Request("/ttl" + i, null, Acl.OPEN, 5, 2));
            ops.add(new CreateContainer.Request("/unused" + i, null, Acl.OPEN, 4));
        }
        client.ok(new Multi.Request(ops));

        run(62_000);

        assertThat(reaped()).isEqualTo(10_000);
    }

    @Test
    void aShortIntervalDoesNotRaiseTheRate() {
        restartWith(new ReaperPolicy(100, 60, 0));
        emptyContainers(20);
        run(10_000);
        assertThat(reaped()).isEqualTo(10);
    }

    @Test
    void aBacklogOfContainersDoesNotKeepTtlNodesAlive() {
        emptyContainers(5_000);
        client.ok(new CreateTtl.Request("/t", null, Acl.OPEN, 5, 1_000));

        run(62_000);

        assertThat(exists("/t")).isFalse();
    }

    @Test
    void expiredZnodesDoNotFillTheTreeBetweenTwoIntervals() {
        ServerLimits limits = ServerLimits.DEFAULTS;
        server = new TestServer(
                TestServer.config().withLimits(limits.withMemory(limits.memory().with(Share.TREE, 10 << 20))));
        client = server.connect(40_000);

        for (int i = 0; i < 500; i++) {
            client.ok(new CreateTtl.Request("/t" + i, new byte[60_000], Acl.OPEN, 5, 1_000));
            server.run(100);
        }
    }

    @Test
    void aLongIntervalAlsoDelaysAnEarlyPass() {
        restartWith(new ReaperPolicy(3_600_000, 0, 0));
        for (int i = 0; i < 10; i++) {
            client.ok(new CreateTtl.Request("/t" + i, new byte[500_000], Acl.OPEN, 5, 1));
        }

        run(59_000);
        assertThat(reaped()).isZero();
        run(2_000);
        assertThat(reaped()).isEqualTo(10);
    }

    @Test
    void znodesOfOneMultiWithTheSameNameAllGo() {
        List<OpRequest> ops = new ArrayList<>();
        for (String parent : List.of("/a", "/b", "/a/a", "/b/a")) {
            ops.add(TestClient.createRequest(parent, 0));
            ops.add(new CreateTtl.Request(parent + "/t", null, Acl.OPEN, 5, 1));
        }
        client.ok(new Multi.Request(ops));

        run(61_000);

        assertThat(reaped()).isEqualTo(4);
    }

    @Test
    void clientsCannotOutrunTheReaper() {
        restartWith(new ReaperPolicy(100, 0, 0));

        createTtlNodesForASecond(60_000);

        assertThat(server.server.committedTree().nodeCount()).isLessThan(15_000);
    }

    @Test
    void busyClientsDoNotRaiseAConfiguredRate() {
        restartWith(new ReaperPolicy(100, 6_000, 0));

        createTtlNodesForASecond(20_000);

        assertThat(reaped()).isBetween(90L, 100L);
    }

    private void createTtlNodesForASecond(int count) {
        for (int millis = 0; millis < 1_000; millis += 5) {
            List<OpRequest> ops = new ArrayList<>();
            for (int i = 0; i < count / 200; i++) {
                ops.add(new CreateTtl.Request("/t" + millis + "-" + i, null, Acl.OPEN, 5, 1));
            }
            client.ok(new Multi.Request(ops));
            server.run(5);
        }
    }

    private void restartWith(ReaperPolicy policy) {
        server = new TestServer(TestServer.config().withReaper(policy));
        client = server.connect(40_000);
    }

    private void emptyContainers(int count) {
        List<OpRequest> ops = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ops.add(new CreateContainer.Request("/c" + i, null, Acl.OPEN, 4));
            ops.add(TestClient.createRequest("/c" + i + "/k", 0));
            ops.add(new Delete.Request("/c" + i + "/k", -1));
        }
        client.ok(new Multi.Request(ops));
    }

    private long reaped() {
        return server.server.view().serverStats().counters().get(Counter.REAPED_ZNODES);
    }

    /** Advances the time and keeps the session alive. */
    private void run(long millis) {
        for (long left = millis; left > 0; left -= 10_000) {
            server.run(Math.min(left, 10_000));
            client.call(new Ping.Request());
        }
    }

    private void container(String path) {
        client.ok(new CreateContainer.Request(path, null, Acl.OPEN, 4));
    }

    private boolean exists(String path) {
        return client.call(new Exists.Request(path, false)).error() == ErrorCode.OK;
    }
}
