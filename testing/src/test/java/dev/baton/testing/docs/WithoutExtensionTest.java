package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.testing.EmbeddedBaton;
import dev.baton.testing.TestMember;
import org.junit.jupiter.api.Test;

/** Runs the documentation's examples that use embedded servers. */
class WithoutExtensionTest {
    @Test
    void ordersSurviveARestart() {
        try (EmbeddedBaton server = EmbeddedBaton.start();
                BatonClient client = BatonClient.connect(server.connectString())) {
            client.create("/orders", null);
            for (TestMember member : server.members()) {
                member.kill(); // as kill -9 does
                member.restart(); // same port, same data
            }
            assertThat(client.exists("/orders")).isPresent();
        }
    }
}
