package dev.baton.simulation.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.server.statemachine.CloseReason;
import dev.baton.server.statemachine.ServerLimits;
import dev.baton.simulation.process.SimServer;
import dev.baton.wire.op.Create;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests clients whose sockets the server does not read while it owes them replies. The server cannot hear such a
 * client, so its session must not expire during that time.
 */
class HeldBackTest {
    private static final int MANY = 12;
    private static final int ROOMY = 1 << 20;
    private static final ServerLimits FEW_IN_FLIGHT = new ServerLimits(8, 4 << 20, 16 << 20, 4_096, ROOMY, 8, 100);
    private static final ServerLimits FEW_PROPOSED = new ServerLimits(1_000, 4 << 20, 16 << 20, 8, 8 * 256, 8, 100);

    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void itsSessionDoesNotExpire(boolean leader, boolean inFlight) {
        ServerLimits limits = inFlight ? FEW_IN_FLIGHT : FEW_PROPOSED;
        Ensemble ensemble = Ensemble.started(5, 3, 0, config -> config.withLimits(limits));
        ScriptedClient client = ensemble.open(leader ? ensemble.leader() : ensemble.follower());
        stall(ensemble, true);
        List<ScriptedClient.Call> calls = new ArrayList<>();
        for (int i = 0; i < MANY; i++) {
            // Make the server stop reading, either through the number of waiting requests or through their size.
            byte[] data = new byte[inFlight ? 0 : 50_000];
            calls.add(client.send(new Create.Request("/n" + i, data, Acl.OPEN, 0)));
        }
        // Stop pinging, since the server is not reading from this client anyway.
        client.pinging = false;
        ensemble.run(5 * Ensemble.TIMEOUT_MILLIS * Ensemble.MILLI);
        assertThat(calls).noneMatch(call -> call.done);
        stall(ensemble, false);
        ensemble.await("all answers", () -> calls.stream().allMatch(call -> call.done));
        assertThat(calls).allMatch(ScriptedClient.Call::ok);
        long answered = ensemble.now();
        ensemble.await("the session to expire once the client could be heard but stays silent", () -> client.closed);
        assertThat(client.closeReason).isEqualTo(CloseReason.SESSION_EXPIRED);
        assertThat(ensemble.now() - answered)
                .as("the timeout starts after the replies")
                .isGreaterThanOrEqualTo(Ensemble.TIMEOUT_MILLIS * Ensemble.MILLI * 9 / 10);
    }

    /** Stops or resumes the leader's proposals to all other members. Pings always get through. */
    private static void stall(Ensemble ensemble, boolean begins) {
        SimServer leader = ensemble.leader();
        for (SimServer member : ensemble.servers()) {
            if (member != leader) {
                ensemble.congest(member, begins);
            }
        }
    }
}
