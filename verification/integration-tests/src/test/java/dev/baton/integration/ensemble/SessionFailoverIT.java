package dev.baton.integration.ensemble;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.APACHE;
import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.data.Acl;
import dev.baton.data.CreateMode;
import dev.baton.data.ErrorCode;
import dev.baton.data.Stat;
import dev.baton.integration.harness.RawConnection;
import dev.baton.integration.harness.RawConnection.Reply;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.EnsembleUnderTest.Part;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.op.CloseSession;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.Exists;
import dev.baton.wire.op.SetData;
import dev.baton.wire.session.ConnectRequest;
import dev.baton.wire.session.ConnectResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests what happens to sessions when the member they are connected to stops, and when the leader stops, which is the
 * only member that can expire them.
 *
 * <p>Every build tests Baton; {@code -Dbaton.full=true} also tests Apache's servers.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class SessionFailoverIT {
    private static final int TIMEOUT_MILLIS = 10_000;
    private static final int CLIENTS = 12;
    private static final int EPHEMERAL = 1;
    private static final String ABANDONED = "/abandoned";
    private static final Duration LIMIT = Duration.ofSeconds(90);

    static Stream<List<Part>> ensembles() {
        Stream<List<Part>> always = Stream.of(List.of(BATON, BATON, BATON));
        return Boolean.getBoolean("baton.full")
                ? Stream.concat(always, Stream.of(List.of(APACHE, APACHE, APACHE)))
                : always;
    }

    @ParameterizedTest
    @MethodSource("ensembles")
    void sessionsMoveAndOutliveTheLeader(List<Part> parts) {
        try (EnsembleUnderTest ensemble =
                EnsembleUnderTest.of(parts, settings -> settings).start()) {
            aSessionMovesFromMemberToMember(ensemble);
            sessionsOutliveTheLeader(ensemble);
        }
    }

    /**
     * A session belongs to its newest connection. An earlier connection can no longer write, and the ephemeral znode
     * exists throughout.
     */
    private static void aSessionMovesFromMemberToMember(EnsembleUnderTest ensemble) {
        RawConnection current = RawConnection.open(ensemble.member(1).port());
        ConnectResponse session = Objects.requireNonNull(current.connect(RawConnection.newSession(TIMEOUT_MILLIS)));
        assertThat(current.call(create("/moving")).error()).isEqualTo(ErrorCode.OK);
        for (int id : List.of(2, 3, 1, 3, 2, 1)) {
            RawConnection next = RawConnection.open(ensemble.member(id).port());
            ConnectResponse resumed = next.connect(
                    new ConnectRequest(0, 0, TIMEOUT_MILLIS, session.sessionId(), session.password(), false));
            assertThat(resumed).isNotNull();
            assertThat(resumed.sessionId()).isEqualTo(session.sessionId());
            assertThat(next.call(write("by " + id)).error()).isEqualTo(ErrorCode.OK);
            assertThatItCannotWrite(current);
            current.close();
            assertThat(next.call(new Exists.Request("/moving", false)).error()).isEqualTo(ErrorCode.OK);
            current = next;
        }
        assertThat(current.call(new CloseSession.Request()).error()).isEqualTo(ErrorCode.OK);
        current.close();
        try (BatonClient client = client(ensemble, 0)) {
            client.syncAsync("/").join();
            assertThat(client.existsAsync("/moving").join()).isEmpty();
        }
    }

    /** Checks that the server has closed the connection, or rejects a write and then closes it. */
    private static void assertThatItCannotWrite(RawConnection former) {
        try {
            former.send(write("by a ghost"));
        } catch (java.io.UncheckedIOException closedAlready) {
            return;
        }
        Reply reply = former.readReply();
        if (reply != null) {
            assertThat(reply.error()).isEqualTo(ErrorCode.SESSION_MOVED);
            former.awaitClosed((int) LIMIT.toMillis());
        }
    }

    private static Create.Request create(String path) {
        return new Create.Request(path, new byte[0], Acl.OPEN, EPHEMERAL);
    }

    private static SetData.Request write(String data) {
        return new SetData.Request("/moving", data.getBytes(java.nio.charset.StandardCharsets.UTF_8), -1);
    }

    /**
     * An abandoned session serves as a timer: once it has expired, the other sessions are known to have survived the
     * election and one full timeout.
     */
    private static void sessionsOutliveTheLeader(EnsembleUnderTest ensemble) {
        List<BatonClient> clients = new ArrayList<>();
        try {
            TreeMap<String, Long> owners = new TreeMap<>();
            for (int i = 0; i < CLIENTS; i++) {
                BatonClient client = client(ensemble, i);
                clients.add(client);
                client.createAsync(node(i), new byte[0], CreateOptions.of(CreateMode.EPHEMERAL))
                        .join();
                owners.put(node(i), client.sessionId());
            }
            abandonASession(ensemble.member(ensemble.follower().orElseThrow()));
            int killed = ensemble.leader().orElseThrow();
            ensemble.kill(killed);
            for (int i = 0; i < CLIENTS; i++) {
                clients.get(i)
                        .setDataAsync(node(i), new byte[] {1})
                        .handle((stat, unknown) -> stat)
                        .join();
            }
            assertThatAllAreThere(clients, owners);
            await("the abandoned session to expire")
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(50))
                    .until(() -> clients.get(0).existsAsync(ABANDONED).join().isEmpty());
            assertThatAllAreThere(clients, owners);
            closeEverySecond(clients, owners);
            ensemble.restart(killed);
            assertThatAllAreThere(clients, owners);
            EnsembleChecks.equalTrees(ensemble);
        } finally {
            clients.forEach(BatonClient::close);
        }
    }

    private static void abandonASession(ServerUnderTest member) {
        try (RawConnection connection = RawConnection.open(member.port())) {
            assertThat(connection.connect(RawConnection.newSession(TIMEOUT_MILLIS)))
                    .isNotNull();
            assertThat(connection.call(create(ABANDONED)).error()).isEqualTo(ErrorCode.OK);
        }
    }

    private static void closeEverySecond(List<BatonClient> clients, TreeMap<String, Long> owners) {
        for (int i = CLIENTS - 1; i > 0; i -= 2) {
            clients.remove(i).close();
            owners.remove(node(i));
        }
        assertThat(owners).hasSize(CLIENTS / 2);
    }

    /** Checks that exactly these znodes exist, and that each belongs to the session of its client. */
    private static void assertThatAllAreThere(List<BatonClient> clients, TreeMap<String, Long> owners) {
        BatonClient any = clients.get(0);
        any.syncAsync("/").join();
        TreeMap<String, Long> there = new TreeMap<>();
        for (int i = 0; i < CLIENTS; i++) {
            String path = node(i);
            any.existsAsync(path).join().map(Stat::ephemeralOwner).ifPresent(owner -> there.put(path, owner));
        }
        assertThat(there).isEqualTo(owners);
        assertThat(clients.stream().map(BatonClient::sessionId)).containsExactlyInAnyOrderElementsOf(owners.values());
    }

    private static String node(int client) {
        return "/ephemeral-" + client;
    }

    /** Opens a client. Each client connects to a different member first. */
    private static BatonClient client(EnsembleUnderTest ensemble, int number) {
        List<String> members = new ArrayList<>(List.of(ensemble.connectString().split(",")));
        Collections.rotate(members, number);
        return BatonClient.connect(ClientOptions.of(String.join(",", members))
                .withShuffledServers(false)
                .withSessionTimeout(Duration.ofMillis(TIMEOUT_MILLIS))
                .withOperationTimeout(Duration.ofSeconds(60)));
    }
}
