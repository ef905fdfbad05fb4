package dev.baton.integration.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.NodeChildren;
import dev.baton.client.TlsOptions;
import dev.baton.client.error.NoAuthException;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.ClientInfo;
import dev.baton.data.Perms;
import dev.baton.integration.harness.KeyStores;
import dev.baton.integration.harness.Terminal;
import dev.baton.integration.harness.TlsSocket;
import dev.baton.recipes.lock.LockHandle;
import dev.baton.recipes.lock.Mutex;
import dev.baton.server.BatonServer;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.testing.EmbeddedEnsemble;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.TestMember;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the TLS features that only Baton's server has, and how its port handles clients with wrong or slow handshakes.
 */
@Timeout(180)
@Tag("extended")
class TlsPortIT {
    private static final String NAMES = "dns:localhost,ip:127.0.0.1";
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final ClientInfo CLIENT = new ClientInfo("x509", "CN=client");

    @TempDir
    static Path files;

    private static Path first;
    private static Path second;
    private static Path own;
    private static Path trustOfServer;

    /**
     * The server shared by the tests that do not modify it. It has a TLS port, no plaintext port, and long timeouts.
     */
    private static BatonServer shared;

    @TempDir
    Path dir;

    /** The server of a test that needs special settings or files. */
    private @Nullable BatonServer server;

    @BeforeAll
    static void makeKeys() {
        first = KeyStores.selfSigned(files.resolve("first.p12"), "server", NAMES);
        second = KeyStores.selfSigned(files.resolve("second.p12"), "second", NAMES);
        own = KeyStores.selfSigned(files.resolve("client.p12"), "client", "");
        trustOfServer = KeyStores.trusting(files.resolve("trust.p12"), own);
        shared = BatonServer.start(secureOnly(files)
                .with(OptionTable.HANDSHAKE_TIMEOUT, 60_000)
                .with(SecurityOptions.X509_SUPER_USER, "CN=client"));
    }

    @AfterAll
    static void stopShared() {
        shared.close();
    }

    @AfterEach
    void stop() {
        if (server != null) {
            server.close();
        }
    }

    private static ServerOptions tls(ServerOptions options) {
        return options.with("ssl.keyStore.location", first.toString())
                .with("ssl.keyStore.password", KeyStores.PASSWORD)
                .with("ssl.trustStore.location", trustOfServer.toString())
                .with("ssl.trustStore.password", KeyStores.PASSWORD)
                .with("ssl.clientAuth", "want");
    }

    private static ServerOptions secureOnly(Path dir) {
        return tls(ServerOptions.DEFAULT
                .withDataDir(dir.resolve("data"))
                .with(SecurityOptions.SECURE_CLIENT_PORT, 0)
                .with(SecurityOptions.SECURE_CLIENT_PORT_ADDRESS, "127.0.0.1")
                .with(OptionTable.PRE_ALLOC_SIZE, 64)
                .with(OptionTable.MAX_CLIENT_CNXNS, 0));
    }

    private BatonServer start(ServerOptions options) {
        server = BatonServer.start(options);
        return server;
    }

    private static TlsOptions noKey() {
        return TlsOptions.DEFAULT.withTrust(KeyStores.certificatePem(files.resolve("trusted.pem"), first));
    }

    private static TlsOptions ownKey() {
        return noKey().withKeyStore(own, KeyStores.PASSWORD.toCharArray());
    }

    private static List<ClientInfo> whoIs(String servers, TlsOptions ssl) throws InterruptedException {
        try (BatonClient client = BatonClient.connect(ClientOptions.of(servers).withTls(ssl))) {
            return client.whoAmI();
        }
    }

    private static String subjectShownBy(BatonServer asked) throws IOException {
        try (TlsSocket socket = TlsSocket.connect(asked.secureClientPort())) {
            return socket.serverSubject();
        }
    }

