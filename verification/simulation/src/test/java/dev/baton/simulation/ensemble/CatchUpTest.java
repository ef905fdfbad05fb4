package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.statemachine.Server;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.SetData;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks that a member catches up, however much it has missed and however slow its link is. */
class CatchUpTest {
    /** Treats a DIFF of up to 1 KB as small, and lets a learner buffer 8 KB. */
    private static final ZabConfig.WindowLimits SMALL_WINDOW =
            new ZabConfig.WindowLimits(1_000, 64_000, 64_000, 10_000);

    private static final long INIT_LIMIT = 10 * Ensemble.TICK;
    private static final long SYNC_LIMIT = 5 * Ensemble.TICK;

    /** A link that carries 1 KB per tick, or 10 KB within initLimit. */
    private static final Network.Bandwidth THIN = new Network.Bandwidth(250, Ensemble.TICK / 4);

    enum Learner {
        FOLLOWER,
        OBSERVER,
        OBSERVER_OF_FOLLOWER
    }

    private Ensemble ensemble;
    private SimServer learner;
    private ScriptedClient client;

    private void start(Learner kind) {
        int port = kind == Learner.OBSERVER_OF_FOLLOWER ? Network.OBSERVER_PORT : 0;
        start(3, kind == Learner.FOLLOWER ? 0 : 1, zab -> zab.withObserverMasterPort(port));
    }

    private void start(int voters, int observers, UnaryOperator<ZabConfig> change) {
        ensemble = Ensemble.started(
                5,
                voters,
                observers,
                config -> config.withEnsemble(change.apply(config.ensemble().withWindow(SMALL_WINDOW))));
        learner = observers == 0 ? ensemble.follower() : ensemble.member(voters + 1);
        client = ensemble.open(ensemble.leader());
        create("/written", 0);
    }

    private void create(String path, int bytes) {
        ensemble.ok(client, new Create.Request(path, new byte[bytes], Acl.OPEN, 0));
    }

    private void write(int count, int bytes) {
        for (int i = 0; i < count; i++) {
            ensemble.ok(client, new SetData.Request("/written", new byte[bytes], -1));
        }
    }

    private void stopLearner() {
        ensemble.awaitEqual();
        ensemble.run(Ensemble.TICK);
        learner.crash();
    }

    private void slowDownLinksTo(SimServer member) {
        ensemble.servers().forEach(from -> ensemble.network().limitBandwidth(from, member, THIN));
    }

    /** Starts the learner, waits until it is up to date, and returns whether it got a snapshot. */
    private boolean catchesUpBySnapshot() {
        long before = ensemble.covered(CoveragePoint.SYNC_SNAP);
        learner.start();
        ensemble.awaitEqual();
        return ensemble.covered(CoveragePoint.SYNC_SNAP) > before;
    }

    private List<String> abandonedTransfers(SimServer member) {
        return ensemble.events(member, "ensembleProblem[WARN, synchronization");
    }

    @ParameterizedTest
    @EnumSource
    void largeWritesFollowedBySmallOnesAreReplacedByASnapshot(Learner kind) {
        start(kind);
        create("/large", 10_000);
        stopLearner();
        write(10, 20_000);
        write(30, 1);

        assertThat(catchesUpBySnapshot()).isTrue();
    }

    /**
     * A transfer must speed up once the bandwidth limit is lifted. The snapshot would take 200 ticks at the limited
     * bandwidth.
     */
    @Test
    void aTransferSpeedsUpWhenTheLinkHeals() {
        start(Learner.FOLLOWER);
        stopLearner();
        create("/large", 200_000);
        slowDownLinksTo(learner);
        learner.start();
        ensemble.run(INIT_LIMIT);
        assertThat(learner.isServing()).isFalse();

        ensemble.network().healAll();
        ensemble.run(SYNC_LIMIT);

        assertThat(learner.isServing()).isTrue();
    }

