package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.stats.ServerMode;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.Reconfig;
import dev.baton.wire.session.ConnectRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests reconfiguration with production servers in virtual time. Set {@code -Dbaton.seeds=n} to run the randomized
 * tests with more seeds.
 */
class ReconfigTest {
    private static final String CONFIG = "/zookeeper/config";

    private static Reconfig.Request join(long... ids) {
        return new Reconfig.Request(joiners(ids), null, null, -1);
    }

    private static String joiners(long... ids) {
        return LongStream.of(ids)
                .mapToObj(id -> Ensemble.entry(id, true).toString())
                .collect(Collectors.joining(","));
    }

    private static Reconfig.Request leave(String ids) {
        return new Reconfig.Request(null, ids, null, -1);
    }

    private static EnsembleConfig configuration(Ensemble ensemble, ScriptedClient client) {
        GetData.Response read = ensemble.ok(client, new GetData.Request(CONFIG, false));
        return EnsembleConfig.parse(new String(read.data(), StandardCharsets.UTF_8));
    }

    private static void awaitConfiguration(Ensemble ensemble, long... voters) {
        TreeSet<Long> expected = new TreeSet<>(LongStream.of(voters).boxed().toList());
        ensemble.await(
                "a leader among " + expected,
                () -> ensemble.servers().stream().anyMatch(m -> m.isLeader() && expected.contains((long) m.address())));
        ensemble.awaitAllServing();
        for (SimServer member : ensemble.servers()) {
            if (member.isUp()) {
                ScriptedClient client = ensemble.open(member);
                ensemble.await(
                        "the configuration at " + member.address(),
                        () -> configuration(ensemble, client).voters().equals(expected));
            }
        }
    }

    @Test
    void everyMemberShowsTheConfigurationItStartedWithUnderTheFirstLeadersVersion() {
        Ensemble ensemble = Ensemble.reconfigurable(1, 3, 1);
        for (SimServer member : ensemble.servers()) {
            ScriptedClient client = ensemble.open(member);
            EnsembleConfig shown = configuration(ensemble, client);
            assertThat(shown.version()).isEqualTo(0x100000000L);
            assertThat(shown.voters()).containsExactly(1L, 2L, 3L);
            assertThat(shown.observers()).containsExactly(4L);
            GetData.Response read = ensemble.ok(client, new GetData.Request(CONFIG, false));
            assertThat(read.stat().version()).isEqualTo(-1);
            assertThat(read.stat().mzxid()).isEqualTo(0x100000000L);
        }
    }

    /**
     * Replaces all members. The seed is chosen so that the client receives the reply before the removed leader steps
     * down.
     */
    @Test
    void newMembersReplaceAllOldOnes() {
        Ensemble ensemble = Ensemble.reconfigurable(112, 3, 0);
        ScriptedClient writer = ensemble.open(ensemble.leader());
        ensemble.ok(writer, ScriptedClient.create("/before", 0));
        for (int i = 0; i < 3; i++) {
            SimServer joiner = ensemble.join(true);
            ensemble.await("the joiner serves", joiner::isServing);
            assertThat(joiner.stats().mode()).isEqualTo(ServerMode.FOLLOWER);
        }
        GetData.Response reply = ensemble.ok(ensemble.open(ensemble.follower()), join(4, 5, 6));
        assertThat(EnsembleConfig.parse(new String(reply.data(), StandardCharsets.UTF_8))
                        .voters())
                .containsExactly(1L, 2L, 3L, 4L, 5L, 6L);
        awaitConfiguration(ensemble, 1, 2, 3, 4, 5, 6);
        ensemble.ok(ensemble.open(ensemble.follower()), leave("1,2,3"));
        awaitConfiguration(ensemble, 4, 5, 6);
        for (long old = 1; old <= 3; old++) {
            ensemble.member(old).crash();
        }
        ensemble.awaitAllServing();
        ScriptedClient after = ensemble.open(ensemble.leader());
        ensemble.ok(after, new Exists.Request("/before", false));
        ensemble.ok(after, ScriptedClient.create("/after", 0));
        ensemble.awaitEqual();
    }

