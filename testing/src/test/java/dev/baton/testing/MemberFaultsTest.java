package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.client.event.ConnectionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that each member fault takes effect and can be healed. The test uses nothing specific to one back end. */
@BatonTest(members = 3)
@Timeout(240)
@Tag("extended")
class MemberFaultsTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final Duration MOMENT = Duration.ofMillis(700);

    private final TestEnsemble servers;
    private final List<BatonClient> clients = new ArrayList<>();
    private TestMember leader;
    private TestMember follower;
    private TestMember third;

    MemberFaultsTest(TestEnsemble servers) {
        this.servers = servers;
        leader = servers.members().get(0);
        follower = leader;
        third = leader;
    }

    @BeforeEach
    void findRoles() {
        servers.awaitServing();
        leader = currentLeader();
        List<? extends TestMember> others = servers.members().stream()
                .filter(member -> member.id() != leader.id())
                .toList();
        follower = others.get(0);
        third = others.get(1);
    }

    /** Returns the leader, waiting for an election if necessary. */
    private TestMember currentLeader() {
        return await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreException(IllegalStateException.class)
                .until(servers::leader, found -> true);
    }

    @AfterEach
    void repair() {
        clients.forEach(BatonClient::closeAsync);
        servers.heal();
        for (TestMember member : servers.members()) {
            if (!member.isRunning()) {
                member.restart();
            }
        }
        servers.awaitServing();
    }

    /** Returns a client that uses only one member. */
    private BatonClient through(TestMember member) {
        BatonClient client = BatonClient.connect(ClientOptions.of(member.connectString())
                .withOperationTimeout(LIMIT)
                .withSessionTimeout(LIMIT));
        clients.add(client);
        client.sync("/");
        return client;
    }

    /** Checks that a request does not succeed. It may fail if a stall on a busy machine closes its connection. */
    private static void staysOpen(CompletableFuture<?> request) {
        await().during(MOMENT).atMost(LIMIT).until(() -> !request.isDone() || request.isCompletedExceptionally());
    }

    /** Creates a znode, even if the members elect a new leader meanwhile. */
    private static void create(BatonClient client, String path) {
        await().atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .ignoreException(OutcomeUnknownException.class)
                .until(() -> client.create(path, null, CreateOptions.DEFAULT.withOverwrite()) != null);
    }

    private interface Scenario {
        void run() throws InterruptedException;
    }

    /** Repeats a scenario if the leader changed. A stall on a busy machine can cause that, but not on every attempt. */
    private void leaderStays(Scenario scenario) {
        await().atMost(LIMIT).pollDelay(Duration.ZERO).until(() -> {
            servers.heal();
            findRoles();
            scenario.run();
            return currentLeader().id() == leader.id();
        });
    }

    @Test
    void aPausedLeaderAnswersNothingAndIsReplaced() {
        BatonClient client = through(leader);
        leader.pause();
        CompletableFuture<?> read = client.existsAsync("/");
        staysOpen(read);
        servers.awaitServing();
        assertThat(currentLeader().id()).isNotEqualTo(leader.id());
        assertThat(read).isNotDone();

        leader.resume();
        servers.awaitServing();
        assertThat(through(leader).exists("/")).isPresent();
    }

    @Test
    void aMemberWithoutTheOthersServesNoWrites() {
        BatonClient client = through(leader);
        BatonClient other = through(third);
        leader.isolateFromMembers();
        CompletableFuture<?> write = client.createAsync("/isolated", null);
        staysOpen(write);
        servers.awaitServing();
        assertThat(currentLeader().id()).isNotEqualTo(leader.id());
        create(other, "/meanwhile");

        leader.heal();
        servers.awaitServing();
        assertThat(through(leader).exists("/meanwhile")).isPresent();
    }

    @Test
    void aMemberWithoutClientsStillVotes() {
        BatonClient client = through(follower);
        BatonClient other = through(leader);
        follower.isolateFromClients();
        await().atMost(LIMIT).until(() -> client.state() == ConnectionState.SUSPENDED);
        third.kill();
        create(other, "/by-two-members");

        follower.heal();
        assertThat(client.exists("/by-two-members")).isPresent();
    }

    @Test
    void aFollowerThatHearsNothingLeavesTheLeader() {
        leaderStays(() -> {
            BatonClient client = through(follower);
            BatonClient other = through(third);
            leader.dropMessagesTo(follower);
            create(other, "/not-for-the-follower");
            staysOpen(client.syncAsync("/"));
        });

        servers.heal();
        servers.awaitServing();
        BatonClient again = through(follower);
        assertThat(again.exists("/not-for-the-follower")).isPresent();
    }

    @Test
    void aSlowLinkDelaysWrites() {
        leaderStays(() -> {
            BatonClient client = through(leader);
            await("a fast write").atMost(LIMIT).until(() -> millisOfAWrite(client) < 400);
            leader.delayMessages(Duration.ofMillis(200));
            assertThat(millisOfAWrite(client)).isGreaterThanOrEqualTo(400);
            leader.heal();
            await("a fast write again").atMost(LIMIT).until(() -> millisOfAWrite(client) < 400);
        });
    }

    private static long millisOfAWrite(BatonClient client) {
        long begun = System.nanoTime();
        create(client, "/measured");
        return Duration.ofNanos(System.nanoTime() - begun).toMillis();
    }

    @Test
    void aFullDiskEndsOneServerAndNotTheService() {
        BatonClient client = through(leader);
        follower.fillDisk();
        create(client, "/more-than-the-disk-takes");
        await().atMost(LIMIT).until(() -> !follower.isRunning());
        create(client, "/without-the-follower");

        follower.heal();
        follower.restart();
        assertThat(through(follower).exists("/without-the-follower")).isPresent();
    }

    @Test
    void withHangingDisksOfAMajorityNoWriteCompletes() {
        AtomicReference<CompletableFuture<?>> write = new AtomicReference<>();
        leaderStays(() -> {
            BatonClient client = through(leader);
            follower.hangDisk();
            third.hangDisk();
            write.set(client.createAsync("/late", null, CreateOptions.DEFAULT.withOverwrite()));
            staysOpen(write.get());
            servers.heal();
            await().atMost(LIMIT).until(write.get()::isDone);
        });
        assertThat(write.get()).succeedsWithin(Duration.ZERO);
    }

    @Test
    void aServerWithAHangingDiskStopsAndDoesNotStartAgain() {
        BatonClient client = through(leader);
        follower.hangDisk();
        create(client, "/that-the-follower-cannot-store");
        follower.kill();
        assertThat(follower.isRunning()).isFalse();
        assertThatThrownBy(follower::restart).hasMessageContaining("The disk is hung. Heal it");
    }

    @Test
    void aServerWithADamagedLogStartsOnlyWithoutItsData() {
        BatonClient client = through(leader);
        for (int i = 0; i < 20; i++) {
            create(client, "/entry-" + i);
        }
        assertThatThrownBy(follower::corruptNewestLogFile).isInstanceOf(IllegalStateException.class);
        follower.stop();
        follower.corruptNewestLogFile();
        assertThatThrownBy(follower::restart).hasMessageContaining("damaged");

        follower.deleteData();
        follower.restart();
        assertThat(through(follower).exists("/entry-19")).isPresent();
    }
}
