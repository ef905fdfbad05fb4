package dev.baton.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.FakeServer;
import dev.baton.client.session.HostPort;
import dev.baton.client.tls.TestCertificates;
import dev.baton.client.tls.TlsEngines;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoop;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a slow TLS server causes no further handshakes, while a frozen one does not stop the client. */
@Timeout(60)
class DialerTest {
    private static final Duration ENDLESS = Duration.ofDays(1);
    private static final Duration SHORT = Duration.ofMillis(100);
    private static final TestCertificates KEY = TestCertificates.selfSigned("server", "127.0.0.1");
    private static final SSLContext CONTEXT = KEY.serverContext(KEY.certificate());

    private final ApplicationThreads threads = ApplicationThreads.current();
    private final EventLoop loop = SharedEventLoops.acquire(threads);
    private final AtomicInteger handshakes = new AtomicInteger();
    private final AtomicInteger reportedHandshakes = new AtomicInteger();
    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private NameLookup lookup = host -> List.of(InetAddress.getByName("127.0.0.1"));
    private SSLContext clientContext = CONTEXT;

    @AfterEach
    void releaseLoop() {
        released.complete(null);
        SharedEventLoops.release(loop);
    }

    @Test
    void aSlowHandshakeHasTheRaceToItself() {
        try (FakeServer first = new FakeServer(this::handshakeOnceReleased);
                FakeServer second = new FakeServer(this::handshakeOnceReleased)) {
            CompletableFuture<HostPort> winner = dial(ENDLESS, host(first), host(second));
            assertStaysAtOneHandshake();

            released.complete(null);

            assertThat(winner.join()).isIn(host(first), host(second));
        }
    }

    /** On a network with long round trips, the second connection is under way before the first is accepted. */
    @Test
    void connectionsThatAreAcceptedTogetherShareOneHandshake() {
        CompletableFuture<Void> bothAsked = new CompletableFuture<>();
        lookup = host -> {
            if (host.equals("b")) {
                bothAsked.complete(null);
            }
            bothAsked.join();
            return List.of(InetAddress.getByName("127.0.0.1"));
        };
        try (FakeServer server = new FakeServer(this::handshakeOnceReleased)) {
            var unused = dial(ENDLESS, new HostPort("a", server.port()), new HostPort("b", server.port()));
            assertStaysAtOneHandshake();
        }
    }

    @Test
    void aFrozenServerIsOvertaken() {
        released.complete(null);
        try (FakeServer frozen = new FakeServer(FakeServer.Connection::silence);
                FakeServer live = new FakeServer(this::handshakeOnceReleased)) {
            assertThat(dial(SHORT, host(frozen), host(live)).join()).isEqualTo(host(live));
            await().until(() -> frozen.openConnections() == 0);
        }
    }

    @Test
    void aSlowHandshakeCanStillWinAfterAnotherHasStarted() {
        try (FakeServer slow = new FakeServer(this::handshakeOnceReleased);
                FakeServer frozen = new FakeServer(FakeServer.Connection::silence)) {
            CompletableFuture<HostPort> winner = dial(SHORT, host(slow), host(frozen));
            await().until(() -> handshakes.get() == 1 && frozen.accepted.get() > 0);
            await().until(() -> reportedHandshakes.get() == 2);

            released.complete(null);

            assertThat(winner.join()).isEqualTo(host(slow));
        }
    }

    @Test
    void aFailedHandshakeDoesNotDelayTheNextServer() {
        released.complete(null);
        try (FakeServer closing = new FakeServer(connection -> {});
                FakeServer live = new FakeServer(this::handshakeOnceReleased)) {
            assertThat(dial(ENDLESS, host(closing), host(live)).join()).isEqualTo(host(live));
        }
    }

    @Test
    void theCauseIsReportedWhenAllHandshakesFailSlowly() {
        var slowly = CompletableFuture.delayedExecutor(250, TimeUnit.MILLISECONDS);
        try (FakeServer closing = new FakeServer(
                connection -> CompletableFuture.runAsync(() -> {}, slowly).join())) {
            assertThat(dial(ENDLESS, host(closing), host(closing), host(closing)))
                    .failsWithin(Duration.ofSeconds(20))
                    .withThrowableThat()
                    .withMessageContaining("TLS: ");
        }
    }

    /** A server closes its connections during an election, which a frozen leader causes. */
    @Test
    void aFailedHandshakeIsRetriedWhileAFrozenServerKeepsTheRaceOpen() {
        released.complete(null);
        AtomicInteger connections = new AtomicInteger();
        try (FakeServer frozen = new FakeServer(FakeServer.Connection::silence);
                FakeServer electing = new FakeServer(connection -> {
                    if (connections.incrementAndGet() > 2) {
                        handshakeOnceReleased(connection);
                    }
                })) {
            assertThat(dial(SHORT, host(frozen), host(electing)))
                    .succeedsWithin(Duration.ofSeconds(20))
                    .isEqualTo(host(electing));
        }
    }

    @Test
    void aLoserWhoseCertificateIsStillBeingCheckedDoesNotBlockTheEventLoop() throws Exception {
        released.complete(null);
        CompletableFuture<Void> firstCheck = new CompletableFuture<>();
        AtomicInteger checks = new AtomicInteger();
        clientContext = SSLContext.getInstance("TLS");
        X509TrustManager slowAtFirst = new X509TrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType) {
                if (checks.getAndIncrement() == 0) {
                    firstCheck.join();
                }
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType) {}

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        };
        clientContext.init(null, new TrustManager[] {slowAtFirst}, null);
        try (FakeServer first = new FakeServer(this::handshakeOnceReleased);
                FakeServer second = new FakeServer(this::handshakeOnceReleased)) {
            assertThat(dial(SHORT, host(first), host(second))).succeedsWithin(Duration.ofSeconds(20));
            assertThat(loop.submit(() -> {})).succeedsWithin(Duration.ofSeconds(20));
        } finally {
            firstCheck.complete(null);
        }
    }

    private void assertStaysAtOneHandshake() {
        await().during(Duration.ofMillis(4 * Dialer.STAGGER_MILLIS)).until(() -> handshakes.get() == 1);
    }

    private void handshakeOnceReleased(FakeServer.Connection connection) throws IOException {
        var firstByte =
                new ByteArrayInputStream(connection.socket.getInputStream().readNBytes(1));
        if (firstByte.available() > 0) {
            handshakes.incrementAndGet();
            released.join();
            SSLSocket tls = (SSLSocket) CONTEXT.getSocketFactory().createSocket(connection.socket, firstByte, true);
            tls.getInputStream().readAllBytes();
        }
    }

    private static HostPort host(FakeServer server) {
        return new HostPort("127.0.0.1", server.port());
    }

    private CompletableFuture<HostPort> dial(Duration patience, HostPort... hosts) {
        var winner = new CompletableFuture<HostPort>();
        var tls = new TlsEngines(() -> clientContext, false, List.of(), List.of());
        var setup = new Dialer.Setup(loop, threads.workers(), lookup, new AddressOrder(), tls);
        var dialer = new Dialer(setup, new Dialer.Result() {
            @Override
            public void tlsStarted() {
                reportedHandshakes.incrementAndGet();
            }

            @Override
            public void connected(Channel channel, HostPort host, boolean otherAddresses) {
                channel.close();
                winner.complete(host);
            }

            @Override
            public void failed(String why) {
                winner.completeExceptionally(new IOException(why));
            }
        });
        loop.execute(() -> dialer.start(List.of(hosts), patience.toNanos(), ChannelInboundHandlerAdapter::new));
        return winner;
    }
}