    /** The kernel completes the TCP handshake for a socket that nobody accepts, as it does for a frozen process. */
    @Test
    void aHolderAndAWaiterSurviveAFrozenServerThatIsFirstInTheirList() throws Exception {
        try (var frozen = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
                FaultProxy live = FaultProxy.to(shared.connectString())) {
            ClientOptions options = ClientOptions.of("127.0.0.1:" + frozen.getLocalPort() + "," + live.connectString())
                    .withShuffledServers(false)
                    .withTls(noKey());
            try (BatonClient holder = BatonClient.connect(options);
                    BatonClient waiter = BatonClient.connect(options)) {
                LockHandle held = Mutex.on(holder, "/frozen").acquire(LONG);
                CompletableFuture<LockHandle> next = Mutex.on(waiter, "/frozen").acquireAsync(LONG);
                await().atMost(LONG)
                        .until(() -> holder.getChildren("/frozen").names().size() == 2);

                live.cut();

                await().atMost(LONG).until(() -> {
                    assertThat(held.isHeld()).isTrue();
                    return live.acceptedCount() >= 4 && holder.state().isConnected();
                });
                assertThat(next).isNotDone();
                held.close();
                next.join().close();
            }
        }
    }

    /** The TLS handler merges small writes into one buffer, which must never be the array that replies share. */
    @Test
    void aCachedChildListSurvivesBeingEncrypted() throws InterruptedException {
        List<String> names = IntStream.range(0, 600).mapToObj(i -> "child-" + i).toList();
        try (BatonClient client =
                BatonClient.connect(ClientOptions.of(shared.connectString()).withTls(noKey()))) {
            client.create("/list", null);
            names.stream()
                    .map(name -> client.createAsync("/list/" + name, null))
                    .toList()
                    .forEach(CompletableFuture::join);

            List<CompletableFuture<NodeChildren>> lists = IntStream.range(0, 50)
                    .mapToObj(i -> client.getChildrenAsync("/list"))
                    .toList();

            assertThat(lists)
                    .allSatisfy(
                            list -> assertThat(Set.copyOf(list.join().names())).isEqualTo(Set.copyOf(names)));
        }
    }

    @Test
    void aServerMayHaveAPortForTlsOnlyWhereCertificatesAreWelcomeAndNotDemanded() throws InterruptedException {
        assertThat(shared.clientPort()).isZero();
        assertThat(shared.connectString()).isEqualTo("127.0.0.1:" + shared.secureClientPort());
        assertThat(whoIs(shared.connectString(), ownKey())).contains(CLIENT);
        assertThat(whoIs(shared.connectString(), noKey()))
                .extracting(ClientInfo::authScheme)
                .containsExactly("ip");
    }

    @Test
    void anAlternativeNameMayBeTheIdentity() throws InterruptedException {
        Path service = KeyStores.selfSigned(dir.resolve("service.p12"), "any", "uri:spiffe://example.org/orders");
        Path trust = KeyStores.trusting(dir.resolve("trust.p12"), service);
        server = start(secureOnly(dir)
                .with("ssl.trustStore.location", trust.toString())
                .with(SecurityOptions.IDENTITY_SOURCE, "SAN"));
        assertThat(whoIs(server.connectString(), noKey().withKeyStore(service, KeyStores.PASSWORD.toCharArray())))
                .contains(new ClientInfo("x509", "spiffe://example.org/orders"));
    }

    @Test
    void keysAndTrustMayBePemOrJksWithThePasswordInAFile() throws IOException, InterruptedException {
        Path pem = dir.resolve("both.pem");
        Files.writeString(
                pem,
                Files.readString(KeyStores.keyPem(dir.resolve("key.pem"), first))
                        + Files.readString(KeyStores.certificatePem(dir.resolve("chain.pem"), first)));
        Path trust = KeyStores.certificatePem(dir.resolve("trust.pem"), own);
        server = start(secureOnly(dir)
                .with("ssl.keyStore.location", pem.toString())
                .with("ssl.keyStore.password", "")
                .with("ssl.trustStore.location", trust.toString())
                .with("ssl.clientAuth", "need"));
        assertThat(whoIs(server.connectString(), ownKey())).contains(CLIENT);
        server.close();

        Path password = Files.writeString(dir.resolve("password"), KeyStores.PASSWORD + "\n");
        Path jks = KeyStores.as("JKS", dir.resolve("server.jks"), first);
        server = start(secureOnly(dir)
                .with("ssl.keyStore.location", jks.toString())
                .with("ssl.keyStore.password", "another")
                .with("ssl.keyStore.passwordPath", password.toString()));
        assertThat(whoIs(server.connectString(), ownKey())).contains(CLIENT);
    }

