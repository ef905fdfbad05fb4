package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.health.Limit;
import dev.baton.server.health.Presence;
import dev.baton.server.health.Verdict;
import dev.baton.server.session.SessionPasswords;
import dev.baton.server.statemachine.Server;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.stats.MemberStatus;
import dev.baton.server.zab.PeerConnectionType;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.ZabConfig;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Reconfig;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that all members give the same, accurate assessment of the ensemble's health, in virtual time with the default
 * tick.
 */
class VerdictTest {
    private static final long TICK = 2 * Ensemble.SECOND;
    private static final long REPORT_NANOS = 4 * Ensemble.SECOND;
    private static final long FAILOVER_NANOS = 30 * Ensemble.SECOND;
    private static final long HANG_NANOS = 100_000 * Ensemble.SECOND;
    private static final String HEALTHY = "Healthy: tolerates one failure";

    private static Ensemble started(int voters, int observers, UnaryOperator<ZabConfig> change) {
        Ensemble ensemble = Ensemble.started(7, voters, observers, config -> {
            ZabConfig zab = config.ensemble();
            return Ensemble.withReconfig(config)
                    .withEnsemble(change.apply(ZabConfig.of(zab.self(), zab.ensembleConfig(), TICK, 10, 5)
                            .withElection(zab.election())));
        });
        ensemble.run(REPORT_NANOS);
        return ensemble;
    }

    private static List<String> sentences(Ensemble ensemble, SimServer... except) {
        return ensemble.servers().stream()
                .filter(member -> !List.of(except).contains(member))
                .map(member -> member.view().verdict().sentence())
                .toList();
    }

    private static MemberStatus seen(SimServer by, SimServer member) {
        return by.view().members().stream()
                .filter(other -> other.id() == member.address())
                .findFirst()
                .orElseThrow();
    }

