package dev.baton.cli.ensemble;

import static dev.baton.cli.ensemble.MemberStates.NOT_SERVING;
import static dev.baton.cli.ensemble.MemberStates.answering;
import static dev.baton.cli.ensemble.MemberStates.silent;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.Problem;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Verdict;
import dev.baton.server.health.Verdict.Level;
import dev.baton.server.quorum.QuorumVerifier;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class HealthTest {
    private record Result(String sentence, int exitCode) {}

    private static Result resultOf(EnsembleState ensemble) {
        Health health = Health.of(ensemble);
        return new Result(health.sentence(), health.exitCode());
    }

    /** Returns the state of a Baton server, which is silent if it has no role. Further lines replace the usual ones. */
    private static MemberState state(int id, @Nullable String role, String... lines) {
        ServerAddress address = new ServerAddress("h" + id, 3);
        Member member = id == 0 ? null : Member.parse("server." + id + "=h" + id + ":1:2;3");
        return role == null
                ? silent(address, member)
                : answering(
                        address,
                        member,
                        "Zookeeper version: 3.9.6-baton-1.0",
                        "Mode: " + role,
                        String.join("\n", lines));
    }

    private static Result healthOf(MemberState... states) {
        List<Member> list = Stream.of(states)
                .flatMap(state -> Stream.ofNullable(state.member()))
                .toList();
        return resultOf(new EnsembleState(list, List.of(states)));
    }

    @Test
    void oneOfThreeMayFail() {
        Result health = healthOf(state(1, "follower"), state(2, "follower"), state(3, "leader"));
        assertThat(health).isEqualTo(new Result("Healthy: tolerates one failure", ExitCode.OK));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "disk-low | Disk space is low on member 2. The ensemble tolerates one failure. | 0",
                "disk-slow | The disk is slow on member 2. The ensemble tolerates one failure. | 0",
                "disk-low data-differs | Members have different data: clients can read wrong values. | 1",
                "no-contact | Member 2 is missing. The ensemble tolerates no further failure. | 7",
                "of-a-later-version | Healthy: tolerates one failure | 0"
            })
    void theConditionsOfAMemberDecideTheVerdict(String conditions, String sentence, int exitCode) {
        MemberState second = state(2, "follower", "Conditions: " + conditions);
        assertThat(healthOf(state(1, "follower"), second, state(3, "leader")))
                .isEqualTo(new Result(sentence, exitCode));
    }

    @Test
    void aLeaderWithoutContactIsNotEnough() {
        assertThat(healthOf(state(1, null), state(2, null), state(3, "leader", "Conditions: no-contact")))
                .isEqualTo(new Result("Clients cannot write, or their writes are very slow.", ExitCode.FAILED));
    }

    @Test
    void nothingIsClaimedAboutTheDisksOfApacheZooKeeper() {
        MemberState apache = state(1, "follower", "Zookeeper version: 3.9.4-7246445e, built on 2025-08-19");
        assertThat(healthOf(apache, state(2, "follower"), state(3, "leader")))
                .isEqualTo(new Result("Available: tolerates one failure", ExitCode.OK));
    }

    /**
     * With a simple majority, the ensemble would survive the loss of any one member. Here it cannot lose member 1,
     * which has most of the weight.
     */
    @Test
    void weightsDecideHowManyMayFail() {
        String config = "server.1=h1:1:2;3\nserver.2=h2:1:2;3\nserver.3=h3:1:2;3\ngroup.1=1:2:3\nweight.1=3";
        EnsembleState ensemble = new EnsembleState(
                Member.ofConfig(config),
                List.of(state(1, "leader"), state(2, "follower"), state(3, "follower")),
                QuorumVerifier.of(EnsembleConfig.parse(config)),
                null,
                List.of(state(1, "leader")),
                List.of());
        assertThat(resultOf(ensemble).sentence()).isEqualTo("Healthy: tolerates no failure");
    }

    @Test
    void theSpareMemberIsDown() {
        Result health = healthOf(state(1, null), state(2, "follower"), state(3, "leader"));
        assertThat(health.sentence()).isEqualTo("Member 1 is missing. The ensemble tolerates no further failure.");
        assertThat(health.exitCode()).isEqualTo(7);
    }

    @Test
    void aMissingObserverIsNamedButCostsNoSpareVoter() {
        Member observer = Member.parse("server.4=h4:1:2:observer;3");
        MemberState missing = silent(new ServerAddress("h4", 3), observer);
        assertThat(healthOf(state(1, "follower"), state(2, "follower"), state(3, "leader"), missing))
                .isEqualTo(new Result("Observer 4 is missing. The ensemble tolerates one failure.", ExitCode.OK));
    }

    @Test
    void withoutAListAnyVoterCanBeMissing() {
        assertThat(healthOf(state(0, "follower")).exitCode()).isEqualTo(ExitCode.VOTER_MISSING);
        assertThat(healthOf(state(0, "follower"), state(0, null)).exitCode()).isEqualTo(ExitCode.VOTER_MISSING);
    }

    /** A serving follower proves that there is a quorum, even if a firewall hides most members from this machine. */
    @Test
    void aFollowerThatServesHasAQuorum() {
        Result health = healthOf(state(1, "follower"), state(2, null), state(3, null));
        assertThat(health)
                .isEqualTo(new Result(
                        "Clients can write, but too few voters for a quorum are reachable from this machine.",
                        ExitCode.VOTER_MISSING));
    }

    @Test
    void aServerOutsideOfTheListDoesNotCount() {
        Result health = healthOf(state(1, "follower"), state(2, "follower"), state(3, "leader"), state(0, null));
        assertThat(health.sentence()).isEqualTo("Healthy: tolerates one failure");
    }

    /** Returns three serving members as their leader reports them, and the responses of the connect string. */
    private static EnsembleState reported(Level level, MemberState... clientPorts) {
        List<MemberState> members = List.of(state(1, "follower"), state(2, "follower"), state(3, "leader"));
        Verdict verdict = new Verdict(List.of(new Verdict.Finding(level, "Reported.", "")), 1);
        List<Member> list = members.stream().map(MemberState::member).toList();
        return new EnsembleState(list, members, null, verdict, List.of(clientPorts), List.of());
    }

    @ParameterizedTest
    @EnumSource
    void whateverTheMembersReportClientsMustBeAbleToConnect(Level level) {
        Result lockedOut = new Result(
                "Clients on this machine cannot connect to any server in the connect string.", ExitCode.NOT_CONNECTED);
        assertThat(resultOf(reported(level, state(1, null), state(2, null), state(3, null))))
                .isEqualTo(lockedOut);
        assertThat(resultOf(reported(level, silent(new ServerAddress("load-balancer", 3), null))))
                .isEqualTo(lockedOut);
        assertThat(resultOf(reported(level, state(1, null), state(2, "follower")))
                        .exitCode())
                .isEqualTo(level == Level.ERROR ? ExitCode.FAILED : ExitCode.VOTER_MISSING);
    }

    @Test
    void aLeaderThatRefusesClientsIsOfNoUseToThem() {
        MemberState leader = state(3, "leader", "Conditions: no-clients");

        assertThat(resultOf(reported(Level.GOOD, state(1, null), state(2, null), leader))
                        .exitCode())
                .isEqualTo(ExitCode.FAILED);
    }

    @Test
    void withoutAnAdminPortSuchALeaderDoesNotHideAnOutageEither() {
        assertThat(healthOf(state(1, null), state(2, null), state(3, "leader", "Conditions: no-clients"))
                        .exitCode())
                .isEqualTo(ExitCode.FAILED);
    }

    @Test
    void aMemberThatListensOnTheWrongPortIsOutOfReach() {
        EnsembleState ensemble = reported(Level.GOOD, silent(new ServerAddress("h1", 4), null), state(2, "follower"));

        assertThat(resultOf(ensemble))
                .isEqualTo(new Result("This machine cannot connect to h1:4.", ExitCode.VOTER_MISSING));
        assertThat(ensemble.members())
                .extracting(state -> Diagnosis.of(state, ensemble).label())
                .containsExactly("OUT OF REACH", "ok", "ok");
    }

    @Test
    void aTunnelOrAFormerMemberInTheConnectStringIsNoProblem() {
        MemberState tunnel = answering(new ServerAddress("tunnel", 9), null, "Mode: follower");

        assertThat(resultOf(reported(Level.GOOD, tunnel, silent(new ServerAddress("h4", 3), null))))
                .isEqualTo(new Result("Reported.", ExitCode.OK));
    }

    @Test
    void noServerAnswers() {
        assertThat(healthOf(state(0, null))).isEqualTo(new Result("No server is reachable.", ExitCode.NOT_CONNECTED));
    }

    /** One server without a quorum does not prove an outage, since the other members may still have one. */
    @Test
    void aServerWithoutAQuorumDoesNotKnowTheOthers() {
        MemberState alone = answering(new ServerAddress("h1", 3), null, NOT_SERVING);
        assertThat(healthOf(alone))
                .isEqualTo(new Result(
                        "No quorum: clients of these servers cannot write."
                                + " If a member is missing here, add it to --connect.",
                        ExitCode.FAILED));
    }

    @Test
    void aMemberThatReceivesItsDataIsCatchingUp() {
        MemberState joining = answering(
                new ServerAddress("h1", 3), state(1, null).member(), NOT_SERVING, "Catching up: with member 3");
        assertThat(healthOf(joining, state(2, "follower"), state(3, "leader")))
                .isEqualTo(new Result(
                        "Member 1 is catching up. The ensemble tolerates no further failure.", ExitCode.VOTER_MISSING));
        assertThat(resultOf(new EnsembleState(List.of(), List.of(joining))).sentence())
                .startsWith("h1:3 is catching up");
    }

    /**
     * The member list may be unavailable, for example if the servers require authentication. The number of tolerated
     * failures is then unknown.
     */
    @Test
    void aFollowerWithoutAListOfMembersDoesNotTellHowManyMayFail() {
        assertThat(healthOf(state(0, "follower")).sentence())
                .startsWith("Clients can write, but the member list could not be read.");
    }

    @Test
    void aStandaloneServerIsFine() {
        assertThat(healthOf(state(0, "standalone")))
                .isEqualTo(new Result("Healthy: standalone server, tolerates no failure", ExitCode.OK));
    }

    /** A member whose zoo.cfg has no server entries runs standalone, separately from the others. */
    @Test
    void aMemberThatServesAloneIsAnError() {
        List<MemberState> members = List.of(state(1, "standalone"), state(2, "follower"), state(3, "leader"));
        Result health = healthOf(members.toArray(MemberState[]::new));
        assertThat(health.sentence()).startsWith("h1:3 is running standalone");
        assertThat(health.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(members).extracting(one -> one.isSeparate(members)).containsExactly(true, false, false);
    }

    /**
     * Two leaders can arise after a backup is restored onto only some of the members, if the others still form a quorum
     * of their old member list.
     */
    @Test
    void twoLeadersAreAnError() {
        Result health = healthOf(
                state(1, "follower"),
                state(2, "follower"),
                state(3, "leader"),
                state(4, "follower"),
                state(5, "leader"));
        assertThat(health.sentence()).startsWith("h3:3 and h5:3 each lead a separate ensemble");
        assertThat(health.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    /** A leader that hangs keeps its followers for a few seconds, but no request succeeds. */
    @Test
    void aFollowerWithoutAnAnswerOfItsLeaderIsNotFine() {
        Result health = healthOf(blocked(1), blocked(2), state(3, null));
        assertThat(health)
                .isEqualTo(new Result("Clients cannot write, or their writes are very slow.", ExitCode.FAILED));
    }

    @Test
    void oneFollowerHasLostItsLeader() {
        Result health = healthOf(blocked(1), state(2, "follower"), state(3, "leader"));
        assertThat(health.sentence()).isEqualTo("Clients of h1:3 cannot write, or their writes are very slow.");
        assertThat(health.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    private static MemberState blocked(int id) {
        return state(id, "follower").withProblem(Problem.TIMED_OUT);
    }

    /**
     * Servers cannot be matched to members if they share a host and the member list has no client ports. They must
     * still count as voters.
     */
    @Test
    void serversWithoutANumberCountAsVotersOfTheList() {
        List<Member> list = Member.ofConfig("server.1=h:1:2\nserver.2=h:3:4\nserver.3=h:5:6");
        MemberState leader = state(0, "leader");
        MemberState follower = state(0, "follower");
        assertThat(resultOf(new EnsembleState(list, List.of(leader, follower, follower)))
                        .sentence())
                .isEqualTo("Healthy: tolerates one failure");
        assertThat(resultOf(new EnsembleState(list, List.of(leader, follower, state(0, null))))
                        .sentence())
                .isEqualTo("Member h0:3 is missing. The ensemble tolerates no further failure.");
        assertThat(resultOf(new EnsembleState(list, List.of(leader))).sentence())
                .isEqualTo("The state of members 2 and 3 is unknown.");
    }

    /** With readonlymode.enabled, a member without a quorum answers reads. */
    @Test
    void aReadOnlyServerHasNoQuorum() {
        assertThat(healthOf(state(1, "read-only"), state(2, null), state(3, null)))
                .isEqualTo(new Result("No quorum: clients cannot write.", ExitCode.FAILED));
    }
}
