package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.event.ConnectionState;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Checks how a client reconnects: to a host name's new addresses, despite hosts that drop packets, and to
 * servers discovered at run time.
 */
@Timeout(120)
class ReconnectTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private static InetAddress address(String literal) throws UnknownHostException {
        return InetAddress.getByName(literal);
    }

    /** ZOOKEEPER-2184, 3100 and 4708: the client looked up a name only once, or tried only one of its addresses. */
    @Test
    void aNameIsLookedUpForEveryAttemptAndAllItsAddressesAreTried() throws InterruptedException {
        List<String> asked = new CopyOnWriteArrayList<>();
        AtomicReference<List<String>> addresses = new AtomicReference<>(List.of("127.0.0.9", "127.0.0.1"));
        NameResolver resolver = host -> {
            asked.add(host);
            List<InetAddress> found = new ArrayList<>();
            for (String literal : addresses.get()) {
                found.add(address(literal));
            }
            return found;
        };
        try (FakeServer fake = new FakeServer(FakeServer::wellBehaved)) {
            ClientOptions options = ClientOptions.of("zk.example:" + fake.port())
                    .withShuffledServers(false)
                    .withNameResolver(resolver);
            try (BatonClient client = BatonClient.connect(options)) {
                assertThat(client.getData("/x").data()).hasSize(3);
                addresses.set(List.of("127.0.0.1"));
                client.updateServers("zk2.example:" + fake.port());
                await().atMost(LIMIT).until(() -> asked.contains("zk2.example"));
                assertThat(asked).contains("zk.example");
                await().atMost(LIMIT).until(() -> client.state() == ConnectionState.CONNECTED);
                assertThat(client.getData("/x").data()).hasSize(3);
            }
        }
    }

    @Test
    void clientsSpreadOverTheServersBehindOneName() throws UnknownHostException {
        List<InetAddress> found = List.of(address("10.0.0.1"), address("10.0.0.2"), address("fd00::1"));
        ClientOptions options = ClientOptions.of("zk.example").withNameResolver(host -> found);
        List<InetAddress> firstChoices = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            firstChoices.add(DriverConfigFactory.of(options)
                    .lookup()
                    .addressesOf("zk.example")
                    .get(0));
        }
        assertThat(firstChoices).containsOnly(found.get(0), found.get(1));
    }

    /** ZOOKEEPER-2184 and 4708: the client looked up a name only once. */
    @Test
    void aHostThatIsNotFoundYetIsAskedForAgain() throws InterruptedException {
        AtomicReference<Boolean> known = new AtomicReference<>(false);
        NameResolver resolver = host -> {
            if (!known.get()) {
                throw new UnknownHostException(host);
            }
            return List.of(address("127.0.0.1"));
        };
        try (FakeServer fake = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(
                        ClientOptions.of("zookeeper://pod-0:" + fake.port()).withNameResolver(resolver))) {
            await().atMost(LIMIT).until(() -> client.diagnostics().toString().contains("cannot resolve host"));
            known.set(true);
            assertThat(client.getData("/x").data()).hasSize(3);
        }
    }

    @Test
    void aServerThatSwallowsPacketsCostsOnlyItsHeadStart() throws InterruptedException {
        // 192.0.2.0/24 is reserved for documentation: no host replies there, or there is no route to it.
        try (FakeServer fake = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(ClientOptions.of("192.0.2.1:2181," + fake.address())
                        .withShuffledServers(false)
                        .withConnectTimeout(Duration.ofSeconds(60))
                        .withSessionTimeout(Duration.ofSeconds(120)))) {
            assertThat(client.withTimeout(Duration.ofSeconds(20)).getData("/x").data())
                    .hasSize(3);
        }
    }

    @Test
    void threeServersAreAskedAtATimeAndTheFirstConnectionWins() throws InterruptedException {
        List<String> asked = new CopyOnWriteArrayList<>();
        CountDownLatch found = new CountDownLatch(1);
        NameResolver resolver = host -> {
            asked.add(host);
            if (host.equals("second")) {
                await().atMost(LIMIT).until(() -> found.getCount() == 0);
                return List.of(address("127.0.0.1"));
            }
            await("the race to be over").atMost(LIMIT).until(() -> asked.contains("over"));
            return List.of(address("127.0.0.1"));
        };
        try (FakeServer fake = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(
                        ClientOptions.of("first:1,second:" + fake.port() + ",third:1,fourth:" + fake.port())
                                .withShuffledServers(false)
                                .withNameResolver(resolver)
                                .withConnectTimeout(Duration.ofSeconds(60))
                                .withSessionTimeout(Duration.ofSeconds(240)))) {
            await().atMost(LIMIT).until(() -> asked.size() == 3);
            assertThat(client.diagnostics().toString()).contains("attempt 1: connecting to [first:1, second:");
            found.countDown();
            assertThat(client.getData("/x").data()).hasSize(3);
            assertThat(asked).containsExactlyInAnyOrder("first", "second", "third");
            asked.add("over");
            assertThat(client.getData("/x").data()).hasSize(3);
            assertThat(fake.accepted.get()).isEqualTo(1);
        }
    }

    @Test
    void serversComeFromAProviderThatIsAskedWithEveryAttempt() throws InterruptedException {
        AtomicReference<List<ServerAddress>> servers = new AtomicReference<>(List.of());
        try (FakeServer first = new FakeServer(FakeServer::wellBehaved);
                FakeServer second = new FakeServer(FakeServer::wellBehaved);
                BatonClient client = BatonClient.connect(ClientOptions.of(servers::get, ""))) {
            var early = client.getDataAsync("/x");
            servers.set(List.of(new ServerAddress("127.0.0.1", first.port())));
            assertThat(early.join().data()).hasSize(3);
            servers.set(List.of(new ServerAddress("127.0.0.1", second.port())));
            first.close();
            assertThat(client.getData("/x").data()).hasSize(3);
            assertThat(first.accepted.get()).isEqualTo(1);
            assertThat(second.accepted.get()).isEqualTo(1);
        }
    }

    @Test
    void whoIsClosedDuringAnElectionEndsItsSessionBehindIt() throws InterruptedException {
        AtomicBoolean electing = new AtomicBoolean();
        AtomicInteger ended = new AtomicInteger();
        FakeServer.Script member = connection -> {
            if (electing.get()) {
                connection.readFrame();
                return;
            }
            boolean resumed = connection.handshake().sessionId() == 77;
            while (!electing.get() && connection.serveOne()) {
                // Keep serving until the simulated election begins or the session is closed.
            }
            ended.addAndGet(resumed && !electing.get() ? 1 : 0);
        };
        try (FakeServer first = new FakeServer(member);
                FakeServer second = new FakeServer(member)) {
            BatonClient client = BatonClient.connect(ClientOptions.of(first.address() + "," + second.address())
                    .withCloseTimeout(LIMIT)
                    .withBackoff(Duration.ofMillis(1), Duration.ofMillis(10)));
            client.getData("/x");
            electing.set(true);
            client.getDataAsync("/x");
            await().atMost(LIMIT).until(() -> client.state() == ConnectionState.SUSPENDED);
            var closed = client.closeAsync();
            int asked = first.accepted.get() + second.accepted.get();
            await("further attempts").atMost(LIMIT).until(() -> first.accepted.get() + second.accepted.get() > asked);
            assertThat(closed).isNotDone();
            electing.set(false);
            closed.join();
            await("the server to end the session").atMost(LIMIT).until(() -> ended.get() == 1);
            await("connections").atMost(LIMIT).until(() -> first.openConnections() + second.openConnections() == 0);
        }
    }

    @Test
    void aClientThatMayOnlyReadDoesSoUntilAServerIsFoundThatWrites() throws InterruptedException {
        AtomicBoolean writes = new AtomicBoolean();
        FakeServer.Script alone = connection -> {
            if (!connection.isAsked("isro", "ro")) {
                assertThat(connection.handshakeReadOnly().readOnly()).isTrue();
                connection.serveReads();
            }
        };
        FakeServer.Script inQuorum = connection -> {
            if (!connection.isAsked("isro", writes.get() ? "rw" : "ro") && writes.get()) {
                FakeServer.wellBehaved(connection);
            }
        };
        try (FakeServer first = new FakeServer(alone);
                FakeServer second = new FakeServer(inQuorum);
                BatonClient client = BatonClient.connect(ClientOptions.of(first.address() + "," + second.address())
                        .withShuffledServers(false)
                        .withReadOnlyAllowed(true))) {
            assertThat(client.getData("/x").data()).hasSize(3);
            assertThat(client.state()).isEqualTo(ConnectionState.READ_ONLY);
            await("a question").atMost(LIMIT).until(() -> second.accepted.get() > 0);
            assertThat(client.state()).isEqualTo(ConnectionState.READ_ONLY);
            writes.set(true);
            await().atMost(LIMIT).until(() -> client.state() == ConnectionState.CONNECTED);
            assertThat(client.getData("/x").data()).hasSize(3);
            await("the end of the first connection").atMost(LIMIT).until(() -> first.openConnections() == 0);
        }
    }
}
