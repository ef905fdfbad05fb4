package dev.baton.simulation.ensemble;

import static dev.baton.server.statemachine.SessionPolicy.Local.FIXED;
import static dev.baton.server.statemachine.SessionPolicy.Local.NONE;
import static dev.baton.server.statemachine.SessionPolicy.Local.UPGRADED;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.SessionPolicy;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.Multi;
import dev.baton.wire.op.MultiResult;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests local sessions, which only one member knows, with production servers in virtual time. Each test runs against
 * both a learner and the leader.
 */
class LocalSessionsTest {
    private static final int EPHEMERAL = 1;

    private static Ensemble ensemble(SessionPolicy.Local local) {
        return Ensemble.started(
                11, 3, 1, config -> config.withSessions(config.sessions().withLocal(local)));
    }

    private static SimServer home(Ensemble ensemble, boolean leader) {
        return leader ? ensemble.leader() : ensemble.follower();
    }

    private static SimServer elsewhere(Ensemble ensemble, SimServer home) {
        return ensemble.servers().stream().filter(m -> m != home).findFirst().orElseThrow();
    }

    private static int localCount(SimServer member) {
        return member.view().serverStats().localSessionCount();
    }

    private static List<String> endsOf(Ensemble ensemble, ScriptedClient client, SimServer member, boolean expired) {
        return ensemble.events(member, "sessionEnded[" + client.id() + ", " + expired);
    }

    private static long zxid(Ensemble ensemble) {
        ensemble.awaitEqual();
        return ensemble.leader().view().digest().zxid();
    }

    private static boolean isKnown(Ensemble ensemble, ScriptedClient client, SimServer at) {
        // A member that is behind the client's last zxid does not reply at all.
        ensemble.awaitEqual();
        ScriptedClient again = ensemble.resume(client, at);
        boolean known = again.session != null && again.session.sessionId() == client.id();
        assertThat(known || again.session != null && again.session.sessionId() == 0)
                .as("a reply from the server")
                .isTrue();
        return known;
    }

    private static boolean exists(Ensemble ensemble, String path) {
        return ensemble.call(ensemble.open(ensemble.leader()), new Exists.Request(path, false))
                .ok();
    }