    @Test
    void whoWasRemovedFollowsWithoutAVoice() {
        Ensemble ensemble = Ensemble.reconfigurable(3, 4, 0);
        SimServer leader = ensemble.leader();
        ScriptedClient client = ensemble.open(leader);
        ensemble.ok(client, leave(String.valueOf(leader.address())));
        ensemble.await("another leader", () -> ensemble.servers().stream().anyMatch(m -> m.isLeader() && m != leader));
        ensemble.awaitAllServing();
        assertThat(leader.stats().mode()).isEqualTo(ServerMode.FOLLOWER);
        // Three voters are left. If one of them is down, the non-voting member must not count toward the quorum in its
        // place.
        SimServer other = ensemble.servers().stream()
                .filter(m -> m != leader && !m.isLeader())
                .findFirst()
                .orElseThrow();
        other.crash();
        ensemble.awaitAllServing();
        SimServer third = ensemble.servers().stream()
                .filter(m -> m.isUp() && m != leader && !m.isLeader())
                .findFirst()
                .orElseThrow();
        third.crash();
        ensemble.await("no service", () -> ensemble.servers().stream().noneMatch(SimServer::isServing));
    }

    @Test
    void anObserverIsPromotedAndAVoterBecomesAnObserver() {
        Ensemble ensemble = Ensemble.reconfigurable(4, 3, 1);
        SimServer voter = ensemble.follower();
        String change = Ensemble.entry(4, true) + "," + Ensemble.entry(voter.address(), false);
        ensemble.ok(ensemble.open(ensemble.leader()), new Reconfig.Request(change, null, null, -1));
        ensemble.await(
                "both roles",
                () -> ensemble.member(4).isServing()
                        && ensemble.member(4).stats().mode() != ServerMode.OBSERVER
                        && voter.isServing()
                        && voter.stats().mode() == ServerMode.OBSERVER);
        ensemble.awaitAllServing();
        ensemble.awaitEqual();
    }

    private static ErrorCode refusal(Ensemble ensemble, @Nullable String joining, @Nullable String leaving) {
        return ensemble.call(ensemble.open(ensemble.leader()), new Reconfig.Request(joining, leaving, null, -1))
                .error();
    }

    @Test
    void whatCannotBeIsRefusedAndChangesNothing() {
        Ensemble ensemble = Ensemble.reconfigurable(5, 3, 0);
        ScriptedClient client = ensemble.open(ensemble.follower());
        EnsembleConfig before = configuration(ensemble, client);
        assertThat(refusal(ensemble, "server.4=host4:1:2", null)).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(refusal(ensemble, "server.4=host1:2888:9;1", null)).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(refusal(ensemble, "server.1=host2:7:3888;9", null))
                .as("the address of another member")
                .isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(refusal(ensemble, null, "2,3")).as("only one voter left").isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(refusal(ensemble, null, "x")).isEqualTo(ErrorCode.MARSHALLING_ERROR);
        assertThat(refusal(ensemble, "server.x=host4:1:2;3", null)).isEqualTo(ErrorCode.MARSHALLING_ERROR);
        assertThat(refusal(ensemble, "server.4=host4\nx:2888:3888;2181", null))
                .as("a line break in an address")
                .isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(refusal(ensemble, "nonsense", null)).isEqualTo(ErrorCode.BAD_ARGUMENTS);
        assertThat(refusal(ensemble, joiners(4, 5, 6, 7), null))
                .as("four of seven members are down")
                .isEqualTo(ErrorCode.NEW_CONFIG_NO_QUORUM);
        assertThat(ensemble.call(client, new Reconfig.Request(null, "3", null, 7))
                        .error())
                .isEqualTo(ErrorCode.BAD_VERSION);
        assertThat(configuration(ensemble, client)).isEqualTo(before);
        ensemble.ok(client, new Reconfig.Request(null, "9", null, before.version()));
        assertThat(configuration(ensemble, client).version()).isGreaterThan(before.version());
    }

    @Test
    void oneAtATime() {
        Ensemble ensemble = Ensemble.reconfigurable(6, 5, 0);
        SimServer leader = ensemble.leader();
        ScriptedClient first = ensemble.open(leader);
        ScriptedClient second = ensemble.open(leader);
        String followers = ensemble.servers().stream()
                .filter(m -> m != leader)
                .map(m -> String.valueOf(m.address()))
                .findFirst()
                .orElseThrow();
        ensemble.servers().forEach(server -> server.disk().stallUntil(ensemble.now() + Ensemble.TICK));
        ScriptedClient.Call one = first.send(leave(followers));
        ensemble.run(2 * Ensemble.LATENCY);
        ScriptedClient.Call two = second.send(leave(followers));
        ensemble.await("both answers", () -> one.done && two.done);
        assertThat(one.ok()).isTrue();
        assertThat(two.error()).isEqualTo(ErrorCode.RECONFIG_IN_PROGRESS);
    }

