package dev.baton.simulation.ensemble;

import static dev.baton.simulation.ensemble.Ensemble.SECOND;
import static dev.baton.simulation.ensemble.Ensemble.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.stats.ZxidDigest;
import dev.baton.server.tree.DataTree;
import dev.baton.server.zab.Wait;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.ZabConfig.Reconfiguration;
import dev.baton.server.zab.ZabPhase;
import dev.baton.server.zab.log.Zxid;
import dev.baton.simulation.disk.ChainedLog;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Exists;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members that return with an empty disk or an old image, and what they tell the operator while they wait. */
class LostDisksTest {
    /** The time after which every member has stored how far the others' histories have advanced. */
    private static final long MARKS_STORED = 10 * SECOND;

    private static void create(Ensemble ensemble, String path) {
        ScriptedClient client = ensemble.open(ensemble.leader());
        ensemble.ok(client, ScriptedClient.create(path, 0));
        ensemble.call(client, new CloseSession.Request());
        ensemble.awaitEqual();
        ensemble.run(TICK);
    }

    private static void assertEveryMemberHas(Ensemble ensemble, String path) {
        ensemble.awaitEqual();
        for (SimServer server : ensemble.servers()) {
            ensemble.ok(ensemble.open(server), new Exists.Request(path, false));
        }
    }

    private static DiskCopy imageOf(SimServer server) {
        return server.stored().copy(server.disk());
    }

    private static void restartWith(SimServer server, DiskCopy disk) {
        server.crash();
        server.replaceDisk(disk);
        server.start();
    }

    private static List<String> warnings(Ensemble ensemble, SimServer server) {
        return ensemble.events(server, "ensembleProblem[WARN");
    }

    private static ServerConfig withLimits(ServerConfig config, int initLimit, int syncLimit) {
        ZabConfig zab = Objects.requireNonNull(config.ensemble());
        return config.withEnsemble(ZabConfig.of(zab.self(), zab.ensembleConfig(), TICK, initLimit, syncLimit)
                .withElection(zab.election()));
    }

    /**
     * Two members restored from old images must not outvote the running leader. The machines vanish without closing
     * their connections, and are back before the leader has noticed it.
     */
    @Test
    void twoOldImagesDoNotOutvoteTheRunningLeader() {
        Ensemble ensemble = Ensemble.started(1, 3, 0, config -> withLimits(config, 50, 50));
        create(ensemble, "/before");
        List<SimServer> followers = List.of(ensemble.follower(0), ensemble.follower(1));
        List<DiskCopy> images = followers.stream().map(LostDisksTest::imageOf).toList();
        create(ensemble, "/after");
        ensemble.run(MARKS_STORED);

        followers.forEach(SimServer::losePower);
        restartWith(followers.get(0), images.get(0));
        restartWith(followers.get(1), images.get(1));

        assertEveryMemberHas(ensemble, "/after");
    }

    @Test
    void forceMembersNoLongerAppliesOnceAMemberHasServed() {
        Reconfiguration forced = new Reconfiguration(null, Reconfiguration.Source.FILES_FORCED);
        Ensemble ensemble = Ensemble.started(
                2,
                3,
                0,
                config -> config.withEnsemble(
                        Objects.requireNonNull(config.ensemble()).withReconfiguration(forced)));
        SimServer leader = ensemble.leader();
        SimServer survivor = ensemble.follower(0);
        SimServer emptied = ensemble.follower(1);
        create(ensemble, "/kept");
        ensemble.run(MARKS_STORED);

        leader.crash();
        restartWith(emptied, DiskCopy.empty());
        ensemble.run(10 * SECOND);
        assertThat(survivor.isServing()).isFalse();

        leader.start();
        assertEveryMemberHas(ensemble, "/kept");
    }

    @Test
    void anOldImageIsNoticedAfterTheLastWriteOfAQuietEnsemble() {
        Ensemble ensemble = Ensemble.started(2, 3, 0);
        SimServer witness = ensemble.leader();
        SimServer complete = ensemble.follower(0);
        SimServer rolledBack = ensemble.follower(1);
        create(ensemble, "/first");
        DiskCopy image = imageOf(rolledBack);
        create(ensemble, "/seen");
        ensemble.run(MARKS_STORED);
        witness.crash();
        ensemble.awaitAllServing();
        create(ensemble, "/acknowledged");
        complete.crash();

        restartWith(rolledBack, image);
        witness.start();
        ensemble.run(5 * SECOND);
        assertThat(witness.isServing()).isFalse();

        complete.start();
        assertEveryMemberHas(ensemble, "/acknowledged");
    }

