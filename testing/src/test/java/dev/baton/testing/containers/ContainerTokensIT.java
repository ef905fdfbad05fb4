package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.testing.EmbeddedBaton;
import dev.baton.testing.ServerKind;
import dev.baton.testing.TestEnsemble;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests that fencing tokens keep increasing across servers of any kind, as test classes that share a fenced database
 * require.
 */
@NeedsContainers
@Timeout(600)
class ContainerTokensIT {
    @Test
    void eachServerIssuesLargerTokensThanThoseBeforeIt() {
        List<Long> tokens = List.of(
                tokenOf(EmbeddedBaton.start()),
                tokenOf(new TestcontainersProvider().start(1, ServerKind.BATON)),
                tokenOf(startZookeeper()),
                tokenOf(EmbeddedBaton.start()));

        assertThat(tokens).isSorted().doesNotHaveDuplicates();
    }

    private static TestEnsemble startZookeeper() {
        ZookeeperEnsemble ensemble =
                new ZookeeperEnsemble(TestImages.zookeeper().toString());
        ensemble.withMembers(2).withGrowingTokens().start();
        return ensemble;
    }

    /** Returns the zxid of a new write, which is what a fencing token is, and closes the servers. */
    private static long tokenOf(TestEnsemble servers) {
        try (servers;
                BatonClient client = BatonClient.connect(servers.connectString())) {
            return client.setData("/", null).mzxid();
        }
    }
}
