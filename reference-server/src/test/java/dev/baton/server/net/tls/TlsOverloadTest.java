package dev.baton.server.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests handshakes at their limit, or whose workers are busy. It uses NIO, which sees that a peer has left only while it is reading. */
@Timeout(60)
class TlsOverloadTest {
    private static final Path FILES = Path.of("src/test/resources/tls");
    private static final long LONG_MILLIS = 60_000;
    private static final int WORKERS = 2;
    private static final int HANDSHAKES_MAX = 3;

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final List<Channel> ofMembers = new CopyOnWriteArrayList<>();
    private final TlsHandshakeLimiter limiter =
            new TlsHandshakeLimiter(material(), HANDSHAKES_MAX, Thread::new, ofMembers::contains);
    private final BlockingQueue<Channel> accepted = new LinkedBlockingQueue<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final List<TlsRefusal> refusals = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> admitted = new CompletableFuture<>();
    private final Semaphore blocked = new Semaphore(0);
    private final Semaphore unblocked = new Semaphore(0);

    private static TlsMaterial material() {
        StoreFile key = new StoreFile(FILES.resolve("member.pem"), "PEM", "", null, null);
        return new TlsMaterial(
                new TlsSettings(
                        key,
                        null,
                        TlsSettings.ClientAuth.NONE,
                        List.of("TLSv1.3"),
                        List.of(),
                        TlsSettings.Revocation.UNCHECKED),
                null);
    }

