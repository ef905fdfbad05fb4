package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.ServerConfig;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Exists;
import dev.baton.wire.session.ConnectRequest;
import org.junit.jupiter.api.Test;

/** Tests {@code leaderServes=no}. */
class LeaderServesTest {
    private static ServerConfig withoutClientsAtLeader(ServerConfig config) {
        ServerConfig.Features old = config.features();
        return config.withFeatures(new ServerConfig.Features(
                old.extendedTypes(),
                old.enforceQuota(),
                old.reconfig(),
                old.readOnlyMode(),
                old.votersMin(),
                /* leaderServes= */ false,
                old.multiAddress(),
                old.protectRoot()));
    }

    @Test
    void theLeaderRefusesNewAndResumedSessions() {
        Ensemble ensemble = Ensemble.started(1, 3, 0, LeaderServesTest::withoutClientsAtLeader);
        ScriptedClient fresh = ensemble.begin(
                ensemble.leader(), new ConnectRequest(0, 0, Ensemble.TIMEOUT_MILLIS, 0, new byte[16], false), 0);
        ensemble.await("the connection to close", () -> fresh.closed);
        assertThat(fresh.session).isNull();
        assertThat(fresh.closeReason).isEqualTo(CloseReason.LEADER_REFUSES_CLIENTS);

        ScriptedClient client = ensemble.open(ensemble.follower());
        ScriptedClient resumed = ensemble.resume(client, ensemble.leader());
        assertThat(resumed.session)
                .as("no reply says that the session has expired")
                .isNull();
        ensemble.ok(client, ScriptedClient.create("/a", 0));
        assertThat(ensemble.leader().stats().isReady()).isTrue();
    }

    @Test
    void aFormerLeaderAcceptsClientsAndTheNextOneDoesNot() {
        Ensemble ensemble = Ensemble.started(2, 3, 0, LeaderServesTest::withoutClientsAtLeader);
        SimServer former = ensemble.leader();
        SimServer next = ensemble.follower();
        ScriptedClient client = ensemble.open(next);
        ensemble.ok(client, ScriptedClient.create("/ephemeral", 1));
        former.step(server -> server.moveLeader(next.address()));
        ensemble.await("the move", next::isLeader);
        ensemble.awaitAllServing();
        assertThat(ensemble.resume(client, next).closeReason).isEqualTo(CloseReason.LEADER_REFUSES_CLIENTS);
        ensemble.ok(ensemble.resume(client, former), new Exists.Request("/ephemeral", false));
    }

    @Test
    void theOnlyMemberAcceptsClients() {
        Ensemble ensemble = Ensemble.started(3, 1, 0, LeaderServesTest::withoutClientsAtLeader);
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/a", 0));
    }
}