    @Test
    void aLeaderKnowsTheSizeOfItsLogAfterARestart() {
        start(Learner.FOLLOWER);
        stopLearner();
        write(10, 20_000);
        write(1, 1);
        List<SimServer> others =
                ensemble.servers().stream().filter(SimServer::isUp).toList();
        others.forEach(SimServer::crash);
        others.forEach(SimServer::start);
        ensemble.awaitAllServing();

        assertThat(catchesUpBySnapshot()).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void aLongDiffThatIsSmallerThanTheTreeIsWrittenAsItArrives(Learner kind) {
        start(kind);
        create("/large", 300_000);
        stopLearner();
        write(50, 4_000);

        // The simulator fails as soon as a learner keeps reading although its buffer is full.
        assertThat(catchesUpBySnapshot()).isFalse();
        assertThat(ensemble.covered(CoveragePoint.SYNC_READING_PAUSED)).isPositive();
    }

    @Test
    void aLearnerBoundsItsMemoryUnderALeaderWithOnlyThePlainProtocol() {
        start(3, 0, zab -> zab.withPeerVersion(PeerVersion.APACHE));
        create("/large", 300_000);
        stopLearner();
        write(50, 4_000);
        learner.disk().slow(Ensemble.TICK / 4);
        for (int i = 0; i < 200; i++) {
            client.send(new SetData.Request("/written", new byte[100], -1));
        }

        assertThat(catchesUpBySnapshot()).isFalse();
        assertThat(ensemble.covered(CoveragePoint.SYNC_READING_PAUSED)).isPositive();
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource({
        "FOLLOWER, DIFF from memory, 100000, 30, 1000",
        "FOLLOWER, DIFF from the log, 100000, 80, 1000",
        "FOLLOWER, one large entry, 100000, 1, 30000",
        "FOLLOWER, snapshot, 0, 3, 30000",
        "OBSERVER, DIFF from memory, 100000, 30, 1000",
        "OBSERVER_OF_FOLLOWER, DIFF from memory, 100000, 30, 1000",
        "OBSERVER_OF_FOLLOWER, snapshot, 0, 3, 30000"
    })
    void aTransferThatMakesProgressOutlastsInitLimit(Learner kind, String by, int treeBytes, int count, int bytes) {
        start(kind);
        create("/large", treeBytes);
        stopLearner();
        write(count, bytes);
        slowDownLinksTo(learner);
        long begin = ensemble.now();

        assertThat(catchesUpBySnapshot()).isEqualTo(by.equals("snapshot"));
        assertThat(ensemble.now() - begin).isGreaterThan(2 * INIT_LIMIT);
        assertThat(abandonedTransfers(learner)).isEmpty();
    }

    /**
     * Keeps writing until the condition holds, at about two thirds of the rate that the bandwidth-limited link can
     * carry.
     */
    private void writeUntil(BooleanSupplier condition) {
        for (int ticks = 0; !condition.getAsBoolean(); ticks++) {
            assertThat(ticks).as("ticks of writes").isLessThan(300);
            write(1, 500);
            ensemble.run(Ensemble.TICK);
        }
    }

    /**
     * Returns once the learner has acknowledged a snapshot and a long backlog of transactions is still in flight to it.
     */
    private void beginBacklog(Learner kind) {
        start(kind);
        stopLearner();
        write(10, 3_000);
        create("/large", 30_000);
        slowDownLinksTo(learner);
        learner.start();
        long missed = ensemble.leader().view().digest().zxid();
        writeUntil(() -> learner.view().digest().zxid() >= missed);
        ensemble.run(Ensemble.TICK);
        assertThat(learner.isServing()).isFalse();
    }

    @ParameterizedTest
    @EnumSource
    void theWritesDuringATransferMayTakeLongerThanSyncLimit(Learner kind) {
        beginBacklog(kind);
        long begin = ensemble.now();

        writeUntil(learner::isServing);

        assertThat(ensemble.now() - begin).isGreaterThan(2 * SYNC_LIMIT);
        assertKeepsItsConnection();
    }

    private void assertKeepsItsConnection() {
        int timesServing = ensemble.events(learner, "serving").size();
        ensemble.awaitEqual();
        // The learner notices a closed connection only after it has received everything that was sent before.
        ensemble.run(SYNC_LIMIT);
        ensemble.awaitEqual();
        assertThat(ensemble.events(learner, "serving")).hasSize(timesServing);
    }

    @Test
    void progressOnABacklogDoesNotKeepALeaderInOffice() {
        beginBacklog(Learner.FOLLOWER);
        SimServer leader = ensemble.leader();
        ensemble.follower().crash();

        ensemble.run(SYNC_LIMIT);

        assertThat(abandonedTransfers(leader)).singleElement().asString().contains("not heard from a quorum");
        ensemble.awaitEqual();
    }

    @Test
    void theLeaderSaysWhyItAbandonsABacklog() {
        beginBacklog(Learner.FOLLOWER);
        ensemble.run(Ensemble.TICK);
        ensemble.isolate(learner);

        ensemble.run(2 * SYNC_LIMIT);

        assertThat(abandonedTransfers(ensemble.leader()))
                .singleElement()
                .asString()
                .contains("made no progress for");
    }

    @ParameterizedTest
    @EnumSource(names = {"OBSERVER", "OBSERVER_OF_FOLLOWER"})
    void anObserverKeepsItsConnectionWhileThePingsWaitBehindEntries(Learner kind) {
        start(kind);
        ensemble.awaitEqual();
        slowDownLinksTo(learner);

        write(20, 1_000);

        assertKeepsItsConnection();
    }

    @Test
    void aNewLeaderAndItsOtherFollowerWaitForASlowMemberThatTheQuorumNeeds() {
        start(5, 0, zab -> zab);
        stopLearner();
        create("/large", 30_000);
        ensemble.awaitEqual();
        ensemble.run(Ensemble.TICK);
        List<SimServer> others =
                ensemble.servers().stream().filter(SimServer::isUp).toList();
        others.forEach(SimServer::crash);
        slowDownLinksTo(learner);
        others.subList(0, 2).forEach(SimServer::start);

        catchesUpBySnapshot();

        assertThat(abandonedTransfers(learner)).isEmpty();
    }

    @Test
    void bothSidesSayWhyTheyAbandonATransfer() {
        start(Learner.FOLLOWER);
        SimServer leader = ensemble.leader();
        stopLearner();
        create("/large", 30_000);
        slowDownLinksTo(learner);
        learner.start();
        ensemble.run(INIT_LIMIT);
        ensemble.isolate(learner);
        ensemble.run(3 * INIT_LIMIT);

        assertThat(abandonedTransfers(learner)).singleElement().asString().contains("nothing was received for");
        assertThat(abandonedTransfers(leader)).singleElement().asString().contains("made no progress for");
    }

    @Test
    void aLeaderThatCannotReadItsOldLogSendsASnapshot() throws Exception {
        start(Learner.FOLLOWER);
        create("/large", 300_000);
        stopLearner();
        write(30, 4_000);
        SimServer leader = ensemble.leader();
        leader.step(Server::takeSnapshot);
        write(1, 1);
        ensemble.run(Ensemble.TICK);
        for (Map.Entry<Path, byte[]> file : leader.disk().contents().entrySet()) {
            if (file.getKey().getFileName().toString().startsWith("log.") && file.getValue().length > 4_000) {
                leader.disk().delete(file.getKey());
                leader.disk().sync(file.getKey().getParent());
            }
        }

        assertThat(catchesUpBySnapshot()).isTrue();
    }

    @Test
    void aLearnerDropsItsTreeForASnapshotAndRestoresItIfTheLeaderIsLost() {
        start(Learner.FOLLOWER);
        stopLearner();
        write(3, 3_000);
        slowDownLinksTo(learner);
        learner.start();
        long zxid = learner.view().digest().zxid();
        ensemble.await("an empty tree", () -> learner.view().digest().zxid() == 0);
        learner.disk().stallUntil(ensemble.now() + Ensemble.TICK);
        ensemble.network().resetBetween(learner, ensemble.leader());
        ensemble.run(Ensemble.TICK / 2);
        ensemble.isolate(learner);
        ensemble.run(3 * Ensemble.TICK);

        assertThat(learner.view().digest().zxid()).isEqualTo(zxid);
        ensemble.heal();
        ensemble.awaitEqual();
    }
}
