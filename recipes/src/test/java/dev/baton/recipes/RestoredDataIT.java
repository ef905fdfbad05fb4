package dev.baton.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.DataCodec;
import dev.baton.client.error.SessionExpiredException;
import dev.baton.client.transport.SessionDriver;
import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.node.NodeValue;
import dev.baton.recipes.node.PersistentNode;
import dev.baton.testing.harness.CapturedLog;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that running clients pick up the data of a restored or rebuilt ensemble, even if its zxids are no higher than
 * those they have seen.
 */
class RestoredDataIT extends RecipeSuite {
    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    @Tag("extended")
    void allCopiesShowTheDataOfARestoredBackup(ServerProduct kind) throws Exception {
        ServerUnderTest live = closing(kind.server()).start();
        writeAll(live, 1);
        BatonClient client = client(live.connectString(), SHORT_SESSION);
        PersistentNode node = PersistentNode.withTtl(client, path + "/ttl", bytes("1"), Duration.ofHours(1))
                .start();
        node.setData(bytes("1"));
        ServerUnderTest restored = stopAndCopy(kind, live).start();
        writeAll(live.start(), 2);
        node.setData(bytes("2"));
        var copies = LocalCopy.openAll(client, path);
        LocalCopy.awaitAll(copies, 2);

        try (CapturedLog log = new CapturedLog(SessionDriver.class)) {
            moveTo(restored, client, live);

            LocalCopy.awaitAll(copies, 1);
            assertThat(log.messagesWith("on server " + restored.connectString()))
                    .singleElement()
                    .asString()
                    .contains("zxids went backwards", "fencing tokens");
        }
        await().atMost(LIMIT)
                .ignoreExceptions()
                .until(() -> text(client.getData(node.path()).data()).equals("2"));
        writeAll(restored, 3);
        LocalCopy.awaitAll(copies, 3);
    }

    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    void aRegistrationDoesNotMistakeItsRestoredZnodeForAnEdit(ServerProduct kind) throws Exception {
        ServerUnderTest live = closing(kind.server()).start();
        BatonClient client = client(live.connectString(), LONG_SESSION);
        ServiceDiscovery discovery = ServiceDiscovery.on(client, path);
        ServiceRegistration registration = discovery.register(ServiceInstance.of("orders", "1", "old-host", 80));
        get(registration.registered());
        ServerUnderTest restored = stopAndCopy(kind, live).start();
        live.start();
        registration.setState(InstanceState.DRAINING);
        // With enough later writes, the restored server accepts the client and resumes its session.
        BatonClient other = client(restored.connectString(), LONG_SESSION);
        while (other.lastZxid() < client.lastZxid() + 20) {
            other.setData("/", null);
        }

        moveTo(restored, client, live);

        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(ServiceDiscovery.on(other, path).queryForInstances("orders"))
                        .extracting(ServiceInstance::state)
                        .containsExactly(InstanceState.DRAINING));
        assertThat(registration.instance().state()).isEqualTo(InstanceState.DRAINING);
    }

    private ServerUnderTest stopAndCopy(ServerProduct kind, ServerUnderTest live) throws Exception {
        live.stop();
        ServerUnderTest copy = closing(kind.server());
        try (Stream<Path> files = Files.walk(live.filesDir())) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.dataDir().resolve(live.dataDir().relativize(file)));
            }
        }
        return copy;
    }

    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    @Tag("extended")
    void allCopiesShowOtherDataUnderTheSameZxids(ServerProduct kind) throws Exception {
        ServerUnderTest old = closing(kind.server()).start();
        ServerUnderTest rebuilt = closing(kind.server()).start();
        writeAll(old, 1);
        writeAll(rebuilt, 2);
        NodeValue.Versioned<String> before = valueOn(old).getVersioned();
        NodeValue<String> value = valueOn(rebuilt);
        assertThat(value.getVersioned().zxid()).isEqualTo(before.zxid());
        BatonClient client = client(old.connectString(), SHORT_SESSION);
        var copies = LocalCopy.openAll(client, path);
        LocalCopy.awaitAll(copies, 1);

        moveTo(rebuilt, client, old);

        LocalCopy.awaitAll(copies, 2);
        assertThat(value.compareAndSet(before, "3")).isFalse();
    }

    @ParameterizedTest
    @MethodSource("dev.baton.testing.harness.ServerProduct#tested")
    void aClientThatNamesItsEnsembleDoesNotUseAnotherOne(ServerProduct kind) throws Exception {
        ServerUnderTest own = closing(named(kind, "orders")).start();
        ServerUnderTest other = closing(named(kind, "billing")).start();
        client(own.connectString(), LONG_SESSION).create("/orders", null);
        ClientOptions options = ClientOptions.of(other.connectString() + "," + own.connectString())
                .withShuffledServers(false)
                .withOperationTimeout(LIMIT)
                .withAuth(AuthInfo.of("ensemble", bytes("orders")));

        BatonClient client = closing(BatonClient.connect(options));

        // The client tries the wrong ensemble first, which opens a session before it checks the ensemble name. The
        // first request can therefore fail with an expired session.
        var firstAnswer = await().atMost(LIMIT)
                .ignoreException(SessionExpiredException.class)
                .until(() -> client.exists("/orders"), answer -> true);
        assertThat(firstAnswer).isPresent();
    }

    private static ServerUnderTest named(ServerProduct kind, String name) {
        return kind.server(ServerSettings.forSuites()
                .withConfig("authProvider.1", "org.apache.zookeeper.server.auth.EnsembleAuthenticationProvider")
                .withConfig("ensembleAuthName", name));
    }

    private NodeValue<String> valueOn(ServerUnderTest server) {
        BatonClient client = client(server.connectString(), LONG_SESSION);
        return NodeValue.on(client, path + "/" + LocalCopy.CACHED_VALUE, DataCodec.utf8());
    }

    private void writeAll(ServerUnderTest server, int number) throws InterruptedException {
        try (BatonClient writer = client(server.connectString(), LONG_SESSION)) {
            LocalCopy.writeAll(writer, path, number);
        }
    }

    private static void moveTo(ServerUnderTest next, BatonClient client, ServerUnderTest previous) {
        previous.kill();
        client.updateServers(next.connectString());
    }
}