    @Test
    void aSubjectMayBeTheSuperUsers() throws InterruptedException {
        List<Acl> nobodys = List.of(new Acl(Perms.ALL, new AclId("x509", "CN=nobody")));
        try (BatonClient root =
                BatonClient.connect(ClientOptions.of(shared.connectString()).withTls(ownKey()))) {
            root.create("/closed", new byte[] {1}, CreateOptions.DEFAULT.withAcl(nobodys));
            assertThat(root.getData("/closed").data()).containsExactly(1);
        }
        try (BatonClient other =
                BatonClient.connect(ClientOptions.of(shared.connectString()).withTls(noKey()))) {
            other.sync("/");
            assertThatThrownBy(() -> other.getData("/closed")).isInstanceOf(NoAuthException.class);
        }
    }

    @Test
    void aReplacedCertificateIsShownFromTheNextConnectionOnAndABrokenOneIsNot() throws IOException {
        Path keyStore = Files.copy(first, dir.resolve("server.p12"));
        server = start(secureOnly(dir).with("ssl.keyStore.location", keyStore.toString()));
        assertThat(subjectShownBy(server)).isEqualTo("CN=server");
        try (TlsSocket before = TlsSocket.connect(server.secureClientPort())) {
            Files.copy(second, keyStore, StandardCopyOption.REPLACE_EXISTING);
            assertThat(subjectShownBy(server)).isEqualTo("CN=second");
            assertThat(before.ask("srvr")).contains("Mode: standalone");
        }
        Files.writeString(keyStore, "half");
        assertThat(subjectShownBy(server)).isEqualTo("CN=second");
        Files.delete(keyStore);
        assertThat(subjectShownBy(server)).isEqualTo("CN=second");
        Files.copy(first, keyStore);
        assertThat(subjectShownBy(server)).isEqualTo("CN=server");
    }

    @Test
    void whoIsNotTrustedAnyMoreDoesNotComeBackByResumption() throws IOException {
        Path trust = Files.copy(trustOfServer, dir.resolve("trust.p12"));
        server = start(secureOnly(dir).with("ssl.trustStore.location", trust.toString()));
        try (TlsSocket known = TlsSocket.showing(server.secureClientPort(), own, "TLSv1.2")) {
            assertThat(known.ask("srvr")).contains("Mode: standalone");
            try (TlsSocket back = known.again()) {
                assertThat(back.agreedMillis()).isEqualTo(known.agreedMillis());
                assertThat(back.ask("srvr")).contains("Mode: standalone");
            }
            KeyStores.trusting(trust, second);
            assertThatThrownBy(known::again).isInstanceOf(IOException.class);
        }
    }

    @Test
    void aWordIsAnsweredAfterTheEndOfTheInput() throws IOException {
        server = start(secureOnly(dir).with(OptionTable.FOUR_LETTER_WORDS, List.of("*")));
        try (TlsSocket socket = TlsSocket.connect(server.secureClientPort(), "TLSv1.3")) {
            assertThat(socket.askAndEndOutput("envi")).contains("java.version=");
        }
    }

    @Test
    void whatIsNotTlsIsClosedOnAPortForTls() throws IOException {
        List<String> garbage =
                List.of("srvr", "GET / HTTP/1.1\r\n\r\n", "\0\0\0\u002c\0\0\0\0", "\u0016garbage without any meaning");
        for (String bytes : garbage) {
            try (TlsSocket other = TlsSocket.plain(shared.secureClientPort())) {
                other.send(bytes.getBytes(StandardCharsets.ISO_8859_1));
                // The server sends at most an alert, which is a record of seven bytes.
                assertThat(other.readToEnd()).as(bytes).hasSizeLessThan(8);
            }
        }
        assertThat(subjectShownBy(shared)).isEqualTo("CN=server");
    }

