package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.Server;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.StorageOp;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.disk.DiskCopy;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.SetData;
import dev.baton.wire.session.ConnectRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what happens to a member whose data tree differs from those of the others. */
class DivergedDataTest {
    private static final SetData.Request WRITE = new SetData.Request("/", new byte[1], -1);

    private Ensemble ensemble;

    private void start(int voters, int observers, UnaryOperator<ZabConfig> change) {
        ensemble =
                Ensemble.started(3, voters, observers, config -> config.withEnsemble(change.apply(config.ensemble())));
        ensemble.ok(ensemble.open(ensemble.leader()), WRITE);
        ensemble.awaitEqual();
        ensemble.run(Ensemble.TICK);
        ensemble.servers().forEach(member -> member.expectDivergence(true));
    }

    private SimServer restartDamaged(int id) {
        SimServer member = ensemble.member(id);
        member.crash();
        member.damageTreeAtNextStart();
        member.start();
        return member;
    }

    /** Restarts these members together. The one with the highest id becomes the leader. */
    private void restartOnly(int damaged, int... healthy) {
        ensemble.servers().forEach(SimServer::crash);
        restartDamaged(damaged);
        for (int id : healthy) {
            ensemble.member(id).start();
        }
    }

    private static List<String> divergedFiles(SimServer member) {
        return member.disk().contents().keySet().stream()
                .map(Path::toString)
                .filter(name -> name.contains("baton-diverged."))
                .toList();
    }

    private void assertOnlyRepaired(SimServer repaired) {
        ensemble.await("a repair", () -> !divergedFiles(repaired).isEmpty());
        ensemble.awaitEqual();
        assertThat(repaired.view().digest().digest())
                .isEqualTo(ensemble.historyChecker().tree().digest());
        assertThat(ensemble.servers())
                .filteredOn(member -> !divergedFiles(member).isEmpty())
                .containsExactly(repaired);
        assertThat(ensemble.events(repaired, "ensembleProblem[ERROR"))
                .anyMatch(text -> text.contains("differs from that of the quorum"));
        ensemble.run(2 * Ensemble.TICK);
        assertThat(ensemble.servers()).allMatch(member -> member.view().dataProblem() == null);
    }

