package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.BatonClient;
import dev.baton.client.error.OutcomeUnknownException;
import dev.baton.testing.BatonTest;
import dev.baton.testing.FaultProxy;
import dev.baton.testing.TestMember;
import org.junit.jupiter.api.Test;

/** Runs the documentation's examples that use a fault proxy. */
@BatonTest
class BrokenConnectionTest {
    @Test
    void aReplyGetsLost(TestMember server) {
        try (FaultProxy proxy = FaultProxy.to(server);
                BatonClient client = BatonClient.connect(proxy.connectString())) {
            client.create("/balance", null);
            proxy.loseReply(1); // the server executes the next write, and then the connection breaks
            assertThatThrownBy(() -> client.setData("/balance", null)).isInstanceOf(OutcomeUnknownException.class);
        }
    }
}