    static List<Long> seeds() {
        long from = Long.getLong("baton.seed", 0);
        long count = Long.getLong("baton.seed") != null
                ? 1
                : Long.getLong("baton.seeds", Boolean.getBoolean("baton.extended") ? 8 : 2);
        return LongStream.range(from, from + count).boxed().toList();
    }

    /**
     * Five members take turns in the ensemble, three or four at a time, while they crash, restart and lose connections.
     * No acknowledged write may be lost, all trees must converge, and the ensemble must end up serving with its last
     * configuration.
     */
    @ParameterizedTest
    @MethodSource("seeds")
    void nothingIsLostInRandomChangesAndCrashes(long seed) {
        Ensemble ensemble = Ensemble.reconfigurable(seed, 3, 0);
        ensemble.join(true);
        ensemble.join(true);
        ensemble.awaitAllServing();
        Random random = new Random(seed);
        List<String> acknowledged = new ArrayList<>();
        int changes = 0;
        for (int round = 0; round < 25; round++) {
            disturb(ensemble, random);
            List<ScriptedClient.Call> calls = new ArrayList<>();
            List<String> paths = new ArrayList<>();
            ScriptedClient.Call change = null;
            for (SimServer member : ensemble.servers()) {
                if (!member.isServing()) {
                    continue;
                }
                ScriptedClient client = ensemble.begin(
                        member, new ConnectRequest(0, 0, Ensemble.TIMEOUT_MILLIS, 0, new byte[16], false), 0);
                ensemble.run(60 * Ensemble.MILLI);
                if (!client.isConnected() || client.closed) {
                    continue;
                }
                if (change == null) {
                    change = client.send(randomChange(random));
                }
                String path = "/r" + round + "-" + member.address();
                paths.add(path);
                calls.add(client.send(ScriptedClient.create(path, 0)));
            }
            ensemble.run((50 + random.nextInt(400)) * Ensemble.MILLI);
            for (int i = 0; i < calls.size(); i++) {
                if (calls.get(i).done && calls.get(i).ok()) {
                    acknowledged.add(paths.get(i));
                }
            }
            changes += change != null && change.done && change.ok() ? 1 : 0;
        }
        ensemble.heal();
        for (SimServer member : ensemble.servers()) {
            if (!member.isUp()) {
                restart(ensemble, member, random);
            }
        }
        ensemble.awaitEqual();
        ScriptedClient reader = ensemble.open(ensemble.leader());
        for (String path : acknowledged) {
            ensemble.ok(reader, new Exists.Request(path, false));
        }
        assertThat(configuration(ensemble, reader).voters())
                .contains((long) ensemble.leader().address());
        CHANGES.add(changes);
    }

    /**
     * A member that is a voter only in the pending configuration must not ignore the other voters because their
     * election round is lower than its own.
     */
    @Test
    void aMemberWithoutAVoteTakesTheRoundOfTheVoters() {
        Ensemble ensemble = Ensemble.reconfigurable(32, 3, 0);
        SimServer fourth = ensemble.join(true);
        // Each election increases the member's round, while the voters start from round 1 after their restart.
        for (int i = 0; i < 20; i++) {
            ensemble.awaitAllServing();
            ensemble.network().resetAll(fourth);
            ensemble.await("an election", () -> !fourth.isServing());
        }
        interruptChangeThatNeeds(ensemble, fourth);
        assertThatTheChangeCompletes(ensemble);
    }

    /**
     * A member that is a voter only in the pending configuration must know that, and vote. It must also follow, because
     * the new configuration needs its acknowledgment, and observers send none.
     */
    @Test
    void anObserverVotesAndFollowsIfAPendingConfigurationGivesItAVote() {
        Ensemble ensemble = Ensemble.reconfigurable(1045, 3, 1);
        interruptChangeThatNeeds(ensemble, ensemble.member(4));
        assertThatTheChangeCompletes(ensemble);
    }

