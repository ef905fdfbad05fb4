package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.CreateOptions;
import dev.baton.client.event.WatchedEvent;
import dev.baton.data.CreateMode;
import dev.baton.testing.TestEnsemble;
import dev.baton.testing.TestMember;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/** Tests a containerized server, with one subclass per server product. All tests of a class share one container. */
@NeedsContainers
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
abstract class ContainerSuite {
    static final int SIGTERM_EXIT_CODE = 143;
    static final Duration LIMIT = Duration.ofSeconds(120);

    /** The session timeout, which must outlast the longest startup that the tests tolerate. */
    private static final Duration SESSION_TIMEOUT = LIMIT;

    private static final byte[] DATA = "kept".getBytes(StandardCharsets.UTF_8);

    private ServerContainer<?> container;

    /** Returns a container that has not started yet. */
    abstract ServerContainer<?> newContainer();

    /**
     * Starts the container before the first test that runs. If no test can run, nothing starts and the class does not
     * fail.
     */
    @BeforeEach
    void startOnce() {
        if (container == null) {
            container = prepared();
            container.withOption("maxSessionTimeout", Long.toString(SESSION_TIMEOUT.toMillis()));
            container.start();
        }
    }

    /** Returns a new container that has its image and enough time to start on a busy machine. */
    final ServerContainer<?> prepared() {
        ServerContainer<?> prepared = newContainer();
        prepared.withImagePullPolicy(image -> false).withStartupTimeout(LIMIT);
        return prepared;
    }

    @AfterAll
    void stop() {
        if (container != null) {
            container.stop();
        }
    }

    final ServerContainer<?> container() {
        return container;
    }

    @Test
    void expiresASession() throws Exception {
        try (BatonClient owner = connect();
                BatonClient other = connect()) {
            owner.create("/expired", null, CreateOptions.of(CreateMode.EPHEMERAL));

            assertThat(container.asEnsemble().expireSession(owner)).isTrue();

            assertThat(other.exists("/expired")).isEmpty();
        }
    }

    @Test
    void servesAClient() throws Exception {
        try (BatonClient client = connect()) {
            CompletableFuture<WatchedEvent> event = new CompletableFuture<>();
            client.create("/served", DATA);
            client.getData("/served", event::complete);
            client.setData("/served", "changed".getBytes(StandardCharsets.UTF_8));

            assertThat(event.get(LIMIT.toSeconds(), TimeUnit.SECONDS).path()).isEqualTo("/served");
            assertThat(client.sessionTimeout()).isEqualTo(SESSION_TIMEOUT);
        }
    }

    /** Uses only the interface that containers share with embedded servers. */
    @Test
    void keepsDataAddressAndSessionsAfterAKill() {
        TestEnsemble ensemble = container.asEnsemble();
        TestMember member = ensemble.member(1);
        String address = ensemble.connectString();
        try (BatonClient client = connect()) {
            client.create("/killed", DATA);
            client.create("/killed-ephemeral", DATA, CreateOptions.of(CreateMode.EPHEMERAL));
            long session = client.sessionId();

            member.kill();
            assertThat(member.isRunning()).isFalse();
            member.restart();

            assertThat(member.isRunning()).isTrue();
            assertThat(member.connectString()).isEqualTo(address).isEqualTo(container.getConnectString());
            assertThat(client.getData("/killed").data()).isEqualTo(DATA);
            assertThat(client.exists("/killed-ephemeral")).isPresent();
            assertThat(client.sessionId()).isEqualTo(session);
        }
    }

    @Test
    void stopsInOrderAfterSigterm() {
        try (BatonClient client = connect()) {
            client.create("/stopped", DATA);

            assertThat(container.terminate()).isEqualTo(SIGTERM_EXIT_CODE);

            assertThat(container.isRunning()).isFalse();
            container.restart();
            assertThat(client.getData("/stopped").data()).isEqualTo(DATA);
        }
    }

    @Test
    void readsOptionsFromVariables() {
        try (ServerContainer<?> other = prepared()) {
            other.withEnv("ZOO_TICK_TIME", "700");
            other.withOption("minSessionTimeout", "900");
            other.start();
            assertThat(other.getConnectString()).isNotEqualTo(container.getConnectString());
            assertThat(negotiated(other, Duration.ofSeconds(60))).isEqualTo(Duration.ofMillis(20 * 700));
            assertThat(negotiated(other, Duration.ofMillis(200))).isEqualTo(Duration.ofMillis(900));
        }
    }

    private static Duration negotiated(ServerContainer<?> server, Duration asked) {
        try (BatonClient client = BatonClient.connect(ClientOptions.of(server.getConnectString())
                .withSessionTimeout(asked)
                .withOperationTimeout(LIMIT))) {
            client.sync("/");
            return client.sessionTimeout();
        }
    }

    final BatonClient connect() {
        return BatonClient.connect(ClientOptions.of(container.getConnectString())
                .withSessionTimeout(SESSION_TIMEOUT)
                .withOperationTimeout(LIMIT));
    }
}
