package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.event.ConnectionState;
import dev.baton.data.CreateMode;
import dev.baton.server.options.OptionTable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Expires sessions through a second connection, with both kinds of passwords. */
@Timeout(120)
class SessionExpiryTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String SECRET = "a secret of these tests";

    @Test
    void expiresASessionOfAnEnsembleWithoutASecret() {
        try (EmbeddedEnsemble servers = EmbeddedEnsemble.start(
                3, options -> EmbeddedEnsembleTest.PATIENT.apply(options).with(OptionTable.SESSION_SECRET, ""))) {
            for (TestMember member : servers.members()) {
                expires(servers, member.connectString(), null);
            }
        }
    }

    @Test
    void expiresASessionOfAServerWithASecret() {
        try (EmbeddedBaton server = EmbeddedBaton.start(options -> options.with(OptionTable.SESSION_SECRET, SECRET))) {
            expires(server, server.connectString(), SECRET);
        }
    }

    @Test
    void reportsAWrongPassword() {
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = BatonClient.connect(server.connectString())) {
            client.create("/e", null, CreateOptions.of(CreateMode.EPHEMERAL));
            assertThat(SessionExpiry.expire(server.connectString(), client.sessionId(), new byte[16]))
                    .isFalse();
            assertThat(client.exists("/e")).isPresent();
        }
    }

    private static void expires(TestEnsemble servers, String through, @Nullable String secret) {
        Queue<ConnectionState> states = new ConcurrentLinkedQueue<>();
        try (BatonClient victim = BatonClient.connect(servers.connectString());
                BatonClient other = BatonClient.connect(servers.connectString())) {
            victim.addConnectionStateListener(change -> states.add(change.state()));
            victim.create("/e", null, CreateOptions.of(CreateMode.EPHEMERAL));
            long id = victim.sessionId();
            byte[] password = secret == null
                    ? SessionExpiry.password(id)
                    : SessionExpiry.password(id, secret.getBytes(StandardCharsets.UTF_8));

            assertThat(SessionExpiry.expire(through, id, password)).isTrue();

            other.sync("/");
            assertThat(other.exists("/e")).isEmpty();
            await().atMost(LIMIT).untilAsserted(() -> assertThat(states).contains(ConnectionState.LOST));
            assertThat(SessionExpiry.expire(through, id, password)).isFalse();
        }
    }
}
