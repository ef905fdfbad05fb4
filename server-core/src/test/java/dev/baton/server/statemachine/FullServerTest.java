package dev.baton.server.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Perms;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.GetData;
import dev.baton.wire.op.OpRequest;
import dev.baton.wire.op.SetAcl;
import dev.baton.wire.op.SetData;
import dev.baton.wire.op.Sync;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a server rejects requests for more znodes or sessions before its heap runs out, and that clients can
 * still work and clean up.
 */
class FullServerTest {
    private static final int TREE_BYTES_MAX = 100_000;
    private static final int SESSIONS_MAX = 5;
    private static final int ATTEMPTS = 1_000;

    private final TestServer server = new TestServer(TestServer.config()
            .withLimits(ServerLimits.DEFAULTS.withMemory(new ServerLimits.Memory(
                    1 << 20, 1 << 20, 1 << 20, 1 << 20, 1 << 20, TREE_BYTES_MAX, SESSIONS_MAX, 1 << 30))));
    private final TestClient client = server.connect(40_000);

    /** Sends requests until one is refused, and returns the number of accepted ones. */
    private int fill(IntFunction<OpRequest> request) {
        for (int i = 0; i < ATTEMPTS; i++) {
            ErrorCode code = client.errorOf(request.apply(i));
            if (code != ErrorCode.OK) {
                assertThat(code).isEqualTo(ErrorCode.QUOTA_EXCEEDED);
                return i;
            }
        }
        throw new AssertionError("the server has accepted all " + ATTEMPTS + " writes");
    }

    private static OpRequest create(int number, int bytes, CreateMode mode) {
        return new Create.Request("/n" + number, new byte[bytes], Acl.OPEN, mode.flag());
    }

    private static List<Acl> distinctAcl(int number) {
        return List.of(Acl.OPEN.get(0), new Acl(Perms.READ, new AclId("digest", number + "u".repeat(1_000) + ":x")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"empty znodes", "data", "names", "ephemerals", "setData", "setAcl"})
    void everyWayToGrowTheTreeIsLimited(String way) {
        IntStream.range(0, 200).forEach(i -> client.create("/old" + i));

        fill(i -> switch (way) {
            case "empty znodes" -> create(i, 0, CreateMode.PERSISTENT);
            case "data" -> create(i, 1_000, CreateMode.PERSISTENT);
            case "names" -> TestClient.createRequest("/" + i + "n".repeat(1_000), 0);
            case "ephemerals" -> create(i, 1_000, CreateMode.EPHEMERAL);
            case "setData" -> new SetData.Request("/old" + i, new byte[1_000], -1);
            default -> new SetAcl.Request("/old" + i, distinctAcl(i), -1);
        });

        assertThat(server.events.startingWith("limitReached")).hasSize(1);
    }

    @Test
    void aFullServerStillServesLocksAndAcceptsTheCleanup() {
        int accepted = fill(i -> create(i, 1_000, CreateMode.PERSISTENT));

        TestClient other = server.connect();
        other.create("/lock", CreateMode.EPHEMERAL.flag());
        assertThat(List.of(
                        new GetData.Request("/n0", false),
                        new Sync.Request("/"),
                        new SetData.Request("/n0", new byte[1_000], -1),
                        new SetAcl.Request("/n0", distinctAcl(0), -1)))
                .allSatisfy(request -> assertThat(other.errorOf(request)).isEqualTo(ErrorCode.OK));
        other.closeSession();
        IntStream.range(0, accepted).forEach(i -> client.delete("/n" + i));

        assertThat(fill(i -> create(i, 1_000, CreateMode.PERSISTENT))).isEqualTo(accepted);
    }

    @Test
    void newSessionsAreRefusedAtTheLimitWhileOldOnesResume() {
        ConnectResponse resumable = server.open().connect(40_000);
        for (int open = 2; open < SESSIONS_MAX; open++) {
            server.connect(40_000).drop();
        }

        TestClient refused = server.open();
        server.step(machine -> machine.connect(
                refused.channel, new ConnectRequest(0, 0, 40_000, 0, new byte[ConnectResponse.PASSWORD_BYTES], false)));

        assertThat(refused.closeReason()).isEqualTo(CloseReason.TOO_MANY_SESSIONS);
        assertThat(server.events.startingWith("limitReached")).hasSize(1);
        assertThat(server.open().resume(resumable, 40_000).sessionId()).isEqualTo(resumable.sessionId());
        client.closeSession();
        server.connect().create("/accepted");
    }
}
