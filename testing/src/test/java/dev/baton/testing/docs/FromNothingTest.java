package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import dev.baton.testing.TestEnsemble;
import org.junit.jupiter.api.Test;

/** Runs an example from the documentation. */
@BatonTest(scope = BatonTest.Scope.METHOD, sessionTimeoutMillis = 2_000)
class FromNothingTest {
    @Test
    void startsFromNothing(TestEnsemble servers, BatonClient client, @ConnectString String address) {
        assertThat(client.getChildren("/").names()).containsExactly("zookeeper");
        assertThat(address).isEqualTo(servers.connectString());
    }
}