    /** A voter falls silent without closing its connections, as when a process hangs or a machine loses power. */
    @ParameterizedTest(name = "leader: {0}")
    @ValueSource(booleans = {true, false})
    void allOthersMissASilentVoter(boolean leader) {
        Ensemble ensemble = started(3, 1, zab -> zab);
        assertThat(sentences(ensemble)).containsOnly(HEALTHY);
        SimServer victim = leader ? ensemble.leader() : ensemble.follower();

        ensemble.isolate(victim);
        ensemble.run(REPORT_NANOS);
        assertThat(victim.view().verdict().level()).isEqualTo(Verdict.Level.ERROR);
        assertThat(sentences(ensemble)).doesNotContain(HEALTHY);
        ensemble.run(FAILOVER_NANOS);
        assertThat(sentences(ensemble, victim))
                .containsOnly("Member " + victim.address() + " is missing. The ensemble tolerates no further failure.");

        ensemble.heal();
        ensemble.awaitAllServing();
        ensemble.run(REPORT_NANOS);
        assertThat(sentences(ensemble)).containsOnly(HEALTHY);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, Network.OBSERVER_PORT})
    void allOthersMissASilentObserver(int observerMasterPort) {
        Ensemble ensemble = started(3, 1, zab -> zab.withObserverMasterPort(observerMasterPort));
        assertThat(sentences(ensemble)).containsOnly(HEALTHY);
        assertThat(ensemble.events(ensemble.leader(), "memberLost[")).isEmpty();
        SimServer observer = ensemble.member(4);

        ensemble.isolate(observer);
        for (long nanos : List.of(REPORT_NANOS, FAILOVER_NANOS)) {
            ensemble.run(nanos);
            assertThat(sentences(ensemble, observer))
                    .containsOnly("Observer 4 is missing. The ensemble tolerates one failure.");
        }
    }

    @Test
    void withoutReportsFromTheLeaderAFollowerKnowsNothingAboutTheOthers() {
        Ensemble ensemble = started(3, 0, zab -> zab.withPeerVersion(PeerVersion.APACHE));
        SimServer follower = ensemble.follower(0);
        SimServer other = ensemble.follower(1);

        assertThat(seen(follower, other).reachable()).isNull();
        assertThat(follower.view().verdict().sentence())
                .isEqualTo("The state of member " + other.address() + " is unknown.");
        assertThat(follower.view().verdict().spare()).isNull();
        assertThat(ensemble.leader().view().verdict().sentence()).isEqualTo("Available: tolerates one failure");
    }

    @Test
    void aMemberWithoutALeaderStopsCallingASilentOneReachable() {
        Ensemble ensemble = started(5, 0, zab -> zab);
        List.of(3, 4, 5).forEach(id -> ensemble.member(id).crash());
        ensemble.run(REPORT_NANOS);
        assertThat(seen(ensemble.member(1), ensemble.member(2)).presence()).isEqualTo(Presence.ANSWERING);

        ensemble.isolate(ensemble.member(2));
        ensemble.run(FAILOVER_NANOS);
        assertThat(seen(ensemble.member(1), ensemble.member(2)).presence()).isIn(Presence.UNKNOWN, Presence.MISSING);
    }

    @Test
    void aMemberThatIsAddedBeforeItStartsIsNotReportedAsLostImmediately() {
        Ensemble ensemble = Ensemble.reconfigurable(7, 3, 0);
        ensemble.ok(
                ensemble.open(ensemble.leader()),
                new Reconfig.Request("server.9=host9:2888:3888:observer;2181", null, null, -1));
        ensemble.run(REPORT_NANOS);
        assertThat(ensemble.events(ensemble.leader(), "memberLost[")).isEmpty();
        assertThat(sentences(ensemble)).containsOnly("Observer 9 is missing. The ensemble tolerates one failure.");

        ensemble.run(FAILOVER_NANOS);
        assertThat(ensemble.events(ensemble.leader(), "memberLost[9,")).hasSize(1);
    }

    @Test
    void theEventOfAnExpiredSessionNamesItsClientOrTheMemberThatKnowsIt() {
        Ensemble ensemble = Ensemble.started(7, 3, 0);
        SimServer follower = ensemble.follower();
        ScriptedClient client = ensemble.open(follower);
        String ended = "sessionEnded[" + client.id() + ", true";
        client.drop();
        ensemble.await("the expiry", () -> !ensemble.events(follower, ended).isEmpty());

        assertThat(ensemble.events(follower, ended)).singleElement().asString().containsPattern(", /[\\d.]+:\\d+]$");
        assertThat(ensemble.events(ensemble.leader(), ended))
                .singleElement()
                .asString()
                .endsWith(", via-member-" + follower.address() + "]");
    }

    @Test
    void discardingUncommittedProposalsIsNotAWarning() {
        Ensemble ensemble = started(3, 0, zab -> zab);
        SimServer first = ensemble.leader();
        ScriptedClient client = ensemble.open(first);
        ensemble.isolate(first);
        client.send(ScriptedClient.create("/uncommitted", 0));
        ensemble.run(FAILOVER_NANOS);
        ensemble.heal();
        ensemble.awaitAllServing();

        assertThat(ensemble.events(first, "ensembleProblem["))
                .filteredOn(event -> event.contains("by=TRUNC") && event.contains("transactions="))
                .singleElement()
                .asString()
                .startsWith("ensembleProblem[INFO, discarding uncommitted");
    }

    @Test
    void aMemberThatSynchronizesSlowlyIsJoiningAndNotLost() {
        Ensemble ensemble = started(3, 0, zab -> zab);
        SimServer leader = ensemble.leader();
        ensemble.join(true).disk().slow(2 * Ensemble.SECOND);
        ensemble.ok(
                ensemble.open(leader),
                new Reconfig.Request("server.4=host4:2888:3888:participant;2181", null, null, -1));
        ensemble.await("a report", () -> !ensemble.events(leader, "member").isEmpty());

        assertThat(ensemble.events(leader, "member")).singleElement().asString().startsWith("memberJoining[4,");
        assertThat(leader.view().verdict().sentence())
                .isEqualTo("Member 4 is catching up. The ensemble tolerates no further failure.");
        ensemble.await(
                "its end", () -> !ensemble.events(leader, "memberJoined[4,").isEmpty());
        assertThat(ensemble.events(leader, "memberLost[")).isEmpty();
    }

    @Test
    void aSlowDiskIsReportedByAllMembersForAMinute() {
        Ensemble ensemble = started(3, 1, zab -> zab);
        ensemble.member(4).step(Server::diskSlow);
        ensemble.run(REPORT_NANOS);
        assertThat(sentences(ensemble))
                .containsOnly("The disk is slow on member 4. The ensemble tolerates one failure.");
        ensemble.run(60 * Ensemble.SECOND);
        assertThat(sentences(ensemble)).containsOnly(HEALTHY);
    }

    @ParameterizedTest
    @EnumSource(
            names = {"ZNODE_MEMORY", "SESSIONS"},
            mode = EnumSource.Mode.EXCLUDE)
    void aRefusalIsReportedByAllMembersForAMinute(Limit limit) {
        Ensemble ensemble = started(3, 0, zab -> zab);
        SimServer refusing = ensemble.follower();
        refusing.step(server -> server.limitRefused(limit));
        ensemble.run(REPORT_NANOS);
        assertThat(sentences(ensemble))
                .allMatch(sentence -> sentence.contains("is reached on member " + refusing.address()));
        ensemble.run(60 * Ensemble.SECOND);
        assertThat(sentences(ensemble)).containsOnly(HEALTHY);
    }

    @Test
    void aCertificateIsReportedBeforeAndAfterItExpires() {
        Ensemble ensemble = started(3, 0, zab -> zab);
        ensemble.member(2).step(server -> server.certificates(0, Long.MAX_VALUE, false));
        ensemble.run(REPORT_NANOS);
        assertThat(sentences(ensemble))
                .containsOnly("A certificate expires soon on member 2. The ensemble tolerates one failure.");
        ensemble.member(2).step(server -> server.certificates(0, 0, false));
        ensemble.run(REPORT_NANOS);
        assertThat(sentences(ensemble))
                .containsOnly("A certificate has expired on member 2: new TLS connections fail.");
    }

    @Test
    void aRejectedRenewalIsReportedOnAllMembers() {
        Ensemble ensemble = started(3, 0, zab -> zab);
        ensemble.member(2).step(server -> server.certificates(Long.MAX_VALUE, Long.MAX_VALUE, true));
        ensemble.run(REPORT_NANOS);
        assertThat(sentences(ensemble))
                .containsOnly("The changed TLS files are unusable on member 2. The ensemble tolerates one failure.");
    }

    @ParameterizedTest
    @ValueSource(strings = {"no answer", "TLS: bad_certificate", "login refused"})
    void followersThatCannotVoteTogetherAreNoSpare(String reason) {
        Ensemble ensemble = started(3, 0, zab -> zab);
        SimServer follower = ensemble.follower(0);
        long other = ensemble.follower(1).address();
        follower.step(server -> {
            server.peerDown(other, PeerConnectionType.ELECTION);
            server.unreachable(other, PeerConnectionType.ELECTION, reason);
        });
        ensemble.run(FAILOVER_NANOS);

        assertThat(sentences(ensemble))
                .containsOnly("Connections to other members are failing on member " + follower.address() + ".");
        assertThat(follower.view().verdict().findings().get(0).detail())
                .contains(reason, "election port host" + other + ":3888")
                .doesNotContain("firewall");
        assertThat(ensemble.leader().view().verdict().spare()).isNull();
    }

    @Test
    void aMemberWhoseDiskHangsDoesNotBlameTheOthers() {
        Ensemble ensemble = started(3, 0, zab -> zab);
        SimServer victim = ensemble.follower();
        SimServer leader = ensemble.leader();
        int earlierReports = ensemble.events(victim, "noLeader[").size();
        victim.disk().slow(HANG_NANOS);
        ensemble.open(leader);
        ensemble.run(FAILOVER_NANOS);

        assertThat(victim.view().verdict().findings().get(0).detail()).startsWith("Its disk is not responding.");
        assertThat(seen(victim, leader).reachable()).isNull();
        assertThat(ensemble.events(victim, "memberLost[")).isEmpty();
        assertThat(ensemble.events(victim, "noLeader[")).hasSize(earlierReports);
        assertThat(ensemble.events(victim, "ensembleProblem[WARN, this member cannot rejoin"))
                .singleElement()
                .asString()
                .contains("disk is not responding");
    }

    @Test
    void aStandaloneServerWhoseDiskHangsIsNotReady() {
        Ensemble ensemble =
                new Ensemble(7, 1, 0, config -> ServerConfig.standalone(SessionPasswords.apacheCompatible()));
        SimServer server = ensemble.member(1);
        server.start();
        ensemble.await("the start", () -> server.view().ensemble().isReady());
        ScriptedClient client = ensemble.open(server);
        server.disk().slow(HANG_NANOS);
        client.send(ScriptedClient.create("/pending", 0));
        ensemble.run(FAILOVER_NANOS);
        server.step(Server::diskSlow);

        assertThat(server.view().ensemble().isReady()).isFalse();
        assertThat(server.view().verdict().level()).isEqualTo(Verdict.Level.ERROR);
        assertThat(server.view().verdict().sentence()).isEqualTo("The disk is not responding: clients cannot write.");
    }

    @Test
    void everyMemberCountsTheSessionsOfTheEnsemble() {
        Ensemble ensemble = started(3, 1, zab -> zab);
        ensemble.open(ensemble.leader());
        ensemble.open(ensemble.follower());
        ensemble.awaitEqual();
        assertThat(ensemble.servers()).allSatisfy(member -> {
            assertThat(member.view().globalSessionCount()).isEqualTo(2);
            assertThat(member.view().serverStats().sessionCount()
                            + member.view().sessionsElsewhere().size())
                    .isEqualTo(2);
        });
    }
}
