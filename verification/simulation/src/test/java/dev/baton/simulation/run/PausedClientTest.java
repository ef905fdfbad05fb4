package dev.baton.simulation.run;

import static dev.baton.simulation.context.SimContext.MILLI;
import static dev.baton.simulation.context.SimContext.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.event.ConnectionStateChange;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.SimClient;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.net.Network;
import dev.baton.wire.op.Exists;
import org.junit.jupiter.api.Test;

/** Tests a simulated client process that is paused while it replaces its client. */
class PausedClientTest {
    private static final Program IDLE = new Program() {
        @Override
        public void begin() {}

        @Override
        public void onState(ConnectionStateChange change) {}
    };

    private final SimContext context = new SimContext(1, false);
    private final Network network = new Network(context, MILLI);

    private SimClient process(int address, SimClient server) {
        return new SimClient(
                context,
                network,
                host -> server,
                address,
                self -> SimOptions.draw(1).session(context.chance("servers")),
                self -> IDLE,
                60 * SECOND,
                SECOND);
    }

    @Test
    void theCallbacksOfAClosedClientDoNotReachItsSuccessor() {
        SimClient neverStarted = process(1, null);
        SimClient client = process(2, neverStarted);
        client.start();
        client.attach(callback -> client.after(MILLI, callback), change -> {}, Runnable::run, change -> {});
        client.submit(new Exists.Request("/", false), "/", (response, zxid, error) -> {});
        client.close();

        client.pause(2 * SECOND);
        boolean more = true;
        while (more) {
            more = context.events().step(3 * SECOND);
        }

        assertThat(client.incarnation()).isEqualTo(2);
        assertThat(client.outstanding()).isZero();
    }
}