    @AfterEach
    void stop() throws IOException {
        unblocked.release(1_000);
        for (Socket socket : sockets) {
            socket.close();
        }
        limiter.close();
        loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).syncUninterruptibly();
    }

    private static ConditionFactory soon() {
        return await().pollInterval(Duration.ofMillis(5)).atMost(Duration.ofSeconds(20));
    }

    private <T> T onLoop(Callable<T> task) throws Exception {
        return loop.submit(task).get(20, TimeUnit.SECONDS);
    }

    private Channel listen(Function<Channel, ChannelHandler> handler) {
        return new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(handler.apply(channel));
                        accepted.add(channel);
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0)
                .syncUninterruptibly()
                .channel();
    }

    private Channel listenWithDetector(long handshakeMillis) {
        return listen(channel -> new TlsDetector(limiter, new TlsPort() {
            @Override
            public boolean admitsPlain() {
                return false;
            }

            @Override
            public long detectionMillis() {
                return LONG_MILLIS;
            }

            @Override
            public long handshakeMillis() {
                return handshakeMillis;
            }

            @Override
            public void admit(ChannelHandlerContext before, @Nullable SSLSession session) {
                admitted.complete(null);
            }

            @Override
            public void refuse(TlsRefusal reason, String detail) {
                refusals.add(reason);
            }
        }));
    }

    private Socket connect(Channel port) throws IOException {
        Socket socket =
                new Socket(InetAddress.getLoopbackAddress(), ((InetSocketAddress) port.localAddress()).getPort());
        sockets.add(socket);
        return socket;
    }

    private static SSLContext clientContext() throws IOException {
        return ((JdkSslContext) SslContextBuilder.forClient()
                        .sslProvider(SslProvider.JDK)
                        .trustManager(FILES.resolve("trusted.pem").toFile())
                        .build())
                .context();
    }

    private Socket sayHello(Channel port) throws IOException {
        return send(port, ClientHellos.complete());
    }

    private Socket send(Channel port, byte... bytes) throws IOException {
        Socket socket = connect(port);
        socket.getOutputStream().write(bytes);
        return socket;
    }

    /** Sends the first bytes of a handshake, and returns the server's end once it has counted the handshake. */
    private Channel begin(Channel port, byte... bytes) throws Exception {
        int before = onLoop(limiter::count);
        send(port, bytes);
        soon().until(() -> onLoop(limiter::count) > before);
        return accepted.take();
    }

    private boolean completesHandshake(Channel port) throws IOException {
        SSLSocket client =
                (SSLSocket) clientContext().getSocketFactory().createSocket(connect(port), "localhost", 0, true);
        return client.getSession().isValid();
    }

    private void block() {
        blocked.release();
        unblocked.acquireUninterruptibly();
    }

    private void occupyWorkers(Channel port) throws Exception {
        for (int i = 0; i < WORKERS; i++) {
            submit(onLoop(() -> limiter.workFor(port)), this::block);
        }
        blocked.acquire(WORKERS);
    }

    /** Returns once the step is in the workers' queue. */
    private void submit(HandshakeWork work, Runnable step) throws Exception {
        loop.submit(() -> work.execute(step)).get();
        onLoop(() -> true);
    }

    @Test
    void theOldestHandshakeGoesFirstAndAnAbandonedOneIsSkipped() throws Exception {
        Channel port = listenWithDetector(LONG_MILLIS);
        Channel abandoned = listenWithDetector(LONG_MILLIS);
        occupyWorkers(port);
        List<String> steps = new CopyOnWriteArrayList<>();
        submit(onLoop(() -> limiter.workFor(abandoned)), () -> steps.add("abandoned"));
        HandshakeWork older = onLoop(() -> limiter.workFor(port));
        submit(onLoop(() -> limiter.workFor(port)), () -> steps.add("newer"));
        submit(older, () -> steps.add("older"));
        abandoned.close().sync();

        unblocked.release();

        soon().until(() -> steps.contains("newer"));
        assertThat(steps).containsExactly("older", "newer");
    }

    @Test
    void theHandshakeOfAMemberGoesBeforeOlderOnes() throws Exception {
        Channel stranger = listenWithDetector(LONG_MILLIS);
        ofMembers.add(listenWithDetector(LONG_MILLIS));
        occupyWorkers(stranger);
        List<String> steps = new CopyOnWriteArrayList<>();
        submit(onLoop(() -> limiter.workFor(stranger)), () -> steps.add("stranger"));
        submit(onLoop(() -> limiter.workFor(ofMembers.get(0))), () -> steps.add("member"));

        unblocked.release();

        soon().until(() -> steps.contains("stranger"));
        assertThat(steps).containsExactly("member", "stranger");
    }

    @Test
    void aPeerThatLeavesWhileItWaitsForAWorkerIsNoticed() throws Exception {
        Channel port = listenWithDetector(LONG_MILLIS);
        occupyWorkers(port);
        Socket socket = sayHello(port);
        soon().until(() -> onLoop(limiter::count) == 1);

        socket.close();

        soon().until(() -> onLoop(limiter::count) == 0);
        assertThat(refusals).isEmpty();
    }

    @Test
    void aPeerCannotFillTheMemoryWhileItWaitsForAWorker() throws Exception {
        Channel port = listenWithDetector(LONG_MILLIS);
        occupyWorkers(port);

        sayHello(port).getOutputStream().write(new byte[50 << 10]);

        Channel channel = accepted.take();
        soon().until(() -> !channel.config().isAutoRead());
    }

    @Test
    @Tag("extended")
    void theTimeoutCountsOnlyTheTimeThatThePeerTakes() throws Exception {
        long timeoutMillis = 2_000;
        Channel port = listenWithDetector(timeoutMillis);
        occupyWorkers(port);
        SSLSocket patient =
                (SSLSocket) clientContext().getSocketFactory().createSocket(connect(port), "localhost", 0, true);
        FutureTask<SSLSession> handshake = new FutureTask<>(patient::getSession);
        new Thread(handshake).start();
        soon().until(() -> onLoop(limiter::count) == 1);
        loop.schedule(() -> unblocked.release(WORKERS), timeoutMillis + 500, TimeUnit.MILLISECONDS);

        assertThat(handshake.get().isValid()).isTrue();
        admitted.get();
        assertThat(refusals).isEmpty();

        sayHello(port);
        soon().until(() -> refusals.contains(TlsRefusal.TIMEOUT));
    }

    @Test
    void atTheLimitTheOldestHandshakeWithoutAClientHelloMakesRoom() throws Exception {
        Channel port = listenWithDetector(LONG_MILLIS);
        byte[] hello = ClientHellos.complete();
        Channel complete = begin(port, hello);
        Channel almostComplete = begin(port, Arrays.copyOf(hello, hello.length - 1));
        Channel oneByte = begin(port, hello[0]);

        assertThat(completesHandshake(port)).isTrue();

        assertThat(List.of(complete, almostComplete, oneByte))
                .extracting(Channel::isOpen)
                .containsExactly(true, false, true);
        assertThat(refusals).containsExactly(TlsRefusal.HANDSHAKE_LIMIT);
    }

    @Test
    @Tag("extended")
    void handshakesMakeRoomOnlyAfterWaitingTwoSecondsForTheirPeers() throws Exception {
        Channel port = listenWithDetector(LONG_MILLIS);
        occupyWorkers(port);
        List<Channel> waiting = new ArrayList<>();
        for (int i = 0; i < HANDSHAKES_MAX; i++) {
            waiting.add(begin(port, ClientHellos.complete()));
        }
        // The time that they wait for the server does not count.
        loop.schedule(() -> {}, 2_100, TimeUnit.MILLISECONDS).get();
        assertThat(completesHandshake(port)).isFalse();

        long start = System.nanoTime();
        unblocked.release(WORKERS);
        soon().pollInterval(Duration.ofMillis(100)).until(() -> completesHandshake(port));

        assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(1_900));
        assertThat(waiting).filteredOn(Channel::isOpen).hasSize(HANDSHAKES_MAX - 1);
    }

    enum Ending {
        PEER_CLOSES,
        SERVER_CLOSES,
        TIMEOUT,
        SHUTDOWN
    }

    @ParameterizedTest
    @EnumSource
    void theEventLoopDoesNotWaitForAWorkerThatHoldsTheEngine(Ending ending) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[] {new BlockingKeys()}, null, null);
        SSLEngine engine = context.createSSLEngine();
        engine.setUseClientMode(false);
        Channel port = listen(channel -> {
            TlsHandler tls = new TlsHandler(engine, limiter.workFor(channel), ending == Ending.TIMEOUT ? 500 : 0);
            tls.handshakeFuture().addListener(failed -> channel.close());
            return tls;
        });
        Socket socket = sayHello(port);
        Channel channel = accepted.take();
        soon().until(() -> blocked.availablePermits() > 0 || !channel.isOpen());

        switch (ending) {
            case PEER_CLOSES -> {
                socket.getOutputStream().write(new byte[100]);
                socket.close();
            }
            case SERVER_CLOSES -> channel.close();
            case SHUTDOWN -> loop.shutdownGracefully(0, 0, TimeUnit.SECONDS);
            case TIMEOUT -> {}
        }

        // Netty removes the handlers last.
        soon().until(() -> channel.pipeline().first() == null);
    }

    /** Blocks the step that answers the client's hello, which holds the engine's lock. */
    private final class BlockingKeys extends X509ExtendedKeyManager {
        @Override
        public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
            block();
            return null;
        }

        @Override
        public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
            return null;
        }

        @Override
        public String[] getServerAliases(String type, Principal[] issuers) {
            return new String[0];
        }

        @Override
        public String[] getClientAliases(String type, Principal[] issuers) {
            return new String[0];
        }

        @Override
        public X509Certificate[] getCertificateChain(String alias) {
            return new X509Certificate[0];
        }

        @Override
        public @Nullable PrivateKey getPrivateKey(String alias) {
            return null;
        }
    }
}