    /**
     * Makes the leader propose a configuration with three voters: itself, one follower and the fourth member. Neither
     * that follower nor the fourth member receives the proposal. The follower then dies permanently and the other two
     * old voters restart, so they need the fourth member for a quorum.
     */
    private static void interruptChangeThatNeeds(Ensemble ensemble, SimServer fourth) {
        ensemble.awaitAllServing();
        SimServer leader = ensemble.leader();
        SimServer lost = ensemble.follower(0);
        SimServer leaving = ensemble.follower(1);
        ScriptedClient client = ensemble.open(leader);
        ensemble.awaitEqual();
        ensemble.network().cut(leader, lost);
        ensemble.network().cut(leader, fourth);
        ScriptedClient.Call change = client.send(
                new Reconfig.Request(null, null, joiners(leader.address(), lost.address(), fourth.address()), -1));
        ensemble.run(Ensemble.TICK / 2);
        assertThat(change.done).isFalse();
        lost.losePower();
        leader.losePower();
        leaving.losePower();
        ensemble.heal();
        leader.start();
        leaving.start();
    }

    private static void assertThatTheChangeCompletes(Ensemble ensemble) {
        ensemble.await("a leader", () -> ensemble.servers().stream().anyMatch(SimServer::isLeader));
        ensemble.awaitEqual();
        assertThat(configuration(ensemble, ensemble.open(ensemble.member(4))).voters())
                .hasSize(3)
                .contains(4L);
    }

    /**
     * The next leader still stores the old member list, but must use the new quorum. So must the history checker, or
     * it would report that a commit lacks a quorum.
     */
    @Test
    void aLeaderThatMissedTheCommitOfAChangeUsesTheNewQuorum() {
        Ensemble ensemble = Ensemble.reconfigurable(7, 3, 0);
        SimServer leader = ensemble.leader();
        SimServer leaving = ensemble.follower(0);
        SimServer staying = ensemble.follower(1);
        SimServer joining = ensemble.join(true);
        ensemble.awaitAllServing();
        ScriptedClient client = ensemble.open(leader);
        ensemble.awaitEqual();
        long[] voters = {leader.address(), staying.address(), joining.address()};

        // The checker learns of a commit before the leader's message reaches any follower.
        long before = ensemble.historyChecker().lastZxid();
        client.send(new Reconfig.Request(null, null, joiners(voters), -1));
        ensemble.await("the commit", () -> ensemble.historyChecker().lastZxid() > before);
        ensemble.isolate(leader);
        leader.losePower();
        ensemble.await("another leader", () -> ensemble.servers().stream().anyMatch(SimServer::isLeader));
        assertThat(ensemble.leader().stored().ensemble().active().voters()).containsExactly(1L, 2L, 3L);

        // The two remaining members are a quorum of the new list, but not of the old one.
        awaitConfiguration(ensemble, voters);
        leaving.crash();
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/after", 0));
        ensemble.awaitEqual();
    }

    private static final List<Integer> CHANGES = new ArrayList<>();

    @AfterAll
    static void changesTookPlace() {
        if (CHANGES.size() < 5) {
            return;
        }
        assertThat(CHANGES.stream().mapToInt(Integer::intValue).sum())
                .as("reconfigurations that were acknowledged in " + CHANGES.size() + " runs")
                .isGreaterThanOrEqualTo(CHANGES.size());
    }

    private static Reconfig.Request randomChange(Random random) {
        List<EnsembleMember> chosen = new ArrayList<>();
        for (long id = 1; id <= 5; id++) {
            int part = random.nextInt(4);
            if (part > 0) {
                chosen.add(Ensemble.entry(id, part > 1));
            }
        }
        String all = chosen.stream().map(EnsembleMember::toString).collect(Collectors.joining(","));
        return new Reconfig.Request(null, null, all.isEmpty() ? joiners(1, 2, 3) : all, -1);
    }

    /** A server writes its configuration file last, so a crash may lose the latest changes to it. */
    private static void restart(Ensemble ensemble, SimServer member, Random random) {
        if (random.nextBoolean()) {
            ensemble.resetConfigFile(member);
        }
        member.start();
    }

    private static void disturb(Ensemble ensemble, Random random) {
        SimServer member =
                ensemble.servers().get(random.nextInt(ensemble.servers().size()));
        switch (random.nextInt(6)) {
            case 0, 1 -> {
                if (member.isUp()) {
                    member.crash();
                } else {
                    restart(ensemble, member, random);
                }
            }
            case 2 -> ensemble.isolate(member);
            case 3 -> ensemble.heal();
            case 4 -> {
                for (SimServer down : ensemble.servers()) {
                    if (!down.isUp()) {
                        restart(ensemble, down, random);
                    }
                }
            }
            default -> {
                // No fault is injected in this round.
            }
        }
    }
}