    /**
     * The data must survive a rolling update without persistent volumes. Each new member meets only the one that is
     * replaced next, so no leader is elected in between.
     */
    @ParameterizedTest
    @ValueSource(ints = {3, 5})
    void theDataSurvivesARollingUpdateWithoutVolumes(int members) {
        Ensemble ensemble = Ensemble.started(9, members, 0);
        create(ensemble, "/kept");
        ensemble.servers().subList(1, members).forEach(SimServer::crash);
        for (int next = 2; next <= members; next++) {
            restartWith(ensemble.member(next), DiskCopy.empty());
            ensemble.run(5 * SECOND);
            ensemble.member(next - 1).crash();
            ensemble.member(next - 1).replaceDisk(DiskCopy.empty());
        }

        ensemble.servers().subList(0, members - 1).forEach(SimServer::start);

        assertEveryMemberHas(ensemble, "/kept");
    }

    /**
     * A member that has copied another voter's data must still count as having lost data. The copy may reach the zxid
     * that the others have recorded for this member, and yet lack a write that the member acknowledged with its old
     * disk.
     */
    @Test
    void aMemberWithACopyStillCountsAsHavingLostData() {
        Ensemble ensemble = Ensemble.started(10, 3, 0);
        SimServer complete = ensemble.leader();
        SimServer stale = ensemble.follower(0);
        SimServer replaced = ensemble.follower(1);
        create(ensemble, "/seen");
        ensemble.run(MARKS_STORED);
        stale.crash();
        create(ensemble, "/acknowledged");
        complete.crash();

        restartWith(replaced, DiskCopy.empty());
        stale.start();
        ensemble.run(5 * SECOND);
        assertThat(replaced.stored().durableZxid()).isEqualTo(stale.stored().durableZxid());
        replaced.crash();
        replaced.start();
        ensemble.run(5 * SECOND);
        assertThat(ensemble.servers()).noneMatch(SimServer::isServing);

        complete.start();
        assertEveryMemberHas(ensemble, "/acknowledged");
    }

    /**
     * A member that has copied a corrupt tree must not confirm its digest. Otherwise it and its source would form a
     * quorum for the wrong data.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCopyOfDamagedDataDoesNotOutvoteTheCorrectMember(boolean restarted) {
        Ensemble ensemble = Ensemble.started(13, 3, 0);
        create(ensemble, "/kept");
        ZxidDigest correct = ensemble.leader().view().digest();
        ensemble.servers().forEach(SimServer::crash);
        ensemble.servers().forEach(server -> server.expectDivergence(true));
        ensemble.member(1).damageTreeAtNextStart();
        ensemble.member(1).start();
        restartWith(ensemble.member(2), DiskCopy.empty());
        ensemble.run(SECOND);
        assertThat(ensemble.member(2).stored().durableZxid()).isEqualTo(correct.zxid());
        if (restarted) {
            ensemble.member(2).crash();
            ensemble.member(2).start();
        }

        ensemble.member(3).start();

        // Member 1 is not always repaired. If member 2 loads its snapshot after the mismatch has been found, it counts
        // for neither side, and the operator has to decide.
        ensemble.run(10 * SECOND);
        assertThat(ensemble.member(2).view().digest()).isEqualTo(correct);
        assertThat(ensemble.member(3).view().digest()).isEqualTo(correct);
    }

    /**
     * Three members with empty disks must elect a leader and warn about the lost data. The last member with data loses
     * its disk after the first empty member has contacted it, but before that member has copied the data.
     */
    @Test
    void threeEmptyMembersElectALeaderAndWarn() {
        Ensemble ensemble = Ensemble.started(3, 3, 0);
        create(ensemble, "/old");
        ensemble.allowFork();
        ensemble.member(2).crash();
        restartWith(ensemble.member(3), DiskCopy.empty());
        ensemble.await(
                "the loss is noticed",
                () -> !warnings(ensemble, ensemble.member(3)).isEmpty());

        restartWith(ensemble.member(1), DiskCopy.empty());
        restartWith(ensemble.member(2), DiskCopy.empty());

        ensemble.awaitEqual();
        assertThat(ensemble.leader().stored().durableZxid()).isEqualTo(Zxid.NONE);
        assertThat(warnings(ensemble, ensemble.leader())).anyMatch(text -> text.contains("lack acknowledged"));
    }

