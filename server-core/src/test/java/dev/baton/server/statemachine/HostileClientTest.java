package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.auth.ProviderAnswer;
import dev.baton.server.auth.SaslStep;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.session.ConnectRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Sends every operation with plausible, extreme and corrupted values, in every phase of a connection. No client can
 * stop the server, and no rejected request is partially applied.
 */
class HostileClientTest {
    private static final int SEEDS =
            Integer.getInteger("baton.hostile.seeds", Boolean.getBoolean("baton.extended") ? 300 : 30);
    private static final int STEPS = 300;

    private final List<ClientChannel> channels = new ArrayList<>();
    private Random random;
    private HostileRecords records;
    TestServer server;

    @Test
    void noRequestStopsTheServer() {
        long first = Long.getLong("baton.seed", 1);
        for (long seed = first; seed < first + SEEDS; seed++) {
            try {
                run(seed);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
    }

    void run(long seed) {
        random = new Random(seed);
        records = new HostileRecords(random);
        channels.clear();
        server = new TestServer(
                TestServer.config().withFeatures(new ServerConfig.Features(true, random.nextBoolean(), false)));
        server.autoPersist = false;
        for (int i = 0; i < STEPS; i++) {
            act();
        }
        server.autoPersist = true;
        server.run(100_000);
        TestClient honest = server.connect();
        assertThat(honest.call(new Exists.Request("/", false)).error().code()).isZero();
        // The digest of each transaction shows that the server prepared it on the same tree on which it applied it.
        assertThat(server.events.startingWith("digestMismatch")).isEmpty();
    }

    private void act() {
        if (channels.isEmpty() || random.nextInt(30) == 0) {
            TestClient client = server.open();
            channels.add(client.channel);
            if (random.nextInt(4) > 0) {
                client.connect(random.nextInt(30_000));
                records.learn(client.session == null ? 0 : client.id());
            }
        }
        ClientChannel channel = channels.get(random.nextInt(channels.size()));
        if (channel.connection == null && random.nextInt(8) > 0) {
            channels.remove(channel);
            return;
        }
        switch (random.nextInt(30)) {
            case 0 -> server.stepOnly(s -> s.connect(channel, records.any(ConnectRequest.class)));
            case 1 -> server.stepOnly(s -> s.closed(channel));
            case 2 -> server.stepOnly(s -> s.drained(channel));
            case 3 -> server.stepOnly(s -> s.malformed(channel, random.nextInt(), random.nextInt(120)));
            case 4 -> server.stepOnly(s -> s.checked(channel, 1, records.any(SaslStep.class)));
            case 5 -> server.stepOnly(s -> s.checked(channel, 1, records.any(ProviderAnswer.class)));
            case 6 -> server.run(random.nextInt(5_000));
            case 7 -> server.slice();
            case 8, 9, 10, 11 -> server.persist();
            default -> request(channel);
        }
    }

    private void request(ClientChannel channel) {
        OpRequest request = records.request();
        int xid = random.nextInt(20) - 8;
        server.stepOnly(
                request == null
                        ? s -> s.malformed(channel, xid, OpCode.CREATE.code())
                        : s -> s.request(channel, xid, request, TestClient.sizeOf(request)));
    }
}