    private void assertNothingReplaced() {
        ensemble.run(5 * Ensemble.TICK);
        assertThat(ensemble.servers()).allMatch(member -> divergedFiles(member).isEmpty());
        assertThat(ensemble.servers()).filteredOn(SimServer::isUp).allMatch(SimServer::isServing);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"follower, 1, 0", "observer, 4, 0", "observer of a follower, 4, " + Network.OBSERVER_PORT})
    void aLearnerThatDiffersFromAQuorumIsRepaired(String role, int id, int observerMasterPort) {
        start(3, 1, zab -> zab.withObserverMasterPort(observerMasterPort));

        assertOnlyRepaired(restartDamaged(id));
    }

    @Test
    void aLeaderThatDiffersFromAQuorumIsRepairedBeforeItProposesAnything() {
        start(3, 0, zab -> zab);
        restartOnly(3, 1, 2);
        SimServer damaged = ensemble.member(3);
        ensemble.await("the damaged member to lead", damaged::isLeader);
        ensemble.begin(damaged, new ConnectRequest(0, 0, Ensemble.TIMEOUT_MILLIS, 0, new byte[16], false), 0);

        assertOnlyRepaired(damaged);
        assertThat(ensemble.servers())
                .allMatch(member -> ensemble.events(member, "digestMismatch").isEmpty());
    }

    @Test
    void aPurgeKeepsTheOldFiles() {
        start(3, 0, zab -> zab);
        SimServer damaged = restartDamaged(1);
        assertOnlyRepaired(damaged);
        List<String> kept = divergedFiles(damaged);
        purgeOldFiles(damaged);

        assertThat(kept).anyMatch(name -> name.contains("/log.")).anyMatch(name -> name.contains("/snapshot."));
        assertThat(divergedFiles(damaged)).isEqualTo(kept);
    }

    @ParameterizedTest(name = "damaged: {0}")
    @CsvSource({"2, 3", "3, 2"})
    void twoMembersThatDifferKeepTheirDataUntilTheThirdDecides(int damaged, int healthy) {
        start(3, 0, zab -> zab);
        restartOnly(damaged, healthy);
        ensemble.awaitAllServing();
        ensemble.ok(ensemble.open(ensemble.leader()), WRITE);

        assertNothingReplaced();
        assertThat(ensemble.member(2).view().dataProblem()).contains("member 2", "members [3]", "runbook");
        assertThat(ensemble.member(3).view().dataProblem()).contains("member 3", "members [2]", "runbook");
        assertThat(ensemble.events(ensemble.leader(), "ensembleProblem[ERROR"))
                .singleElement()
                .asString()
                .contains("no quorum of equal digests");

        ensemble.member(1).start();

        assertOnlyRepaired(ensemble.member(damaged));
    }

    @Test
    void theThirdMemberDecidesEvenIfASnapshotIsSmallerThanWhatItMissed() {
        start(3, 0, zab -> zab);
        restartOnly(3, 2);
        ensemble.awaitAllServing();
        ScriptedClient client = ensemble.open(ensemble.leader());
        for (int i = 0; i < 20; i++) {
            ensemble.ok(client, new SetData.Request("/", new byte[100_000], -1));
        }
        ensemble.leader().allowLargeDiffs();

        ensemble.member(1).start();

        assertOnlyRepaired(ensemble.member(3));
    }

    @Test
    void aMemberThatCopiesTheLeaderDuringADisputeDoesNotDecideIt() {
        start(3, 0, zab -> zab);
        restartOnly(3, 2);
        ensemble.awaitAllServing();
        purgeOldFiles(ensemble.leader());
        // Restart again, so that the leader's known history begins at its last snapshot.
        ensemble.servers().forEach(SimServer::crash);
        Stream.of(2, 3).forEach(id -> ensemble.member(id).start());
        ensemble.awaitAllServing();
        ensemble.run(Ensemble.TICK);

        restartEmpty(1);

        assertNothingReplaced();
        assertThat(problemsOf(3).get(0)).contains("members [2]", "Members [1] do not count");

        // Resolve the dispute in favor of the leader's data, as an operator would, by wiping member 2.
        restartEmpty(2);
        ensemble.run(10 * Ensemble.TICK);
        assertThat(problemsOf(1, 2, 3)).containsOnly("");
    }

    private void purgeOldFiles(SimServer member) {
        ScriptedClient client = ensemble.open(member);
        for (int i = 0; i <= StorageOp.Purge.SNAPSHOTS_KEPT_MIN; i++) {
            ensemble.ok(client, WRITE);
            member.step(Server::takeSnapshot);
            ensemble.run(3 * Ensemble.TICK);
        }
        member.purge();
        ensemble.run(Ensemble.TICK);
    }

    private void restartEmpty(int id) {
        SimServer member = ensemble.member(id);
        member.crash();
        member.replaceDisk(DiskCopy.empty());
        member.start();
    }

    @ParameterizedTest(name = "writes: {0}")
    @ValueSource(booleans = {false, true})
    void withoutAQuorumEveryMemberNamesTheGroups(boolean writes) {
        start(5, 0, zab -> zab);
        restartOnly(5, 1, 3);
        restartDamaged(4);
        ensemble.awaitAllServing();
        ScriptedClient client = ensemble.open(ensemble.leader());
        ensemble.run(Ensemble.TICK);

        for (int i = 0; i < 10; i++) {
            if (writes) {
                ensemble.ok(client, WRITE);
            }
            ensemble.run(Ensemble.TICK);
            ensemble.await(
                    "all digests of a round",
                    () -> problemsOf(1, 3, 4, 5).stream().allMatch(problem -> problem.contains("[1, 3] and [4, 5]")));
        }
        assertThat(problemsOf(1, 3)).allMatch(problem -> problem.contains("members [4, 5]"));
        assertThat(problemsOf(4, 5)).allMatch(problem -> problem.contains("members [1, 3]"));

        ensemble.member(2).start();
        ensemble.await(
                "two repairs",
                () -> Stream.of(4, 5)
                        .noneMatch(id -> divergedFiles(ensemble.member(id)).isEmpty()));
        ensemble.awaitEqual();
        ensemble.run(3 * Ensemble.TICK);
        assertThat(problemsOf(1, 2, 3, 4, 5)).containsOnly("");
    }

    private List<String> problemsOf(Integer... ids) {
        return Stream.of(ids)
                .map(id -> Objects.toString(ensemble.member(id).view().dataProblem(), ""))
                .toList();
    }

    @ParameterizedTest(name = "slow member: {0}")
    @ValueSource(ints = {1, 2})
    void aLeaderDoesNotAskForADecisionThatOnlyWaitsForASlowLink(int slow) {
        start(3, 0, zab -> zab);
        SimServer leader = ensemble.leader();
        ScriptedClient client = ensemble.open(leader);
        ensemble.network().slowLink(leader, ensemble.member(slow), 4 * Ensemble.TICK);
        SimServer damaged = restartDamaged(1);
        for (int i = 0; i < 100; i++) {
            client.send(WRITE);
            ensemble.run(Ensemble.TICK / 2);
        }

        assertThat(divergedFiles(damaged)).isNotEmpty();
        assertThat(ensemble.events(leader, "ensembleProblem[ERROR")).isEmpty();
    }

    @Test
    void failedRepairsNameTheSenderOfTheSnapshots() {
        start(3, 0, zab -> zab);
        SimServer receiver = restartDamaged(1);
        receiver.damageSnapshots();

        ensemble.await("the last repair", () -> problemsOf(1).get(0).contains("stays out"));

        assertThat(receiver.view().dataProblem()).contains("Restart member 3");
    }

    @Test
    void aMemberWithoutDigestsIsNoMismatchAndNoWitness() {
        start(3, 0, zab -> zab.self() == 1 ? zab.withPeerVersion(PeerVersion.APACHE) : zab);
        ensemble.run(5 * Ensemble.TICK);
        assertThat(ensemble.servers()).allMatch(member -> member.view().dataProblem() == null);

        restartDamaged(2);

        assertNothingReplaced();
        assertThat(ensemble.member(3).view().dataProblem()).contains("members [2]");
    }

    @Test
    void underALeaderWithoutComparisonsAFollowerReportsTheDifferenceAtTheNextWrite() {
        start(3, 0, zab -> zab.self() == 3 ? zab.withPeerVersion(PeerVersion.APACHE) : zab);
        SimServer damaged = restartDamaged(1);
        ensemble.awaitAllServing();
        ensemble.ok(ensemble.open(ensemble.leader()), WRITE);

        assertNothingReplaced();
        assertThat(damaged.view().dataProblem()).contains("members [3]");
        assertThat(ensemble.events(damaged, "ensembleProblem[ERROR")).hasSize(1);
    }

    @Test
    void anOutvotedMemberNeitherVotesNorServesReadsUntilItIsRepaired() {
        start(3, 0, zab -> zab);
        SimServer damaged = restartDamaged(1);
        ensemble.await(
                "a verdict",
                () -> !ensemble.events(damaged, "ensembleProblem[ERROR").isEmpty());
        ensemble.member(3).crash();
        ensemble.run(5 * Ensemble.SECOND);

        assertThat(ensemble.servers()).noneMatch(SimServer::isServing);
        assertThat(damaged.isReadOnly()).isFalse();
        assertThat(damaged.view().dataProblem()).contains("the quorum [2, 3]");

        ensemble.member(3).start();
        assertOnlyRepaired(damaged);
    }
}
