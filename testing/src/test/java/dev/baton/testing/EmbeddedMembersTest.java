package dev.baton.testing;

import static dev.baton.testing.EmbeddedEnsembleTest.PATIENT;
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
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the members of an embedded ensemble, with real sockets and files. */
@Timeout(300)
class EmbeddedMembersTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    private EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(3, PATIENT);

    @AfterEach
    void end() {
        ensemble.close();
    }

    private BatonClient connect(int id) {
        return BatonClient.connect(
                ClientOptions.of(ensemble.member(id).connectString()).withOperationTimeout(LIMIT));
    }

    /** Retries if the connection breaks, since the members may elect another leader at any time. */
    private static <T> T unlessTheConnectionBreaks(Callable<T> call) {
        return await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreException(OutcomeUnknownException.class)
                .until(call, result -> true);
    }

    private void create(int through, String path) {
        unlessTheConnectionBreaks(() -> {
            try (BatonClient client = connect(through)) {
                return client.create(path, new byte[10], CreateOptions.DEFAULT.withOverwrite());
            }
        });
    }

    private boolean exists(int through, String path) {
        return unlessTheConnectionBreaks(() -> {
            try (BatonClient client = connect(through)) {
                client.sync(path);
                return client.exists(path).isPresent();
            }
        });
    }

    private int leader() {
        return await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreException(IllegalStateException.class)
                .until(ensemble::leader, leader -> true)
                .id();
    }

    /** Starts an ensemble with short timeouts, so that an unresponsive member is replaced quickly. */
    private void startImpatient() {
        ensemble.close();
        ensemble = EmbeddedEnsemble.start(3);
    }

    private List<Integer> ids() {
        return ensemble.members().stream().map(TestMember::id).toList();
    }

    private Stream<ServerStatus> statuses() {
        return ids().stream().map(id -> ensemble.server(id).status());
    }

    private void awaitEqualTrees() {
        ensemble.awaitServing();
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .untilAsserted(() -> assertThat(statuses()
                                .map(status -> List.of(status.lastZxid(), status.digest()))
                                .distinct())
                        .hasSize(1));
    }

    private List<Integer> followers() {
        return ids().stream().filter(id -> id != leader()).toList();
    }

    @Test
    void eachMemberAcceptsWritesAndShowsThoseOfOtherMembers() throws IOException {
        for (int id : ids()) {
            create(id, "/by-" + id);
        }
        for (int id : ids()) {
            for (int other : ids()) {
                assertThat(exists(id, "/by-" + other)).isTrue();
            }
        }
        awaitEqualTrees();
        assertThat(statuses().map(ServerStatus::role))
                .containsExactlyInAnyOrder(Role.LEADER, Role.FOLLOWER, Role.FOLLOWER);
    }

    @Test
    void servesWithoutTheLeaderWhichReturnsAsAFollower() throws IOException {
        create(leader(), "/before");
        int killed = leader();
        ensemble.member(killed).kill();
        ensemble.awaitServing();
        int next = leader();
        assertThat(next).isNotEqualTo(killed);
        create(next, "/without");
        assertThat(exists(next, "/before")).isTrue();

        ensemble.member(killed).restart();
        ensemble.awaitServing();
        assertThat(exists(killed, "/without")).isTrue();
        awaitEqualTrees();
        assertThat(ensemble.server(killed).status().role()).isEqualTo(Role.FOLLOWER);
    }

    @Test
    void keepsItsDataAfterAKillOfAllMembers() throws IOException {
        create(leader(), "/kept");
        ids().forEach(id -> ensemble.member(id).kill());
        ids().forEach(id -> ensemble.member(id).restart());
        ensemble.awaitServing();
        assertThat(exists(1, "/kept")).isTrue();
        awaitEqualTrees();
    }

    @Test
    void aMemberWithoutDataLoadsItFromTheLeader() throws IOException {
        create(leader(), "/kept");
        int wiped = followers().get(0);
        ensemble.member(wiped).stop();
        ensemble.member(wiped).deleteData();
        ensemble.member(wiped).restart();
        ensemble.awaitServing();
        assertThat(exists(wiped, "/kept")).isTrue();
        awaitEqualTrees();
    }

    /** A member without data must catch up from a snapshot if the leader no longer has the earlier transactions. */
    @Test
    void aMemberWithoutDataLoadsASnapshot() throws IOException {
        ensemble.close();
        ensemble = EmbeddedEnsemble.start(3, settings -> PATIENT.apply(settings).with(OptionTable.SNAP_COUNT, 10));
        for (int i = 0; i < 60; i++) {
            create(leader(), "/n" + i);
        }
        int wiped = followers().get(0);
        ensemble.member(wiped).kill();
        ensemble.member(wiped).deleteData();
        List<Integer> others = ids().stream().filter(id -> id != wiped).toList();
        others.forEach(id -> ensemble.member(id).kill());
        others.forEach(id -> ensemble.member(id).restart());
        ensemble.awaitServing();
        ensemble.member(wiped).restart();
        ensemble.awaitServing();
        assertThat(exists(wiped, "/n59")).isTrue();
        awaitEqualTrees();
        Path files = ensemble.server(wiped).options().dataDir().resolve("version-2");
        assertThat(files.resolve("snapshot.0")).doesNotExist();
    }

    @Test
    @Tag("extended")
    void replacesAPausedLeaderWhichFollowsAfterwards() {
        startImpatient();
        int paused = leader();
        ensemble.member(paused).pause();
        ensemble.awaitServing();
        int next = leader();
        assertThat(next).isNotEqualTo(paused);
        create(next, "/meanwhile");
        ensemble.member(paused).resume();
        await().atMost(LIMIT).until(() -> ensemble.server(paused).status().role() == Role.FOLLOWER);
        assertThat(exists(paused, "/meanwhile")).isTrue();
        awaitEqualTrees();
    }

    @Test
    @Tag("extended")
    void replacesALeaderWhoseMessagesAreLost() {
        startImpatient();
        int cut = leader();
        followers().forEach(id -> ensemble.member(cut).dropMessagesTo(ensemble.member(id)));
        await().atMost(LIMIT).until(() -> leader() != cut);
        await().atMost(LIMIT).until(() -> ensemble.server(cut).status().role() == Role.NOT_SERVING);
        create(leader(), "/meanwhile");
        ensemble.heal();
        ensemble.awaitServing();
        assertThat(exists(cut, "/meanwhile")).isTrue();
        awaitEqualTrees();
    }

    @Test
    @Tag("extended")
    void aMinorityRefusesClientsUntilItIsAMajority() throws IOException {
        List<Integer> killed = followers();
        int left = leader();
        killed.forEach(id -> ensemble.member(id).kill());
        await().atMost(LIMIT).until(() -> ensemble.server(left).status().role() == Role.NOT_SERVING);
        ensemble.member(killed.get(0)).restart();
        ensemble.awaitServing();
        create(left, "/again");
        assertThat(exists(killed.get(0), "/again")).isTrue();
    }

    @Test
    void anObserverServesClientsAndIsNotNeededForAQuorum() throws IOException {
        ensemble.close();
        ensemble = EmbeddedEnsemble.start(4, 1, PATIENT);
        assertThat(ensemble.server(4).status().role()).isEqualTo(Role.OBSERVER);
        create(4, "/through-the-observer");
        for (int id : ids()) {
            assertThat(exists(id, "/through-the-observer")).isTrue();
        }
        awaitEqualTrees();
        ensemble.member(4).kill();
        create(leader(), "/without");
        ensemble.member(4).restart();
        ensemble.awaitServing();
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
        int left = leader();
        followers().forEach(id -> ensemble.member(id).kill());
        await().atMost(LIMIT).until(() -> ensemble.server(left).status().role() == Role.NOT_SERVING);
        for (String word : List.of("srvr", "stat", "mntr")) {
            assertThat(word(left, word)).isEqualTo("This ZooKeeper instance is not currently serving requests\n");
        }
        assertThat(word(left, "isro")).isEqualTo("null");
        assertThat(word(left, "ruok")).isEqualTo("imok");
    }

    private String word(int id, String word) throws IOException {
        try (Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), ensemble.server(id).clientPort())) {
            socket.getOutputStream().write(word.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void aFailedStartReleasesThePortsForOtherMembers() throws IOException {
        int port = ensemble.server(2).clientPort();
        ensemble.member(2).stop();
        try (ServerSocket other = new ServerSocket()) {
            other.setReuseAddress(true);
            other.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            assertThatThrownBy(() -> ensemble.member(2).restart())
                    .hasMessageContaining("Cannot listen on 127.0.0.1:" + port);
        }
        ensemble.member(2).restart();
        ensemble.awaitServing();
    }

    @Test
    void closeDeletesTheData() {
        Path dir = ensemble.server(1).options().dataDir().getParent();
        assertThat(Files.isDirectory(dir)).isTrue();
        ensemble.member(1).kill();
        assertThat(ensemble.member(1).isRunning()).isFalse();
        assertThatThrownBy(() -> ensemble.server(1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> ensemble.member(9).kill()).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> ensemble.member(2).deleteData()).isInstanceOf(IllegalStateException.class);
        ensemble.close();
        assertThat(dir).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "quorum", "election"})
    void startsOnNewPortsIfOneHasBeenTaken(String kind) throws IOException {
        ensemble.close();
        try (ServerSocket other = new ServerSocket()) {
            ensemble = EmbeddedEnsemble.start(3, 0, PATIENT, options -> {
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
