package dev.baton.cli.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.ensemble.EnsembleState;
import dev.baton.cli.ensemble.Member;
import dev.baton.cli.ensemble.MemberState;
import dev.baton.cli.status.StatusCommand.Health;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class HealthTest {
    private static MemberState state(int id, @Nullable String role) {
        Member member = id == 0 ? null : Member.parse("server." + id + "=h" + id + ":1:2;3");
        return new MemberState(
                new ServerAddress("h" + id, 3),
                member,
                role == null ? Map.of() : Map.of("Mode", role),
                role == null ? "no answer in time" : null,
                Map.of(),
                null);
    }

    private static Health healthOf(MemberState... states) {
        List<Member> list = Stream.of(states)
                .flatMap(state -> Stream.ofNullable(state.member()))
                .toList();
        return Health.of(new EnsembleState(list, List.of(states)));
    }

    @Test
    void oneOfThreeMayFail() {
        Health health = healthOf(state(1, "follower"), state(2, "follower"), state(3, "leader"));
        assertThat(health).isEqualTo(new Health("Fine. One member may fail.", ExitCode.OK));
    }

    /** The member would stop soon, whichever of its disks is full. */
    @Test
    void aMemberWithAFullDiskIsNotFine() {
        MemberState full = withDisk(state(3, "leader"), 0, 5e9);
        assertThat(full.isDiskFull()).isTrue();
        assertThat(withDisk(full, 5e9, 0).isDiskFull()).isTrue();
        assertThat(withDisk(full, 5e9, 5e9).isDiskFull()).isFalse();
        assertThat(healthOf(state(1, "follower"), state(2, "follower"), full))
                .isEqualTo(new Health("One member may fail.", ExitCode.OK));
    }

    private static MemberState withDisk(MemberState state, double data, double log) {
        Map<String, Object> metrics = Map.of(
                "baton_disk_free_bytes{dir=\"dataDir\"}", data, "baton_disk_free_bytes{dir=\"dataLogDir\"}", log);
        return new MemberState(state.address(), state.member(), state.answer(), null, metrics, null);
    }

    /** If another member fails, clients wait for this disk. */
    @Test
    void aMemberWithASlowDiskIsNotFine() {
        assertThat(healthOf(state(1, "follower"), withSyncTime(state(2, "follower"), 999), state(3, "leader")))
                .isEqualTo(new Health("Fine. One member may fail.", ExitCode.OK));
        assertThat(healthOf(state(1, "follower"), withSyncTime(state(2, "follower"), 1000), state(3, "leader")))
                .isEqualTo(new Health("One member may fail.", ExitCode.OK));
    }

    private static MemberState withSyncTime(MemberState state, double millis) {
        Map<String, Object> metrics = Map.of("fsynctime{quantile=\"0.99\"}", millis);
        return new MemberState(state.address(), state.member(), state.answer(), null, metrics, null);
    }

    @Test
    void theSpareMemberIsDown() {
        Health health = healthOf(state(1, null), state(2, "follower"), state(3, "leader"));
        assertThat(health.sentence()).isEqualTo("1 of 3 voters do not serve. No member may fail.");
        assertThat(health.exitCode()).isEqualTo(7);
    }

    @Test
    void aMissingObserverIsFine() {
        Member observer = Member.parse("server.4=h4:1:2:observer;3");
        MemberState missing =
                new MemberState(new ServerAddress("h4", 3), observer, Map.of(), "refused", Map.of(), null);
        assertThat(healthOf(state(1, "follower"), state(2, "follower"), state(3, "leader"), missing)
                        .exitCode())
                .isEqualTo(ExitCode.OK);
    }

    @Test
    void withoutAListEachMissingServerCanBeAVoter() {
        assertThat(healthOf(state(0, "follower")).exitCode()).isEqualTo(ExitCode.OK);
        assertThat(healthOf(state(0, "follower"), state(0, null)).exitCode()).isEqualTo(ExitCode.VOTER_MISSING);
    }

    /** A firewall can be between this machine and most members. */
    @Test
    void aFollowerThatServesHasAQuorum() {
        Health health = healthOf(state(1, "follower"), state(2, null), state(3, null));
        assertThat(health)
                .isEqualTo(new Health(
                        "Clients can write, but only 1 of 3 voters answer this machine.", ExitCode.VOTER_MISSING));
    }

    @Test
    void aServerOutsideOfTheListDoesNotCount() {
        Health health = healthOf(state(1, "follower"), state(2, "follower"), state(3, "leader"), state(0, null));
        assertThat(health.sentence()).isEqualTo("Fine. One member may fail.");
    }

    @Test
    void noServerAnswers() {
        assertThat(healthOf(state(0, null))).isEqualTo(new Health("No server answers.", ExitCode.NOT_CONNECTED));
    }

    /** The other members can have a quorum. */
    @Test
    void aServerWithoutAQuorumDoesNotKnowTheOthers() {
        MemberState alone = new MemberState(
                new ServerAddress("h1", 3),
                null,
                Map.of(),
                "This ZooKeeper instance is not currently serving requests",
                Map.of(),
                null);
        assertThat(healthOf(alone))
                .isEqualTo(new Health(
                        "No quorum: clients of these servers cannot write."
                                + " If a member is missing here, add it to --connect.",
                        ExitCode.FAILED));
    }

    /** The servers can require a login before they show the configuration. */
    @Test
    void aFollowerWithoutAListOfMembersDoesNotTellHowManyMayFail() {
        assertThat(healthOf(state(0, "follower")).sentence())
                .startsWith("Clients can write. No server shows the list of members.");
    }

    @Test
    void aStandaloneServerIsFine() {
        assertThat(healthOf(state(0, "standalone")))
                .isEqualTo(new Health("Fine. A standalone server has no spare member.", ExitCode.OK));
    }

    /** A zoo.cfg without server entries separates a member from the others. */
    @Test
    void aMemberThatServesAloneIsAnError() {
        List<MemberState> members = List.of(state(1, "standalone"), state(2, "follower"), state(3, "leader"));
        Health health = healthOf(members.toArray(MemberState[]::new));
        assertThat(health.sentence()).startsWith("h1:3 serves alone.");
        assertThat(health.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(members).extracting(one -> one.isSeparate(members)).containsExactly(true, false, false);
    }

    /** A leader that hangs still has its followers for some seconds, but no request succeeds. */
    @Test
    void aFollowerWithoutAnAnswerOfItsLeaderIsNotFine() {
        Health health = healthOf(blocked(1), blocked(2), state(3, null));
        assertThat(health).isEqualTo(new Health("Clients cannot write, or they wait long.", ExitCode.FAILED));
    }

    @Test
    void oneFollowerHasLostItsLeader() {
        Health health = healthOf(blocked(1), state(2, "follower"), state(3, "leader"));
        assertThat(health.sentence()).isEqualTo("Clients of h1:3 cannot write, or they wait long.");
        assertThat(health.exitCode()).isEqualTo(ExitCode.FAILED);
    }

    private static MemberState blocked(int id) {
        MemberState state = state(id, "follower");
        return new MemberState(
                state.address(), state.member(), state.answer(), "has created no session for 400 ms", Map.of(), null);
    }

    /** The members of one machine can have a list without their ports for clients. */
    @Test
    void serversWithoutANumberCountAsVotersOfTheList() {
        List<Member> list = Member.ofConfig("server.1=h:1:2\nserver.2=h:3:4\nserver.3=h:5:6");
        MemberState leader = state(0, "leader");
        MemberState follower = state(0, "follower");
        assertThat(Health.of(new EnsembleState(list, List.of(leader, follower, follower)))
                        .sentence())
                .isEqualTo("Fine. One member may fail.");
        assertThat(Health.of(new EnsembleState(list, List.of(leader, follower, state(0, null))))
                        .sentence())
                .isEqualTo("1 of 3 voters do not serve. No member may fail.");
        assertThat(Health.of(new EnsembleState(list, List.of(leader))).sentence())
                .isEqualTo("Clients can write. The addresses of 2 of 3 voters are not known."
                        + " Name all servers with --connect.");
    }

    /** With readonlymode.enabled, a member without a quorum answers reads. */
    @Test
    void aReadOnlyServerHasNoQuorum() {
        assertThat(healthOf(state(1, "read-only"), state(2, null), state(3, null)))
                .isEqualTo(new Health("No quorum: clients cannot write.", ExitCode.FAILED));
    }
}
