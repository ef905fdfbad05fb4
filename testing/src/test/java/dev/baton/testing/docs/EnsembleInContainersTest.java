package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.testing.containers.BatonEnsemble;
import org.junit.jupiter.api.Test;

/** An example from the documentation. {@code EnsembleExampleIT} runs it if a Docker engine is available. */
class EnsembleInContainersTest {
    @Test
    void ordersSurviveTheLeader() {
        try (BatonEnsemble servers = new BatonEnsemble()) {
            servers.start();
            try (BatonClient client = BatonClient.connect(servers.connectString())) {
                client.create("/orders", null);
                servers.leader().isolateFromMembers();
                servers.awaitServing(); // the other two members have a new leader
                client.sync("/");
                assertThat(client.exists("/orders")).isPresent();
            }
        }
    }
}