    @Test
    void anEnsembleThatWasRestoredFromCopiesSurvivesTheLossOfItsLeader() {
        Ensemble ensemble = Ensemble.started(4, 3, 0);
        create(ensemble, "/a");
        List<DiskCopy> copies = List.of(imageOf(ensemble.member(1)), imageOf(ensemble.member(2)));
        for (int election = 0; election < 2; election++) {
            ensemble.servers().forEach(SimServer::crash);
            ensemble.servers().forEach(SimServer::start);
            ensemble.awaitAllServing();
            create(ensemble, "/later" + election);
        }
        ensemble.servers().forEach(SimServer::crash);
        ensemble.allowFork();
        restartWith(ensemble.member(1), copies.get(0));
        restartWith(ensemble.member(2), copies.get(1));
        ensemble.awaitAllServing();
        ensemble.member(3).start();
        ensemble.run(2 * SECOND);
        assertThat(ensemble.events(ensemble.member(3), "ensembleProblem[ERROR, this member stays out"))
                .isNotEmpty();
        restartWith(ensemble.member(3), DiskCopy.empty());
        ensemble.awaitAllServing();
        ensemble.run(MARKS_STORED);

        ensemble.leader().crash();

        ensemble.awaitAllServing();
    }

    /**
     * Starts two members with the files that {@code baton restore} or {@code baton init} writes. The third member gets
     * the same files, an empty disk, or a copy of the directory of a member that has already served.
     */
    @ParameterizedTest
    @CsvSource({"restore, written", "restore, empty", "restore, copied", "init, written", "init, empty", "init, copied"
    })
    void aRestoredEnsembleSurvivesTheLossOfEachMemberAndOfItsDisk(String tool, String lastDisk) throws IOException {
        Ensemble ensemble = Ensemble.started(11, 3, 0);
        create(ensemble, "/saved");
        SimServer source = ensemble.leader();
        long oldZxid = source.stored().durableZxid();
        DataTree tree = tool.equals("restore") ? source.storedTreeAt(oldZxid) : new DataTree();
        long epoch = SimServer.epochAfterRestore(oldZxid);
        ChainedLog log = new ChainedLog();
        log.reset(Zxid.start(epoch), ChainedLog.EMPTY);
        DiskCopy written = new DiskCopy(source.restoredFiles(tree, epoch, 77), log, epoch, epoch);
        ensemble.run(MARKS_STORED);
        ensemble.servers().forEach(SimServer::crash);
        ensemble.allowFork();

        restartWith(ensemble.member(1), written);
        restartWith(ensemble.member(2), written);
        ensemble.awaitAllServing();
        create(ensemble, "/new");
        SimServer last = ensemble.member(3);
        SimServer twin = last.canUseDiskOf(ensemble.member(1)) ? ensemble.member(1) : ensemble.member(2);
        restartWith(
                last,
                switch (lastDisk) {
                    case "written" -> written;
                    case "copied" -> imageOf(twin);
                    default -> DiskCopy.empty();
                });

        for (SimServer victim : ensemble.servers()) {
            ensemble.awaitEqual();
            victim.crash();
            ensemble.awaitAllServing();
            create(ensemble, "/without" + victim.address());
            restartWith(victim, DiskCopy.empty());
            assertEveryMemberHas(ensemble, "/without" + victim.address());
        }
        assertEveryMemberHas(ensemble, "/new");
        assertThat(ensemble.call(ensemble.open(ensemble.leader()), new Exists.Request("/saved", false))
                        .ok())
                .isEqualTo(tool.equals("restore"));
        assertThat(Zxid.epoch(ensemble.leader().stored().durableZxid())).isGreaterThan(epoch);
    }

    /** An observer cannot be elected, so emptying the voters again would never bring its data back. */
    @Test
    void anObserverWithTheLastCopyKeepsItAndNamesTheRestoreTool() {
        Ensemble ensemble = Ensemble.started(12, 3, 1);
        create(ensemble, "/kept");
        SimServer observer = ensemble.member(4);
        long last = observer.stored().durableZxid();
        List<SimServer> voters = ensemble.servers().subList(0, 3);
        ensemble.allowFork();
        voters.forEach(SimServer::crash);
        voters.forEach(voter -> ensemble.changeSeed(voter, 1_000 + voter.address()));
        voters.forEach(voter -> restartWith(voter, DiskCopy.empty()));
        ensemble.run(5 * SECOND);
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/other", 0));

        // The leader's regular reports must not change the advice.
        for (int tick = 0; tick < 50; tick++) {
            ensemble.run(TICK);
            Wait wait = Objects.requireNonNull(observer.stats().waiting());
            assertThat(wait.text())
                    .contains("stays out", "baton restore")
                    .doesNotContain("other members' version-2 directories away");
        }
        assertThat(observer.stored().durableZxid()).isEqualTo(last);
    }

