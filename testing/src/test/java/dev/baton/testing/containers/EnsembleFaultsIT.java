package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.data.CreateMode;
import dev.baton.testing.FaultNotSupportedException;
import dev.baton.testing.TestMember;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Injects each fault into a Baton member and an Apache ZooKeeper member, and checks that it takes effect. */
@NeedsContainers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
class EnsembleFaultsIT {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int BATON = 1;
    private static final int APACHE = 3;
    private static final int MEBIBYTE = 1 << 20;

    private BatonEnsemble servers;

    @BeforeEach
    void startOnce() {
        if (servers == null) {
            servers = new BatonEnsemble()
                    .withMemberImage(APACHE, TestImages.zookeeper().toString());
            servers.start();
        }
    }

    @AfterEach
    void heal() {
        if (servers != null) {
            servers.heal();
            servers.members().stream().filter(member -> !member.isRunning()).forEach(TestMember::restart);
            servers.awaitServing();
        }
    }

    @AfterAll
    void close() {
        if (servers != null) {
            servers.close();
        }
    }

    private BatonClient connect(String connectString) {
        return BatonClient.connect(ClientOptions.of(connectString).withOperationTimeout(LIMIT));
    }

    /** Returns whether the server itself reports that it serves clients. */
    private boolean serves(int member) {
        try {
            return servers.container(member).srvr().serves();
        } catch (IOException e) {
            return false;
        }
    }

    /** Writes through the other members, so it succeeds while the ensemble has a quorum without this one. */
    private void writeWithout(int member) {
        try (BatonClient client = connect(servers.member(2).connectString())) {
            client.create("/without-" + member, null);
            client.delete("/without-" + member);
        }
    }

    /** Returns data without zeros. In a damaged log, a sector of zeros looks like an interrupted write. */
    private static byte[] data(int length) {
        return "x".repeat(length).getBytes(StandardCharsets.US_ASCII);
    }

    private static boolean answers(TestMember member) {
        String[] address = member.connectString().split(":");
        try {
            return SrvrAnswer.of(address[0], Integer.parseInt(address[1])).serves();
        } catch (IOException e) {
            return false;
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {BATON, APACHE})
    void pausedMembersDoNotAnswer(int id) {
        servers.member(id).pause();
        assertThat(serves(id)).isFalse();
        assertThat(servers.member(id).isRunning()).isTrue();
        writeWithout(id);
        servers.member(id).resume();
        await().atMost(LIMIT).until(() -> serves(id));
    }

    @ParameterizedTest
    @ValueSource(ints = {BATON, APACHE})
    void membersWithoutTheOthersServeNobody(int id) {
        servers.member(id).isolateFromMembers();
        await().atMost(LIMIT).until(() -> !serves(id));
        writeWithout(id);
        servers.member(id).heal();
        await().atMost(LIMIT).until(() -> serves(id));
    }

    @ParameterizedTest
    @ValueSource(ints = {BATON, APACHE})
    void membersWithoutClientsStillFollow(int id) {
        assertThat(answers(servers.member(id))).isTrue();
        servers.member(id).isolateFromClients();
        assertThat(answers(servers.member(id))).isFalse();
        assertThat(serves(id)).isTrue();
        servers.member(id).heal();
        assertThat(answers(servers.member(id))).isTrue();
    }

    /**
     * A follower whose messages to the leader are dropped still receives new znodes, until the leader disconnects it
     * for being silent.
     */
    @Test
    void messagesCanGetLostInOneDirection() {
        TestMember leader = servers.leader();
        TestMember follower = servers.members().stream()
                .filter(member -> member != leader)
                .findFirst()
                .orElseThrow();
        try (BatonClient reader = connect(follower.connectString());
                BatonClient writer = connect(leader.connectString())) {
            assertThat(reader.exists("/one-way")).isEmpty();
            writer.sync("/");
            follower.dropMessagesTo(leader);
            writer.create("/one-way", null);
            await().atMost(LIMIT).until(() -> reader.exists("/one-way").isPresent());
            await().atMost(LIMIT).until(() -> !serves(follower.id()));
        }
    }

    @Test
    void slowLinksDelayWrites() {
        try (BatonClient client = connect(servers.leader().connectString())) {
            client.create("/slow", null);
            servers.leader().delayMessages(Duration.ofMillis(400));
            long begun = System.nanoTime();
            client.setData("/slow", new byte[1]);
            assertThat(Duration.ofNanos(System.nanoTime() - begun)).isGreaterThan(Duration.ofMillis(790));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {BATON, APACHE})
    void fullDisksStopWrites(int id) {
        servers.member(id).fillDisk();
        try (BatonClient client = connect(servers.member(2).connectString())) {
            client.create("/full-" + id, null);
            for (int i = 0; i < 6; i++) {
                client.setData("/full-" + id, data(MEBIBYTE / 2));
            }
            await().atMost(LIMIT).until(() -> !serves(id));
            client.setData("/full-" + id, new byte[1]);
        }
        servers.member(id).heal();
        servers.member(id).restart();
        try (BatonClient client = connect(servers.member(id).connectString())) {
            client.sync("/");
            assertThat(client.getData("/full-" + id).data()).hasSize(1);
        }
    }

    @Test
    void hungDisksAreNotPossible() {
        assertThatThrownBy(() -> servers.member(BATON).hangDisk())
                .isInstanceOf(FaultNotSupportedException.class)
                .hasMessageContainingAll("'hangDisk'", "servers in containers", "Use embedded servers");
    }

    @ParameterizedTest
    @ValueSource(ints = {BATON, APACHE})
    void damagedLogFilesAreFound(int id) {
        try (BatonClient client = connect(servers.member(2).connectString())) {
            client.create("/damaged-" + id, data(1000));
        }
        TestMember member = servers.member(id);
        assertThatThrownBy(member::corruptNewestLogFile).hasMessageContaining("Stop it before");
        member.stop();
        member.corruptNewestLogFile();
        assertThatThrownBy(member::restart).hasMessageContaining(id == BATON ? "damaged" : "CRC check failed");

        member.deleteData();
        member.restart();
        try (BatonClient client = connect(member.connectString())) {
            client.sync("/");
            assertThat(client.exists("/damaged-" + id)).isPresent();
        }
    }

    @Test
    void imagesCanChange() {
        try (BatonClient client = connect(servers.connectString())) {
            client.create("/image", null);
            servers.member(BATON).replaceImage(TestImages.zookeeper().toString());
            assertThat(servers.member(BATON).log())
                    .contains("org.apache.zookeeper")
                    .contains("BatonServer");
            servers.member(BATON).replaceImage(BatonImage.get().toString());
        }
        try (BatonClient client = connect(servers.member(BATON).connectString())) {
            client.sync("/");
            assertThat(client.exists("/image")).isPresent();
        }
    }

    @Test
    void expiredSessionsLoseTheirEphemeralZnodes() {
        expiresASession(servers);
    }

    @Test
    void sessionsExpireInAnEnsembleWithASecret() {
        try (BatonEnsemble keyed =
                new BatonEnsemble().withMembers(2).withOption("sessionSecret", "a-secret-of-this-test")) {
            keyed.start();
            expiresASession(keyed);
        }
    }

    private void expiresASession(BatonEnsemble servers) {
        try (BatonClient owner = connect(servers.connectString());
                BatonClient other = connect(servers.connectString())) {
            owner.create("/ephemeral", null, CreateOptions.of(CreateMode.EPHEMERAL));
            assertThat(servers.expireSession(owner)).isTrue();
            other.sync("/");
            assertThat(other.exists("/ephemeral")).isEmpty();
        }
    }
}
