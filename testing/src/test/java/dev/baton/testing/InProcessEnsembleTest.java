package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.server.ServerStatus;
import dev.baton.server.ServerStatus.Role;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks an ensemble in this JVM, with real sockets and files. */
@Timeout(300)
class InProcessEnsembleTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** Timeouts of ten seconds, so that a stall on a busy machine does not make a member lose its leader. */
    private static final UnaryOperator<ServerOptions> PATIENT =
            options -> options.with(OptionTable.SYNC_LIMIT, 20).with(OptionTable.LEADER_TIMEOUT, 10_000);

    private InProcessEnsemble ensemble = InProcessEnsemble.start(3, 0, PATIENT);

    @AfterEach
    void end() {
        ensemble.close();
    }

    private BatonClient connect(long id) {
        return BatonClient.connect(ClientOptions.of(ensemble.connectString(id)).withOperationTimeout(LIMIT));
    }

    /** Retries if the connection breaks, since the members may elect another leader at any time. */
    private static <T> T unlessTheConnectionBreaks(Callable<T> call) {
        return await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreException(OutcomeUnknownException.class)
                .until(call, result -> true);
    }

    private void create(long through, String path) {
        unlessTheConnectionBreaks(() -> {
            try (BatonClient client = connect(through)) {
                return client.create(path, new byte[10], CreateOptions.DEFAULT.withOverwrite());
            }
        });
    }

    private boolean exists(long through, String path) {
        return unlessTheConnectionBreaks(() -> {
            try (BatonClient client = connect(through)) {
                client.sync(path);
                return client.exists(path).isPresent();
            }
        });
    }

    private long leader() {
        return await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .until(ensemble::leader, OptionalLong::isPresent)
                .orElseThrow();
    }

    /** Starts an ensemble with short timeouts, so that an unresponsive member is replaced quickly. */
    private void startImpatient() {
        ensemble.close();
        ensemble = InProcessEnsemble.start(3);
    }

    private List<Long> followers() {
        return ensemble.ids().stream().filter(id -> id != leader()).toList();
    }

    @Test
    void eachMemberAcceptsWritesAndShowsThoseOfOtherMembers() throws IOException {
        for (long id : ensemble.ids()) {
            create(id, "/by-" + id);
        }
        for (long id : ensemble.ids()) {
            for (long other : ensemble.ids()) {
                assertThat(exists(id, "/by-" + other)).isTrue();
            }
        }
        ensemble.awaitEqual(LIMIT);
        assertThat(ensemble.statuses().values().stream().map(ServerStatus::role))
                .containsExactlyInAnyOrder(Role.LEADER, Role.FOLLOWER, Role.FOLLOWER);
    }

    @Test
    void servesWithoutTheLeaderWhichReturnsAsAFollower() throws IOException {
        create(leader(), "/before");
        long killed = leader();
        ensemble.kill(killed);
        long next = ensemble.awaitServing(LIMIT);
        assertThat(next).isNotEqualTo(killed);
        create(next, "/without");
        assertThat(exists(next, "/before")).isTrue();

        ensemble.restart(killed);
        ensemble.awaitServing(LIMIT);
        assertThat(exists(killed, "/without")).isTrue();
        ensemble.awaitEqual(LIMIT);
        assertThat(ensemble.member(killed).status().role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void keepsItsDataAfterAKillOfAllMembers() throws IOException {
        create(leader(), "/kept");
        ensemble.ids().forEach(ensemble::kill);
        ensemble.ids().forEach(ensemble::restart);
        ensemble.awaitServing(LIMIT);
        assertThat(exists(1, "/kept")).isTrue();
        ensemble.awaitEqual(LIMIT);
    }

    @Test
    void aMemberWithoutDataLoadsItFromTheLeader() throws IOException {
        create(leader(), "/kept");
        long wiped = followers().get(0);
        ensemble.stop(wiped);
        ensemble.deleteData(wiped);
        ensemble.restart(wiped);
        ensemble.awaitServing(LIMIT);
        assertThat(exists(wiped, "/kept")).isTrue();
        ensemble.awaitEqual(LIMIT);
    }

    /** A member without data must catch up from a snapshot if the leader no longer has the earlier transactions. */
    @Test
    void aMemberWithoutDataLoadsASnapshot() throws IOException {
        ensemble.close();
        ensemble = InProcessEnsemble.start(
                3, 0, settings -> PATIENT.apply(settings).with(OptionTable.SNAP_COUNT, 10));
        for (int i = 0; i < 60; i++) {
            create(leader(), "/n" + i);
        }
        long wiped = followers().get(0);
        ensemble.kill(wiped);
        ensemble.deleteData(wiped);
        List<Long> others = ensemble.ids().stream().filter(id -> id != wiped).toList();
        others.forEach(ensemble::kill);
        others.forEach(ensemble::restart);
        ensemble.awaitServing(LIMIT);
        ensemble.restart(wiped);
        ensemble.awaitServing(LIMIT);
        assertThat(exists(wiped, "/n59")).isTrue();
        ensemble.awaitEqual(LIMIT);
        Path files = ensemble.member(wiped).options().dataDir().resolve("version-2");
        assertThat(files.resolve("snapshot.0")).doesNotExist();
    }

    @Test
    @Tag("extended")
    void replacesAPausedLeaderWhichFollowsAfterwards() {
        startImpatient();
        long paused = leader();
        ensemble.pause(paused);
        long next = ensemble.awaitServing(LIMIT);
        assertThat(next).isNotEqualTo(paused);
        create(next, "/meanwhile");
        ensemble.resume(paused);
        await().atMost(LIMIT).until(() -> ensemble.member(paused).status().role() == Role.FOLLOWER);
        assertThat(exists(paused, "/meanwhile")).isTrue();
        ensemble.awaitEqual(LIMIT);
    }

    @Test
    @Tag("extended")
    void replacesALeaderWhoseMessagesAreLost() {
        startImpatient();
        long cut = leader();
        ensemble.isolate(cut, InProcessEnsemble.Direction.OUTGOING);
        await().atMost(LIMIT)
                .until(() -> ensemble.statuses().entrySet().stream()
                        .anyMatch(entry ->
                                entry.getKey() != cut && entry.getValue().role() == Role.LEADER));
        await().atMost(LIMIT).until(() -> ensemble.member(cut).status().role() == Role.NOT_SERVING);
        create(leader(), "/meanwhile");
        ensemble.heal();
        ensemble.awaitServing(LIMIT);
        assertThat(exists(cut, "/meanwhile")).isTrue();
        ensemble.awaitEqual(LIMIT);
    }

    @Test
    @Tag("extended")
    void aMinorityRefusesClientsUntilItIsAMajority() throws IOException {
        List<Long> killed = followers();
        long left = leader();
        killed.forEach(ensemble::kill);
        await().atMost(LIMIT).until(() -> ensemble.member(left).status().role() == Role.NOT_SERVING);
        ensemble.restart(killed.get(0));
        ensemble.awaitServing(LIMIT);
        create(left, "/again");
        assertThat(exists(killed.get(0), "/again")).isTrue();
    }

    @Test
    void anObserverServesClientsAndIsNotNeededForAQuorum() throws IOException {
        ensemble.close();
        ensemble = InProcessEnsemble.start(3, 1, PATIENT);
        assertThat(ensemble.member(4).status().role()).isEqualTo(Role.OBSERVER);
        create(4, "/through-the-observer");
        for (long id : ensemble.ids()) {
            assertThat(exists(id, "/through-the-observer")).isTrue();
        }
        ensemble.awaitEqual(LIMIT);
        ensemble.kill(4);
        create(leader(), "/without");
        ensemble.restart(4);
        ensemble.awaitServing(LIMIT);
        assertThat(exists(4, "/without")).isTrue();
    }

    @Test
    void fourLetterWordsShowTheRole() throws IOException {
        assertThat(word(leader(), "srvr")).contains("Mode: leader\n").contains("Proposal sizes last/min/max: ");
        assertThat(word(leader(), "mntr")).contains("zk_server_state\tleader\n").contains("zk_synced_followers\t2\n");
        assertThat(word(followers().get(0), "srvr")).contains("Mode: follower\n");
        assertThat(word(followers().get(0), "conf"))
                .contains("serverId=" + followers().get(0) + "\n")
                .contains("server.1=127.0.0.1:")
                .contains("syncLimit=20\n");
        long left = leader();
        followers().forEach(ensemble::kill);
        await().atMost(LIMIT).until(() -> ensemble.member(left).status().role() == Role.NOT_SERVING);
        for (String word : List.of("srvr", "stat", "mntr")) {
            assertThat(word(left, word)).isEqualTo("This ZooKeeper instance is not currently serving requests\n");
        }
        assertThat(word(left, "isro")).isEqualTo("null");
        assertThat(word(left, "ruok")).isEqualTo("imok");
    }

    private String word(long id, String word) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), ensemble.member(id).clientPort())) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void aFailedStartReleasesThePortsForOtherMembers() throws IOException {
        int port = ensemble.member(2).clientPort();
        ensemble.stop(2);
        try (ServerSocket other = new ServerSocket()) {
            other.setReuseAddress(true);
            other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            assertThatThrownBy(() -> ensemble.restart(2)).hasMessageContaining("Cannot listen on 127.0.0.1:" + port);
        }
        ensemble.restart(2);
        ensemble.awaitServing(LIMIT);
    }

    @Test
    void closeDeletesTheData() {
        Path dir = ensemble.member(1).options().dataDir().getParent();
        assertThat(Files.isDirectory(dir)).isTrue();
        ensemble.kill(1);
        assertThat(ensemble.isRunning(1)).isFalse();
        assertThatThrownBy(() -> ensemble.member(1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> ensemble.kill(9)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ensemble.deleteData(2)).isInstanceOf(IllegalStateException.class);
        ensemble.close();
        assertThat(dir).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "quorum", "election"})
    void startsOnNewPortsIfOneHasBeenTaken(String kind) throws IOException {
        ensemble.close();
        try (ServerSocket other = new ServerSocket()) {
            ensemble = InProcessEnsemble.start(3, 0, PATIENT, options -> {
                EnsembleMember member = options.iterator()
                        .next()
                        .ensembleConfig()
                        .orElseThrow()
                        .members()
                        .get(2L);
                int port = switch (kind) {
                    case "client" -> member.clientPort();
                    case "quorum" -> member.quorumPort();
                    default -> member.electionPort();
                };
                if (!other.isBound()) {
                    assertDoesNotThrow(() -> other.bind(new InetSocketAddress(member.host(), port)));
                }
            });
            create(2, "/started");
        }
    }
}
