package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.statemachine.ServerLimits;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that the requests of a resumed session wait for its earlier writes, on whichever member it resumes. */
class ResumedSessionTest {
    private static final Exists.Request EXISTS = new Exists.Request("/lock", false);
    private static final int OBSERVER = 4;

    private static SimServer member(Ensemble ensemble, String role) {
        List<SimServer> followers = ensemble.servers().stream()
                .filter(server -> !server.isLeader() && server.address() != OBSERVER)
                .toList();
        return switch (role) {
            case "leader" -> ensemble.leader();
            case "follower" -> followers.get(0);
            case "other" -> followers.get(1);
            default -> ensemble.member(OBSERVER);
        };
    }

    private static void stallDisks(Ensemble ensemble) {
        ensemble.servers().forEach(server -> server.disk().stallUntil(ensemble.now() + 2 * Ensemble.TICK));
    }

    private static void createAndDisconnect(Ensemble ensemble, ScriptedClient client) {
        client.send(ScriptedClient.create("/lock", 1));
        ensemble.run(20 * Ensemble.MILLI);
        client.drop();
    }

    @ParameterizedTest(name = "from {0} to {1}")
    @CsvSource({
        "leader, leader",
        "leader, follower",
        "leader, observer",
        "follower, leader",
        "follower, follower",
        "follower, other",
        "observer, observer",
        "observer, leader"
    })
    void aReadSeesAWriteThatStillWaitedForTheDisks(String from, String to) {
        Ensemble ensemble = Ensemble.started(3, 3, 1);
        ScriptedClient client = ensemble.open(member(ensemble, from));
        stallDisks(ensemble);
        createAndDisconnect(ensemble, client);

        ScriptedClient again = ensemble.resume(client, member(ensemble, to));

        assertThat(ensemble.call(again, EXISTS).ok()).isTrue();
    }

    /** Returns a disconnected client whose last write is queued at the leader, waiting to be proposed. */
    private static ScriptedClient writeThatWaitsForRoom(Ensemble ensemble) {
        ScriptedClient client = ensemble.open(ensemble.follower());
        ScriptedClient other = ensemble.open(ensemble.follower());
        stallDisks(ensemble);
        for (int i = 0; i < 20; i++) {
            other.send(new SetData.Request("/", new byte[0], -1));
        }
        ensemble.run(20 * Ensemble.MILLI);
        createAndDisconnect(ensemble, client);
        return client;
    }

    private static Ensemble narrowEnsemble() {
        ServerLimits narrow = new ServerLimits(1_000, 4 << 20, 16 << 20, 2, 100_000, 8, 100);
        return Ensemble.started(21, 3, 0, config -> config.withLimits(narrow));
    }

    @Test
    void aReadSeesAWriteThatTheLeaderHadNotProposedYet() {
        Ensemble ensemble = narrowEnsemble();
        ScriptedClient client = writeThatWaitsForRoom(ensemble);

        ScriptedClient again = ensemble.resume(client, ensemble.follower());

        assertThat(ensemble.call(again, EXISTS).ok()).isTrue();
    }

    @Test
    void aWriteThatTheSessionLeftBehindNeverTakesEffectEvenIfItMovesBack() {
        Ensemble ensemble = narrowEnsemble();
        ScriptedClient client = writeThatWaitsForRoom(ensemble);
        ScriptedClient atLeader = ensemble.resume(client, ensemble.leader());

        ScriptedClient back = ensemble.resume(atLeader, ensemble.follower());
        ensemble.ok(back, new Sync.Request("/"));

        assertThat(ensemble.call(back, EXISTS).ok()).isFalse();
    }
}
