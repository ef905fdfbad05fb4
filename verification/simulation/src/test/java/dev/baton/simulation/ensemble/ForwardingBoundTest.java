package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.stats.Counter;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Create;
import dev.baton.wire.session.ConnectRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the bound on the writes that one learner sends to its leader. */
class ForwardingBoundTest {
    private static final int CLIENTS = 8;
    private static final int EACH = 30;
    private static final int BYTES = 10_000;
    private static final int BYTES_MAX = 50 * BYTES;

    private static final ServerLimits LIMITS = new ServerLimits(1_000, 4 << 20, 16 << 20, 4_096, BYTES_MAX, 8, 100);

    /** After an outage, all clients return at the same time. */
    @Test
    void aLearnerAsksForNoMoreSessionsThanFitAndForTheRestInTheirTurn() {
        int openingBytes = 260;
        ServerLimits limits = new ServerLimits(1_000, 4 << 20, 16 << 20, 4_096, 10 * openingBytes, 8, 100);
        Ensemble ensemble = Ensemble.started(3, 3, 0, config -> config.withLimits(limits));
        SimServer leader = ensemble.leader();
        SimServer follower = ensemble.follower();
        long before = leader.view().serverStats().counters().get(Counter.WRITES);
        // Keep the leader's commits from reaching the follower.
        ensemble.network().cut(leader, follower);
        List<ScriptedClient> clients = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            clients.add(ensemble.begin(
                    follower, new ConnectRequest(0, 0, Ensemble.TIMEOUT_MILLIS, 0, new byte[16], false), 0));
        }
        ensemble.run(200 * Ensemble.MILLI);
        assertThat(leader.view().serverStats().counters().get(Counter.WRITES) - before)
                .isBetween(5L, 11L);
        ensemble.heal();
        ensemble.await("all sessions", () -> clients.stream().allMatch(client -> client.session != null));
    }

    @Test
    void aLearnerSendsNoMoreThanFitsAndTheRestInItsTurn() {
        Ensemble ensemble = Ensemble.started(3, 3, 0, config -> config.withLimits(LIMITS));
        SimServer follower = ensemble.follower();
        List<ScriptedClient> clients = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            clients.add(ensemble.open(follower));
        }
        long before = follower.view().serverStats().counters().get(Counter.WRITES);
        // Keep the leader's commits from reaching the follower.
        ensemble.network().cut(ensemble.leader(), follower);
        List<ScriptedClient.Call> calls = new ArrayList<>();
        for (ScriptedClient client : clients) {
            for (int n = 0; n < EACH; n++) {
                calls.add(client.send(new Create.Request("/n" + calls.size(), new byte[BYTES], Acl.OPEN, 0)));
            }
        }
        ensemble.run(200 * Ensemble.MILLI);
        assertThat(follower.view().serverStats().counters().get(Counter.WRITES) - before)
                .as("forwarded writes out of " + calls.size())
                .isBetween(40L, 50L);
        ensemble.heal();
        ensemble.await("all answers", () -> calls.stream().allMatch(call -> call.done));
        assertThat(calls).allMatch(ScriptedClient.Call::ok);
        assertThat(clients).allMatch(ScriptedClient::isConnected);
        ensemble.awaitEqual();
    }
}