    /**
     * The other two members cannot know that they have lost data, so the member that still has it must not discard it.
     */
    @Test
    void aRestartedMemberKeepsCommittedWritesThatTheLeaderLacks() {
        Ensemble ensemble = Ensemble.started(5, 3, 0);
        create(ensemble, "/before");
        List<DiskCopy> images = List.of(imageOf(ensemble.member(1)), imageOf(ensemble.member(2)));
        create(ensemble, "/after");
        ensemble.run(MARKS_STORED);
        ensemble.servers().forEach(SimServer::crash);
        ensemble.allowFork();
        restartWith(ensemble.member(1), images.get(0));
        restartWith(ensemble.member(2), images.get(1));
        ensemble.awaitAllServing();

        SimServer complete = ensemble.member(3);
        long last = complete.stored().durableZxid();
        complete.start();
        ensemble.run(5 * SECOND);

        assertThat(complete.stored().durableZxid()).isEqualTo(last);
        assertThat(ensemble.events(complete, "ensembleProblem[ERROR, this member stays out"))
                .isNotEmpty();
    }

    @Test
    void aNewEnsembleWaitsHalfAMinuteForAMissingMemberWhateverTheInitLimit() {
        Ensemble ensemble = new Ensemble(6, 3, 0, config -> withLimits(config, 30_000, 5));
        ensemble.member(1).start();
        ensemble.member(2).start();

        ensemble.awaitAllServing();

        assertThat(ensemble.now()).isBetween(30 * SECOND, 31 * SECOND);
        assertThat(warnings(ensemble, ensemble.member(1)))
                .anyMatch(text -> text.contains("for member 3") && text.contains("at most 30 s"));
    }

    /**
     * The new leader loses power without closing its connections. Each iteration does this at a later point between the
     * election and the start of serving.
     */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFollowerDoesNotWaitForInitLimitIfItsNewLeaderHasRestarted(boolean diskLost) {
        for (int millis = 0; millis < 20; millis += 2) {
            Ensemble ensemble = Ensemble.started(14, 2, 0, config -> withLimits(config, 30_000, 5));
            create(ensemble, "/kept");
            ensemble.servers().forEach(SimServer::crash);
            ensemble.servers().forEach(SimServer::start);
            ensemble.await("an election", () -> ensemble.member(1).stats().phase() == ZabPhase.DISCOVERY);
            ensemble.run(millis * Ensemble.MILLI);

            SimServer leader = ensemble.member(2);
            leader.losePower();
            ensemble.run(TICK);
            if (diskLost) {
                ensemble.allowFork();
                leader.replaceDisk(DiskCopy.empty());
            }
            leader.start();

            assertEveryMemberHas(ensemble, "/kept");
        }
    }

    /**
     * At first the member with the new disk hears only from the leader, which is not enough to join. That brief wait
     * must not ask the operator to act.
     */
    @Test
    void anOrdinaryDiskReplacementAsksNothingOfTheOperator() {
        Ensemble ensemble = Ensemble.started(7, 3, 0);
        create(ensemble, "/kept");
        SimServer replaced = ensemble.follower(0);
        SimServer other = ensemble.follower(1);
        ensemble.network().cut(other, replaced);
        restartWith(replaced, DiskCopy.empty());
        ensemble.run(SECOND);
        ensemble.heal();

        assertEveryMemberHas(ensemble, "/kept");
        for (SimServer server : ensemble.servers()) {
            assertThat(warnings(ensemble, server))
                    .allMatch(text -> text.contains("returned with less data than it had"));
        }
    }

    @Test
    void theOperatorIsToldToStartOnlyAMemberThatIsDown() {
        Ensemble ensemble = Ensemble.started(8, 3, 0, config -> withLimits(config, 50, 50));
        create(ensemble, "/kept");
        SimServer leader = ensemble.leader();
        List<SimServer> followers = List.of(ensemble.follower(0), ensemble.follower(1));
        followers.forEach(SimServer::losePower);
        followers.forEach(follower -> restartWith(follower, DiskCopy.empty()));

        ensemble.run(3 * SECOND);
        assertThat(warnings(ensemble, followers.get(0)))
                .anyMatch(text -> text.contains("Member " + leader.address() + " is running"))
                .noneMatch(text -> text.contains("Start ") || text.contains("forceMembers"));

        leader.crash();
        ensemble.run(3 * SECOND);
        assertThat(warnings(ensemble, followers.get(0)))
                .anyMatch(text -> text.contains("Start member " + leader.address()));

        leader.start();
        assertEveryMemberHas(ensemble, "/kept");
    }
}
