package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.stats.ServerMode;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.process.SimServer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks what members report about each other, in virtual time and with the default tick of 2 s. */
class MemberMonitorTest {
    private static final long TICK = 2 * Ensemble.SECOND;

    /** The maximum time until a fault is visible to an operator. */
    private static final long REPORT_NANOS_MAX = 2 * Ensemble.SECOND + 100 * Ensemble.MILLI;

    private final Ensemble ensemble = Ensemble.started(7, 3, 0, MemberMonitorTest::withDefaultTick);

    private static ServerConfig withDefaultTick(ServerConfig config) {
        ZabConfig zab = config.ensemble();
        return config.withEnsemble(ZabConfig.of(zab.self(), zab.ensembleConfig(), TICK, 10, 5)
                .withLeaderTimeoutNanos(5 * TICK)
                .withElection(zab.election()));
    }

    private List<String> lost(SimServer by, SimServer member) {
        return ensemble.events(by, "memberLost[" + member.address() + ", host" + member.address() + ":2888, ");
    }

    private List<String> returned(SimServer by, SimServer member) {
        return ensemble.events(by, "memberReturned[" + member.address() + ", ");
    }

    private List<String> withoutLeader(SimServer by) {
        return ensemble.events(by, "noLeader[");
    }

    @Test
    void idleMembersReportNothing() {
        ensemble.run(5 * Ensemble.SECOND);
        List<Integer> counts = ensemble.servers().stream()
                .map(member -> ensemble.events(member, "").size())
                .toList();
        ensemble.run(600 * Ensemble.SECOND);
        assertThat(ensemble.servers().stream()
                        .map(member -> ensemble.events(member, "").size()))
                .containsExactlyElementsOf(counts);
        assertThat(lost(ensemble.leader(), ensemble.follower())).isEmpty();
    }

    @Test
    void anEarlierCrashDoesNotExplainAPause() {
        SimServer witness = ensemble.servers().get(1);
        SimServer paused = ensemble.servers().get(2);
        paused.crash();
        ensemble.run(20 * Ensemble.SECOND);
        paused.start();
        ensemble.awaitAllServing();
        ensemble.run(5 * Ensemble.SECOND);
        assertThat(ensemble.leader()).isSameAs(witness);
        witness.pause(20 * Ensemble.SECOND);
        ensemble.run(30 * Ensemble.SECOND);
        assertThat(ensemble.leader()).as("the member that has crashed before").isSameAs(paused);
        int earlier = lost(witness, paused).size();

        paused.pause(60 * Ensemble.SECOND);
        ensemble.run(50 * Ensemble.SECOND);

        assertThat(lost(witness, paused).stream().skip(earlier))
                .isNotEmpty()
                .allMatch(event -> event.contains("no answer"));
    }

    @Test
    void theLeaderReportsALostAndAReturnedMemberOnce() {
        SimServer leader = ensemble.leader();
        SimServer follower = ensemble.follower();
        follower.crash();
        ensemble.run(REPORT_NANOS_MAX);
        assertThat(lost(leader, follower))
                .singleElement()
                .asString()
                .contains("connection closed", "Quorum[present=2, voters=3, spare=0]");
        assertThat(leader.view().members())
                .filteredOn(member -> member.id() == follower.address())
                .singleElement()
                .matches(member -> member.problem() != null);

        follower.start();
        ensemble.awaitAllServing();
        ensemble.run(REPORT_NANOS_MAX);
        assertThat(returned(leader, follower))
                .singleElement()
                .asString()
                .contains("Synchronization[action=DIFF", "Quorum[present=3, voters=3, spare=1]");
        ensemble.run(120 * Ensemble.SECOND);
        assertThat(lost(leader, follower)).hasSize(1);
        assertThat(returned(leader, follower)).hasSize(1);
        assertThat(leader.view().members()).allMatch(member -> member.problem() == null && member.lagCount() == 0);
    }

    @Test
    void bothSidesReportThatTheOtherDoesNotAnswer() {
        SimServer leader = ensemble.leader();
        SimServer follower = ensemble.follower();
        ensemble.isolate(follower);
        ensemble.run(REPORT_NANOS_MAX);
        assertThat(lost(leader, follower)).singleElement().asString().contains("no answer", "spare=0");
        assertThat(lost(follower, leader)).singleElement().asString().contains("no answer", "null");

        ensemble.heal();
        ensemble.run(REPORT_NANOS_MAX);
        assertThat(returned(leader, follower)).singleElement().asString().contains("null, Quorum[present=3");
        assertThat(returned(follower, leader)).hasSize(1);
    }

    @Test
    void aDuplicateIdIsLoggedOnceAndRemainsAProblemWhileItsSignsContinue() {
        SimServer member = ensemble.follower();
        ensemble.isolate(member);
        for (int i = 0; i < 30; i++) {
            ensemble.run(Ensemble.SECOND);
            member.step(server -> server.duplicated(member.address(), "/10.0.0.2:4000"));
        }
        assertThat(ensemble.events(member, "duplicateMember[")).hasSize(1);
        assertThat(member.view().networkProblem())
                .contains("has the same ID, " + member.address(), "myid")
                .doesNotContain("cannot reach");

        ensemble.run(15 * Ensemble.SECOND);
        assertThat(member.view().networkProblem()).contains("cannot reach").doesNotContain("myid");
    }

    @Test
    void aServingMemberWarnsOfTwoOthersWithTheSameId() {
        SimServer leader = ensemble.leader();
        int id = ensemble.follower().address();
        leader.step(server -> server.duplicated(id, "/10.0.0.4:4000"));
        assertThat(leader.view().verdict().findings().get(0).text())
                .contains("two servers with the same ID, " + id, "10.0.0.4", "myid");
    }

    @Test
    void theNextLeaderReportsTheLostOne() {
        SimServer first = ensemble.leader();
        SimServer follower = ensemble.follower();
        first.crash();
        ensemble.run(REPORT_NANOS_MAX);
        assertThat(ensemble.leader()).isNotSameAs(first);
        assertThat(lost(follower, first)).isNotEmpty();
        assertThat(lost(ensemble.leader(), first)).last().asString().contains("spare=0");
    }

    @Test
    void aMemberWithoutAQuorumReportsWhyEachMinute() {
        SimServer left = ensemble.leader();
        SimServer first = ensemble.follower(0);
        SimServer second = ensemble.follower(1);
        first.crash();
        second.crash();
        ensemble.run(REPORT_NANOS_MAX);
        assertThat(left.stats().mode()).isNotEqualTo(ServerMode.LEADER);
        assertThat(lost(left, first)).hasSize(1);
        assertThat(lost(left, second)).hasSize(1);
        // Check only the last event, since the leader can notice the two crashes in either order.
        assertThat(ensemble.events(left, "memberLost[")).last().asString().contains("present=1");
        // The report shows the later of two events: the quorum connection closing, and a connection attempt failing.
        String why = "=(connection closed|refused)[^,]*";
        assertThat(withoutLeader(left))
                .singleElement()
                .asString()
                .containsPattern("reachable=\\[], unreachable=\\{" + Math.min(first.address(), second.address()) + why
                        + ", " + Math.max(first.address(), second.address()) + why + "}");

        ensemble.run(60 * Ensemble.SECOND);
        assertThat(withoutLeader(left)).hasSize(2);
        first.start();
        ensemble.awaitAllServing();
        ensemble.run(120 * Ensemble.SECOND);
        assertThat(withoutLeader(left)).hasSize(2);
    }
}
