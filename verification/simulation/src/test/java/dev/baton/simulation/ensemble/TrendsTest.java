package dev.baton.simulation.ensemble;

import static dev.baton.simulation.ensemble.Ensemble.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.monitoring.Trends;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.server.zab.PeerMessage;
import dev.baton.server.zab.PeerVersion;
import dev.baton.server.zab.ZabConfig;
import dev.baton.server.zab.wire.SideMessage;
import dev.baton.server.zab.wire.SideMessage.Sample;
import dev.baton.server.zab.wire.SideMessage.StateChange;
import dev.baton.server.zab.wire.SideMessage.StateChange.State;
import dev.baton.simulation.net.Network;
import dev.baton.simulation.process.SimServer;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how members exchange metric samples and state changes. */
class TrendsTest {
    private static Trends.Member seen(SimServer by, SimServer member) {
        return by.view().trends().view().stream()
                .filter(one -> one.id() == member.address())
                .findFirst()
                .orElse(new Trends.Member(member.address(), List.of(), List.of()));
    }

    private static List<State> states(SimServer by, SimServer member) {
        return seen(by, member).changes().stream().map(StateChange::state).toList();
    }

    private static ServerConfig with(ServerConfig config, UnaryOperator<ZabConfig> change) {
        return config.withEnsemble(change.apply(Objects.requireNonNull(config.ensemble())));
    }

    /** Runs until each member has taken this many samples, and the last one has reached the others. */
    private static void awaitSamples(Ensemble ensemble, int count) {
        for (int i = 0; i < count; i++) {
            SimServer leader = ensemble.leader();
            Sample before = leader.view().trends().last();
            ensemble.await(
                    "a sample", () -> !Objects.equals(leader.view().trends().last(), before));
        }
        ensemble.run(3 * SECOND);
    }

    @Test
    void eachMemberHasTheSamplesOfAllAlsoBehindAnObserverMaster() {
        Ensemble ensemble = Ensemble.started(
                1, 3, 1, config -> with(config, zab -> zab.withObserverMasterPort(Network.OBSERVER_PORT)));
        awaitSamples(ensemble, 1);
        SimServer busy = ensemble.follower();
        ScriptedClient client = ensemble.open(busy);
        for (int i = 0; i < 20; i++) {
            ensemble.ok(client, ScriptedClient.create("/" + i, 0));
        }
        awaitSamples(ensemble, 1);
        Sample last = Objects.requireNonNull(busy.view().trends().last());
        assertThat(last.requestCount()).isGreaterThanOrEqualTo(21);
        assertThat(last.writeMicros()).isPositive();
        for (SimServer viewer : ensemble.servers()) {
            for (SimServer member : ensemble.servers()) {
                assertThat(seen(viewer, member).samples())
                        .hasSizeGreaterThan(1)
                        .isEqualTo(seen(member, member).samples());
            }
            assertThat(ensemble.events(viewer, "memberLost")).isEmpty();
        }
    }

    @Test
    void allMembersKnowTheStepsOfAFailOverAndARestartedMemberGetsItsPastBack() {
        Ensemble ensemble = Ensemble.started(1, 3, 0);
        awaitSamples(ensemble, 2);
        SimServer old = ensemble.leader();
        List<Sample> before = seen(old, old).samples();
        old.crash();
        ensemble.run(5 * SECOND);
        SimServer follower = ensemble.follower();
        assertThat(states(follower, old)).containsSubsequence(State.LEADING, State.LOST);
        assertThat(states(follower, ensemble.leader()))
                .containsSubsequence(State.FOLLOWING, State.SYNCHRONIZATION, State.LEADING);
        old.start();
        ensemble.awaitAllServing();
        ensemble.run(3 * SECOND);
        assertThat(seen(old, old).samples()).isNotEmpty().containsAll(before);
        assertThat(states(follower, old)).containsSubsequence(State.LOST, State.FOLLOWING);
    }

    /** Samples must not be sent to a member that lacks the feature, since it would close the connection. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aMemberWithoutTheFeatureReceivesNothing(int plain) {
        Ensemble ensemble = Ensemble.started(
                1,
                3,
                0,
                config -> with(config, zab -> zab.self() == plain ? zab.withPeerVersion(PeerVersion.APACHE) : zab));
        awaitSamples(ensemble, 2);
        assertThat(ensemble.member(plain).view().trends().view())
                .singleElement()
                .matches(member -> member.id() == plain);
        for (SimServer server : ensemble.servers()) {
            assertThat(ensemble.events(server, "memberLost")).isEmpty();
        }
    }

    @Test
    void hostileEntriesNeitherGrowTheMemoryNorReplaceSamples() {
        Ensemble ensemble = Ensemble.started(1, 3, 0);
        awaitSamples(ensemble, 1);
        SimServer leader = ensemble.leader();
        long sender = ensemble.follower().address();
        Sample own = Objects.requireNonNull(leader.view().trends().last());
        for (long i = -400; i < 400; i++) {
            long time = own.wallMillis() + i * Trends.INTERVAL_MILLIS;
            List<SideMessage> entries = List.of(
                    new Sample(
                            own.member(),
                            time,
                            -1,
                            -7,
                            Long.MAX_VALUE,
                            0,
                            -1,
                            SideMessage.Resources.UNKNOWN,
                            new TreeMap<>()),
                    new Sample(
                            1000 + i, own.wallMillis(), 0, 0, 0, 0, 0, SideMessage.Resources.UNKNOWN, new TreeMap<>()),
                    new Sample(
                            sender, Long.MIN_VALUE + i, 0, 0, 0, 0, 0, SideMessage.Resources.UNKNOWN, new TreeMap<>()),
                    new StateChange(sender, time, State.ELECTION, i),
                    new StateChange(1000 + i, time, State.LOST, i));
            leader.step(server -> entries.forEach(entry -> server.received(sender, entry.encode())));
        }
        ensemble.run(SECOND);
        assertThat(seen(leader, leader).samples()).hasSize(Trends.SAMPLE_COUNT).contains(own);
        assertThat(leader.view().trends().view())
                .hasSize(3)
                .allMatch(member -> member.changes().size() <= 64);
        assertThat(leader.isLeader()).isTrue();
    }

    @Test
    void aMalformedSideMessageClosesOnlyItsConnection() {
        Ensemble ensemble = Ensemble.started(1, 3, 0);
        SimServer leader = ensemble.leader();
        HostileMember hostile = ensemble.takeOver(ensemble.follower(), heard -> {});
        ensemble.run(SECOND);
        hostile.connect(leader, Network.QUORUM_PORT);
        int version = PeerMessage.LearnerInfo.PROTOCOL_VERSION;
        PeerMessage introduction =
                new PeerMessage.LearnerInfo(false, 0, hostile.address(), version, 0, PeerVersion.CURRENT);
        PeerMessage truncatedSample = new PeerMessage.Side(new byte[] {0, 0, 0, 7});
        hostile.send(leader, Network.QUORUM_PORT, HostileMember.encode(introduction));
        hostile.send(leader, Network.QUORUM_PORT, HostileMember.encode(truncatedSample));
        ensemble.run(100 * Ensemble.MILLI);
        assertThat(ensemble.events(leader, "ensembleProblem["))
                .anyMatch(event -> event.contains("its side message cannot be read"));
        assertThat(hostile.isConnected(leader, Network.QUORUM_PORT)).isFalse();
        assertThat(leader.isLeader()).isTrue();
        assertThat(leader.stats().syncedFollowerCount()).isEqualTo(1);
    }
}
