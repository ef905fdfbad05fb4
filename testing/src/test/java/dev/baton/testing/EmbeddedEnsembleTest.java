package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.ServerOptions;
import java.time.Duration;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests an embedded ensemble through the same interface as a single server. */
@Timeout(240)
class EmbeddedEnsembleTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    /** Timeouts of ten seconds, so that a stall on a busy machine does not make a member lose its leader. */
    static final UnaryOperator<ServerOptions> PATIENT =
            options -> options.with(OptionTable.SYNC_LIMIT, 20).with(OptionTable.LEADER_TIMEOUT, 10_000);

    @Test
    void servesWithoutItsLeaderAndAcceptsItAgain() {
        try (EmbeddedEnsemble servers = EmbeddedEnsemble.start(3, PATIENT);
                BatonClient client = BatonClient.connect(ClientOptions.of(servers.connectString())
                        .withSessionTimeout(LIMIT)
                        .withOperationTimeout(LIMIT))) {
            assertThat(servers.members()).extracting(TestMember::id).containsExactly(1, 2, 3);
            assertThat(servers.connectString().split(",")).hasSize(3);
            client.create("/before", null);

            TestMember leader = servers.leader();
            String address = leader.connectString();
            leader.kill();
            leader.kill();
            assertThat(leader.isRunning()).isFalse();
            servers.awaitServing();
            assertThat(servers.leader().id()).isNotEqualTo(leader.id());
            client.sync("/");
            assertThat(client.exists("/before")).isPresent();

            leader.restart();
            assertThat(leader.isRunning()).isTrue();
            assertThat(leader.connectString()).isEqualTo(address);
            try (BatonClient direct =
                    BatonClient.connect(ClientOptions.of(address).withOperationTimeout(LIMIT))) {
                assertThat(direct.exists("/before")).isPresent();
                assertThat(direct.sessionTimeout())
                        .as("a client with default options gets what it asks for")
                        .isEqualTo(ClientOptions.of(address).sessionTimeout());
            }
        }
    }

    @Test
    void rejectsAWrongNumberOfMembers() {
        assertThatThrownBy(() -> EmbeddedEnsemble.start(0))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("memberCount is 0; it must be between 1 and 9");
    }
}
