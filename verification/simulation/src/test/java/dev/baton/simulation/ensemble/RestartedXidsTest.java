package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

/** Tests clients that restart their xids from 1 on each connection of a session, as kazoo does. */
class RestartedXidsTest {
    private static final int PROPOSALS = 2;
    private static final ServerLimits LIMITS =
            new ServerLimits(1_024, 4 << 20, 16 << 20, PROPOSALS, 64 << 20, 128, 65_536);

    @Test
    void aClientThatReconnectsGetsNoReplyToItsOlderWrite() {
        reconnect(1, ensemble -> ensemble.follower(0));
    }

    @Test
    void aClientThatMovesToAnotherFollowerGetsNoReplyToItsOlderWrite() {
        reconnect(2, ensemble -> ensemble.follower(1));
    }

    @Test
    void aClientThatMovesToTheLeaderGetsNoReplyToItsOlderWrite() {
        reconnect(3, Ensemble::leader);
    }

    /**
     * The client moves to an observer that has not seen its earlier write yet, since observers receive only committed
     * transactions. That write's result must not be taken as the reply to a new request.
     */
    @Test
    void aClientThatMovesToAnObserverGetsNoReplyToItsOlderWrite() {
        Ensemble ensemble = Ensemble.started(5, 3, 1);
        ScriptedClient first = ensemble.open(ensemble.leader());
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/leader", 0));
        ensemble.awaitEqual();
        ensemble.servers().forEach(server -> server.disk().slow(200 * Ensemble.MILLI));
        ScriptedClient.Call old = first.send(ScriptedClient.create("/old", 0));
        ensemble.run(10 * Ensemble.MILLI);
        ScriptedClient second = resumeWithXidOne(ensemble, first, ensemble.member(4));
        ScriptedClient.Call call = ensemble.call(second, ScriptedClient.create("/leader", 0));
        assertThat(call.xid).isEqualTo(old.xid);
        assertThat(call.error()).isEqualTo(ErrorCode.NODE_EXISTS);
        assertThat(old.lost).isTrue();
        ensemble.ok(second, new Exists.Request("/old", false));
    }

    @Test
    void anOlderRequestToCloseTheSessionEndsTheNewConnection() {
        Ensemble ensemble = Ensemble.started(4, 3, 0, config -> config.withLimits(LIMITS));
        ScriptedClient first = ensemble.open(ensemble.follower());
        ScriptedClient.Call old = sendWhileTheLeaderIsFull(ensemble, first, new CloseSession.Request());
        ScriptedClient second = resumeWithXidOne(ensemble, first, ensemble.follower());
        assertThat(second.isConnected()).isTrue();
        ensemble.await("the session to end", () -> second.closed);
        assertThat(second.closeReason).isEqualTo(CloseReason.SESSION_EXPIRED);
        assertThat(old.lost).isTrue();
    }

    /**
     * Reconnects a client whose first write on the new connection has the same xid as a write that is still pending.
     * The new write is one that must fail, so a mixed-up reply is detected.
     */
    private static void reconnect(long seed, Function<Ensemble, SimServer> target) {
        Ensemble ensemble = Ensemble.started(seed, 3, 0, config -> config.withLimits(LIMITS));
        ensemble.ok(ensemble.open(ensemble.leader()), ScriptedClient.create("/leader", 0));
        ScriptedClient first = ensemble.open(ensemble.follower(0));
        ScriptedClient.Call old = sendWhileTheLeaderIsFull(ensemble, first, ScriptedClient.create("/old", 0));
        ScriptedClient second = resumeWithXidOne(ensemble, first, target.apply(ensemble));
        ScriptedClient.Call call = ensemble.call(second, ScriptedClient.create("/leader", 0));
        assertThat(call.xid).isEqualTo(old.xid);
        assertThat(call.error()).isEqualTo(ErrorCode.NODE_EXISTS);
        ensemble.await("the older write to complete", () -> old.done);
        assertThat(old.lost).isTrue();
        ensemble.ok(second, new Exists.Request("/leader", false));
        ensemble.awaitEqual();
    }

    private static ScriptedClient.Call sendWhileTheLeaderIsFull(
            Ensemble ensemble, ScriptedClient client, OpRequest request) {
        ScriptedClient other = ensemble.open(ensemble.leader());
        ensemble.servers().forEach(server -> server.disk().slow(200 * Ensemble.MILLI));
        for (int i = 0; i < 2 * PROPOSALS; i++) {
            other.send(ScriptedClient.create("/fill" + i, 0));
        }
        ensemble.run(5 * Ensemble.MILLI);
        ScriptedClient.Call call = client.send(request);
        ensemble.run(10 * Ensemble.MILLI);
        assertThat(call.done).isFalse();
        return call;
    }

    private static ScriptedClient resumeWithXidOne(Ensemble ensemble, ScriptedClient earlier, SimServer server) {
        ConnectRequest resume =
                new ConnectRequest(0, 0, Ensemble.TIMEOUT_MILLIS, earlier.id(), earlier.session.password(), false);
        ScriptedClient client = ensemble.begin(server, resume, 0);
        ensemble.await("the resumed session", () -> client.session != null || client.closed);
        return client;
    }
}
