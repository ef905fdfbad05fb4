package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.ServerLimits;
import dev.baton.server.zab.PeerMessage;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that overload slows writers down, and neither starves a client, delays expiry nor costs a member. */
class OverloadTest {
    private static final long SYNC_NANOS = 20 * Ensemble.MILLI;
    private static final int WRITES = 900;
    private static final SetData.Request WRITE = new SetData.Request("/", new byte[0], -1);

    private static Ensemble narrowEnsemble(int proposalsMax) {
        ServerLimits narrow = new ServerLimits(1_000, 4 << 20, 16 << 20, proposalsMax, 1 << 20, 8, 100);
        return Ensemble.started(7, 3, 0, config -> config.withLimits(narrow));
    }

    /**
     * Sends enough writes to keep the leader at its limit of proposals in flight for much longer than a session
     * timeout. Returns the last write.
     */
    private static ScriptedClient.Call flood(Ensemble ensemble, SimServer member) {
        List<ScriptedClient> writers = List.of(ensemble.open(member), ensemble.open(member));
        ensemble.servers().forEach(server -> server.disk().slow(SYNC_NANOS));
        ScriptedClient.Call last = null;
        for (int i = 0; i < WRITES; i++) {
            last = writers.get(i % 2).send(WRITE);
        }
        ensemble.run(SYNC_NANOS);
        return last;
    }

    @Test
    void clientsOfAFollowerWriteAndConnectDuringAFloodAtTheLeader() {
        Ensemble ensemble = narrowEnsemble(1);
        ScriptedClient client = ensemble.open(ensemble.follower());
        ScriptedClient.Call flood = flood(ensemble, ensemble.leader());

        long begin = ensemble.now();
        ensemble.ok(client, WRITE);
        ensemble.open(ensemble.follower());

        assertThat(ensemble.now() - begin).isLessThan(15 * SYNC_NANOS);
        assertThat(flood.done).isFalse();
    }

    @Test
    void aClientOfTheLeaderWritesDuringAFloodAtAFollowerThatNeverLeavesMuchRoom() {
        Ensemble ensemble = narrowEnsemble(4);
        SimServer leader = ensemble.leader();
        SimServer follower = ensemble.follower();
        ScriptedClient client = ensemble.open(leader);
        flood(ensemble, follower);
        // Cut the followers off. From now on, the test sends the follower's ACKs itself, one proposal at a time.
        ensemble.network().cut(ensemble.follower(1), leader);
        ensemble.network().cut(follower, leader);
        ensemble.run(3 * SYNC_NANOS);

        ScriptedClient.Call write = client.send(WRITE);
        for (int i = 0; i < 8; i++) {
            ensemble.run(SYNC_NANOS);
            PeerMessage.Ack next = new PeerMessage.Ack(leader.view().digest().zxid() + 1);
            leader.step(server -> server.received(follower.address(), next));
        }

        assertThat(write.ok()).isTrue();
    }

    @Test
    void aLeaseRenewalDoesNotWaitForTheWritesOfOtherClientsOfItsMember() {
        Ensemble ensemble = narrowEnsemble(4);
        ScriptedClient client = ensemble.open(ensemble.follower());
        flood(ensemble, ensemble.follower());

        long begin = ensemble.now();
        ensemble.ok(client, new Sync.Request("/"));

        assertThat(ensemble.now() - begin).isLessThan(10 * SYNC_NANOS);
    }

    @Test
    void aSilentSessionExpiresOnTimeDuringAFlood() {
        Ensemble ensemble = narrowEnsemble(4);
        ScriptedClient silent = ensemble.open(ensemble.leader());
        ScriptedClient witness = ensemble.open(ensemble.leader());
        ensemble.ok(silent, ScriptedClient.create("/lock", 1));
        silent.pinging = false;
        ScriptedClient.Call flood = flood(ensemble, ensemble.follower());

        ensemble.run(Ensemble.TIMEOUT_MILLIS * Ensemble.MILLI + 3 * Ensemble.TICK);

        assertThat(ensemble.call(witness, new Exists.Request("/lock", false)).ok())
                .isFalse();
        assertThat(flood.done).isFalse();
    }

    @Tag("extended")
    @ParameterizedTest(name = "slow disks: {0}")
    @ValueSource(strings = {"all", "follower", "leader"})
    void aBurstOfLargeWritesCostsNoMember(String slow) {
        Ensemble ensemble = Ensemble.started(7, 3, 0);
        ScriptedClient writer = ensemble.open(ensemble.leader());
        List<ScriptedClient> clients =
                ensemble.servers().stream().map(ensemble::open).toList();
        List<SimServer> slowed = slow.equals("all")
                ? ensemble.servers()
                : List.of(slow.equals("leader") ? ensemble.leader() : ensemble.follower());
        slowed.forEach(server -> server.disk().slow(Ensemble.TICK / 4));
        List<ScriptedClient.Call> calls = new ArrayList<>();
        SetData.Request large = new SetData.Request("/", new byte[1_000_000], -1);
        for (int i = 0; i < 90; i++) {
            calls.add(writer.send(large));
        }

        ensemble.await("all replies", () -> calls.stream().allMatch(call -> call.done));

        assertThat(calls).allMatch(ScriptedClient.Call::ok);
        assertThat(clients).noneMatch(client -> client.closed);
    }
}
