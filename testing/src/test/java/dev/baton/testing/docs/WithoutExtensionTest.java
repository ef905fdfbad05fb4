package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.server.options.OptionTable;
import dev.baton.testing.EmbeddedBaton;
import dev.baton.testing.EmbeddedEnsemble;
import dev.baton.testing.TestEnsemble;
import dev.baton.testing.TestMember;
import org.junit.jupiter.api.Test;

/** Runs the documentation's examples that use embedded servers. */
class WithoutExtensionTest {
    @Test
    void oneServer() {
        try (EmbeddedBaton server = EmbeddedBaton.start()) {
            survives(server);
        }
    }

    @Test
    void oneServerWithOptions() {
        try (EmbeddedBaton server = EmbeddedBaton.start(
                options -> options.with(OptionTable.TICK_TIME, 2_000).with(OptionTable.FORCE_SYNC, true))) {
            survives(server);
        }
    }

    @Test
    void anEnsemble() {
        try (EmbeddedEnsemble servers = EmbeddedEnsemble.start(3)) {
            survives(servers);
        }
    }

    private static void survives(TestEnsemble servers) {
        try (BatonClient client = BatonClient.connect(servers.connectString())) {
            client.create("/orders", null);
            for (TestMember member : servers.members()) {
                member.kill(); // as kill -9 does
                member.restart(); // same port, same data; the client's session goes on
                assertThat(client.exists("/orders")).isPresent();
            }
        }
    }
}