    /** Opens connections that each announce 512 bytes but send only 11. */
    private static List<TlsSocket> stalled(BatonServer server, int count) throws IOException {
        List<TlsSocket> stalled = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            TlsSocket socket = TlsSocket.plain(server.secureClientPort());
            stalled.add(socket);
            socket.send(new byte[] {22, 3, 1, 2, 0, 1, 0, 1, (byte) 0xFC, 3, 3});
        }
        return stalled;
    }

    private static void close(List<TlsSocket> sockets) throws IOException {
        for (TlsSocket socket : sockets) {
            socket.close();
        }
    }

    @Test
    void stalledHandshakesHoldUpNobody() throws Exception {
        List<TlsSocket> stalled = stalled(shared, 100);
        ExecutorService callers = Executors.newFixedThreadPool(2);
        try {
            List<Future<String>> answers = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                // One in ten connections does a full handshake. The others resume a session, which saves time in the
                // client and the test.
                boolean whole = i % 10 == 0;
                int port = shared.secureClientPort();
                answers.add(callers.submit(() -> {
                    try (TlsSocket socket = whole ? TlsSocket.connect(port) : TlsSocket.resuming(port)) {
                        return socket.ask("srvr");
                    }
                }));
            }
            for (Future<String> answer : answers) {
                assertThat(answer.get(60, TimeUnit.SECONDS)).contains("Mode: standalone");
            }
        } finally {
            callers.shutdownNow();
            close(stalled);
        }
    }

    @Test
    void stalledHandshakesAreClosedInTime() throws IOException {
        server = start(secureOnly(dir).with(OptionTable.HANDSHAKE_TIMEOUT, 200));
        List<TlsSocket> stalled = stalled(server, 10);
        stalled.add(TlsSocket.plain(server.secureClientPort()));
        for (TlsSocket socket : stalled) {
            assertThat(socket.readToEnd()).hasSizeLessThan(8);
        }
        close(stalled);
    }

    @Test
    void stalledHandshakesAtTheLimitKeepNoClientOut() throws Exception {
        BatonServer narrow = start(secureOnly(dir).with(SecurityOptions.HANDSHAKES_MAX, 10));
        try (TlsSocket connected = TlsSocket.connect(narrow.secureClientPort())) {
            List<TlsSocket> stalled = stalled(narrow, 100);
            try {
                assertThat(subjectShownBy(narrow)).isEqualTo("CN=server");
                assertThat(connected.ask("srvr")).contains("tls-handshakes-at-limit");
            } finally {
                close(stalled);
            }
        }
    }

    /** If each newcomer evicted the oldest handshake, none would ever finish. */
    @Test
    void aFleetOfTenTimesTheLimitConnects() throws Exception {
        BatonServer narrow = start(secureOnly(dir).with(SecurityOptions.HANDSHAKES_MAX, 100));
        CountDownLatch ready = new CountDownLatch(1_000);
        Callable<String> client = () -> {
            ready.countDown();
            ready.await();
            return await().pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(500))
                    .atMost(Duration.ofSeconds(150))
                    .dontCatchUncaughtExceptions()
                    .ignoreExceptions()
                    .until(() -> subjectShownBy(narrow), "CN=server"::equals);
        };
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            for (Future<String> connected : threads.invokeAll(Collections.nCopies(1_000, client))) {
                assertThat(connected.get()).isEqualTo("CN=server");
            }
        } finally {
            threads.shutdownNow();
        }
    }

    @Test
    void aClientBeginsNoSecondHandshake() throws IOException {
        try (TlsSocket socket = TlsSocket.connect(shared.secureClientPort(), "TLSv1.2")) {
            assertThatThrownBy(() -> {
                        socket.handshakeAgain();
                        socket.ask("srvr");
                    })
                    .isInstanceOf(IOException.class);
        }
        try (TlsSocket socket = TlsSocket.connect(shared.secureClientPort(), "TLSv1.2")) {
            assertThat(socket.ask("srvr")).contains("Mode: standalone");
        }
    }

    @Test
    void aCertificateThatNobodyTrustsIsRefusedAlsoWhereNoneWillDo() throws IOException {
        // With TLS 1.3, the client's handshake can complete before the server has checked the client's certificate.
        assertThatThrownBy(() -> {
                    try (TlsSocket stranger = TlsSocket.showing(shared.secureClientPort(), second)) {
                        stranger.ask("srvr");
                    }
                })
                .isInstanceOf(IOException.class);
        try (TlsSocket known = TlsSocket.showing(shared.secureClientPort(), own)) {
            assertThat(known.ask("srvr")).contains("Mode: standalone");
        }
    }

    @Test
    void onlyVersionsAreSpokenThatAreEnabled() throws IOException {
        server = start(secureOnly(dir).with("ssl.enabledProtocols", "TLSv1.3"));
        assertThatThrownBy(() -> TlsSocket.connect(server.secureClientPort(), "TLSv1.2"))
                .isInstanceOf(IOException.class);
        assertThat(subjectShownBy(server)).isEqualTo("CN=server");
    }

    /**
     * The CLI must find the members at their TLS ports, although the member list contains only their plaintext ports.
     */
    @Test
    void theCommandLineFindsTheMembersAtTheirPortsForTls() throws InterruptedException {
        Path trust = KeyStores.trusting(dir.resolve("trust.p12"), first);
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.start(
                3,
                options -> tls(options)
                        .with(SecurityOptions.SECURE_CLIENT_PORT, 0)
                        .with(OptionTable.RECONFIG_ENABLED, true))) {
            String servers = ensemble.members().stream()
                    .map(TestMember::id)
                    .map(id -> "127.0.0.1:" + ensemble.server(id).secureClientPort())
                    .collect(Collectors.joining(","));
            Terminal terminal = new Terminal(Map.of(
                    "CONNECT",
                    servers,
                    "TLS",
                    "true",
                    "TLS_TRUST",
                    trust.toString(),
                    "TLS_TRUST_PASSWORD",
                    KeyStores.PASSWORD,
                    "ADMIN",
                    "http://127.0.0.1:1"));

            assertThat(terminal.run("doctor")).contains("is serving as leader").doesNotContain("is not serving");
            assertThat(terminal.exitCode()).isZero();

            // A new member's entry also contains only its plaintext port, so the CLI must assume the known TLS port.
            assertThat(terminal.run("member", "add", "--dry-run", "server.9=zk9.invalid:1:2;3"))
                    .contains("is not serving at zk9.invalid:"
                            + ensemble.server(1).secureClientPort());
        }
    }

    @Test
    void onePortOfAMemberTakesClientsInClearAndWithTlsAndEveryMemberKnowsWhoAsks()
            throws IOException, InterruptedException {
        List<Acl> mine = List.of(new Acl(Perms.ALL, new AclId("x509", "CN=client")));
        try (EmbeddedEnsemble ensemble =
                EmbeddedEnsemble.start(3, 1, options -> tls(options).with(SecurityOptions.PORT_UNIFICATION, true))) {
            for (int id = 1; id <= 3; id++) {
                String path = "/from-" + id;
                String member = ensemble.member(id).connectString();
                try (BatonClient client =
                        BatonClient.connect(ClientOptions.of(member).withTls(ownKey()))) {
                    client.create(path, new byte[] {1}, CreateOptions.DEFAULT.withAcl(mine));
                    assertThat(client.setData(path, new byte[] {2}).version()).isEqualTo(1);
                }
                try (BatonClient plain = BatonClient.connect(member)) {
                    assertThatThrownBy(() -> plain.setData(path, new byte[] {3}))
                            .isInstanceOf(NoAuthException.class);
                }
                try (TlsSocket socket = TlsSocket.connect(ensemble.server(id).clientPort())) {
                    assertThat(socket.ask("srvr")).contains("Mode: ");
                }
            }
        }
    }
}