    @ParameterizedTest
    @EnumSource(SessionPolicy.Local.class)
    void beginningAndEndAreTransactionsOnlyWithoutThem(SessionPolicy.Local local) {
        Ensemble ensemble = ensemble(local);
        ScriptedClient first = ensemble.open(ensemble.leader());
        ensemble.ok(first, ScriptedClient.create("/first", 0));
        ensemble.call(first, new CloseSession.Request());
        long before = zxid(ensemble);
        for (SimServer member : ensemble.servers()) {
            ScriptedClient client = ensemble.open(member);
            assertThat(localCount(member)).isEqualTo(local == NONE ? 0 : 1);
            assertThat(ensemble.call(client, new CloseSession.Request()).ok()).isTrue();
            ensemble.await("the connection to close", () -> client.closed);
            assertThat(client.closeReason).isEqualTo(CloseReason.SESSION_CLOSED);
            assertThat(localCount(member)).isZero();
            assertThat(endsOf(ensemble, client, member, false)).hasSize(1);
            assertThat(isKnown(ensemble, client, member)).isFalse();
        }
        assertThat(zxid(ensemble) - before).isEqualTo(local == NONE ? 8 : 0);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itReadsAndWritesAndIsResumedAtItsMemberOnly(boolean leader) {
        Ensemble ensemble = ensemble(FIXED);
        SimServer home = home(ensemble, leader);
        ScriptedClient client = ensemble.open(home);
        ensemble.ok(client, ScriptedClient.create("/a", 0));
        ensemble.ok(client, new Exists.Request("/a", false));
        assertThat(isKnown(ensemble, client, elsewhere(ensemble, home))).isFalse();
        ensemble.ok(client, ScriptedClient.create("/b", 0));
        client.drop();
        ScriptedClient again = ensemble.resume(client, home);
        assertThat(again.id()).isEqualTo(client.id());
        ensemble.ok(again, ScriptedClient.create("/c", 0));
        assertThat(exists(ensemble, "/c")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void withoutUpgradingAnEphemeralNodeIsRefusedAndTheSessionGoesOn(boolean leader) {
        Ensemble ensemble = ensemble(FIXED);
        ScriptedClient client = ensemble.open(home(ensemble, leader));
        ScriptedClient.Call first = client.send(ScriptedClient.create("/a", 0));
        ScriptedClient.Call refused = client.send(ScriptedClient.create("/e", EPHEMERAL));
        ScriptedClient.Call multi = client.send(
                new Multi.Request(List.of(ScriptedClient.create("/m", 0), ScriptedClient.create("/e", EPHEMERAL))));
        ScriptedClient.Call last = client.send(ScriptedClient.create("/b", 0));
        ensemble.await("all answers", () -> last.done);
        assertThat(first.ok()).isTrue();
        assertThat(refused.error()).isEqualTo(ErrorCode.EPHEMERAL_ON_LOCAL_SESSION);
        assertThat(((Multi.Response) multi.body).results())
                .containsExactly(MultiResult.error(0), MultiResult.error(-120));
        assertThat(last.ok()).isTrue();
        ensemble.awaitEqual();
        assertThat(exists(ensemble, "/e")).isFalse();
        assertThat(exists(ensemble, "/m")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theFirstEphemeralNodeMakesItOneOfTheEnsemble(boolean leader) {
        Ensemble ensemble = ensemble(UPGRADED);
        SimServer home = home(ensemble, leader);
        ScriptedClient client = ensemble.open(home);
        ScriptedClient.Call plain = client.send(ScriptedClient.create("/a", 0));
        ScriptedClient.Call first = client.send(ScriptedClient.create("/e", EPHEMERAL));
        ScriptedClient.Call second = client.send(ScriptedClient.create("/f", EPHEMERAL));
        ensemble.await("the answers", () -> second.done);
        assertThat(plain.ok() && first.ok() && second.ok()).isTrue();
        assertThat(localCount(home)).isZero();
        client.drop();
        ensemble.awaitEqual();
        ScriptedClient moved = ensemble.resume(client, elsewhere(ensemble, home));
        assertThat(moved.id()).isEqualTo(client.id());
        ensemble.run(5 * Ensemble.SECOND);
        assertThat(moved.closed).as("the client still sends pings").isFalse();
        assertThat(exists(ensemble, "/e")).isTrue();
        assertThat(ensemble.call(moved, new CloseSession.Request()).ok()).isTrue();
        ensemble.awaitEqual();
        assertThat(exists(ensemble, "/e") || exists(ensemble, "/f")).isFalse();
        assertThat(exists(ensemble, "/a")).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anUpgradedSessionExpiresByTheLeadersClockWithItsNodes(boolean leader) {
        Ensemble ensemble = ensemble(UPGRADED);
        ScriptedClient client = ensemble.open(home(ensemble, leader));
        ensemble.ok(client, new Multi.Request(List.of(ScriptedClient.create("/e", EPHEMERAL))));
        ensemble.run(3 * Ensemble.SECOND);
        assertThat(exists(ensemble, "/e")).as("pinged").isTrue();
        client.pinging = false;
        ensemble.await("its end", () -> client.closed);
        assertThat(client.closeReason).isEqualTo(CloseReason.SESSION_EXPIRED);
        ensemble.awaitEqual();
        assertThat(exists(ensemble, "/e")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void beginningAndEndMayBePipelined(boolean leader) {
        Ensemble ensemble = ensemble(UPGRADED);
        ScriptedClient client = ensemble.open(home(ensemble, leader));
        ScriptedClient.Call create = client.send(ScriptedClient.create("/e", EPHEMERAL));
        ScriptedClient.Call close = client.send(new CloseSession.Request());
        ensemble.await("both answers", () -> close.done);
        assertThat(create.ok() && close.ok()).isTrue();
        ensemble.awaitEqual();
        assertThat(exists(ensemble, "/e")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void itsMemberEndsItWhenItIsNotHeardOf(boolean leader) {
        Ensemble ensemble = ensemble(FIXED);
        SimServer home = home(ensemble, leader);
        ScriptedClient client = ensemble.open(home);
        long before = zxid(ensemble);
        ensemble.run(5 * Ensemble.SECOND);
        assertThat(client.closed).as("pinged").isFalse();
        client.pinging = false;
        long silentFrom = ensemble.now();
        ensemble.await("its end", () -> client.closed);
        assertThat(client.closeReason).isEqualTo(CloseReason.SESSION_EXPIRED);
        // The last ping may be a third of the timeout old.
        assertThat((ensemble.now() - silentFrom) / Ensemble.MILLI)
                .isBetween(Ensemble.TIMEOUT_MILLIS * 2L / 3 - 100, Ensemble.TIMEOUT_MILLIS + 300L);
        assertThat(localCount(home)).isZero();
        assertThat(endsOf(ensemble, client, home, true)).hasSize(1);
        assertThat(isKnown(ensemble, client, home)).isFalse();
        assertThat(zxid(ensemble)).as("no transaction").isEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorEndsItAtItsMember(boolean leader) {
        Ensemble ensemble = ensemble(FIXED);
        SimServer home = home(ensemble, leader);
        ScriptedClient client = ensemble.open(home);
        ensemble.expire(client, elsewhere(ensemble, home));
        ensemble.run(Ensemble.SECOND);
        assertThat(client.closed).as("only the session's own member knows it").isFalse();
        ensemble.expire(client, home);
        ensemble.await("its end", () -> client.closed);
        assertThat(client.closeReason).isEqualTo(CloseReason.SESSION_EXPIRED);
    }

    @ParameterizedTest
    @EnumSource(names = {"FIXED", "UPGRADED"})
    void anotherLeaderKnowsThoseOfTheEnsembleOnly(SessionPolicy.Local local) {
        Ensemble ensemble = ensemble(local);
        SimServer follower = ensemble.follower();
        ScriptedClient local1 = ensemble.open(follower);
        ScriptedClient other = ensemble.open(follower);
        if (local == UPGRADED) {
            ensemble.ok(other, ScriptedClient.create("/e", EPHEMERAL));
        }
        ensemble.leader().crash();
        ensemble.await("both connections to close", () -> local1.closed && other.closed);
        ensemble.awaitAllServing();
        assertThat(isKnown(ensemble, local1, follower)).isFalse();
        assertThat(isKnown(ensemble, other, follower)).isEqualTo(local == UPGRADED);
        assertThat(exists(ensemble, "/e")).isEqualTo(local == UPGRADED);
    }

    /**
     * The leader treats an unknown session as local to another member, unless it was a global session that has been
     * closed.
     */
    @ParameterizedTest
    @EnumSource(names = {"NONE", "UPGRADED"})
    void whatAnEndedSessionAsksForIsNotDone(SessionPolicy.Local local) {
        Ensemble ensemble = ensemble(local);
        SimServer leader = ensemble.leader();
        SimServer follower = ensemble.follower();
        ScriptedClient client = ensemble.open(follower);
        ensemble.ok(client, ScriptedClient.create("/e", EPHEMERAL));
        ensemble.network().cut(leader, follower);
        ensemble.expire(client, leader);
        ensemble.await(
                "the leader to close the session",
                () -> leader.view().serverStats().ephemeralCount() == 0);
        ScriptedClient.Call late = client.send(ScriptedClient.create("/late", 0));
        ensemble.run(100 * Ensemble.MILLI);
        assertThat(late.done).as("the follower has not seen the session close").isFalse();
        ensemble.heal();
        ensemble.awaitEqual();
        assertThat(late.ok()).isFalse();
        assertThat(exists(ensemble, "/late")).isFalse();
    }

    /**
     * A closed session must not be able to write through a lagging member. Pings overtake the proposals that a learner
     * cannot receive yet, so the learner may lag for an unlimited time.
     */
    @ParameterizedTest
    @EnumSource(names = {"NONE", "UPGRADED"})
    void norWhatItAsksForThroughAMemberThatLagsForLong(SessionPolicy.Local local) {
        Ensemble ensemble = ensemble(local);
        SimServer leader = ensemble.leader();
        SimServer observer = ensemble.member(4);
        ScriptedClient client = ensemble.open(observer);
        ScriptedClient other = ensemble.open(observer);
        ensemble.ok(client, ScriptedClient.create("/e", EPHEMERAL));
        ensemble.ok(other, ScriptedClient.create("/f", EPHEMERAL));
        ensemble.congest(observer, true);
        for (ScriptedClient each : List.of(client, other)) {
            ensemble.expire(each, leader);
            ensemble.run(3 * Ensemble.SECOND);
        }
        assertThat(leader.view().serverStats().ephemeralCount()).isZero();
        ScriptedClient.Call late = client.send(ScriptedClient.create("/late", 0));
        ensemble.run(Ensemble.SECOND);
        assertThat(late.done || client.closed)
                .as("the observer has not seen the session close")
                .isFalse();
        ensemble.congest(observer, false);
        ensemble.awaitEqual();
        assertThat(late.ok()).isFalse();
        assertThat(exists(ensemble, "/late")).isFalse();
    }
}
