package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import dev.baton.client.BatonClient;
import dev.baton.testing.containers.BatonEnsemble;
import dev.baton.testing.containers.NeedsContainers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.DockerClientFactory;

/**
 * Runs the containerized ensemble example, and checks that an ensemble leaves nothing behind.
 */
@NeedsContainers
@Timeout(300)
class EnsembleExampleIT {
    @Test
    void ensemble() {
        new EnsembleInContainersTest().ordersSurviveTheLeader();
    }

    @Test
    void leavesNothingBehind() {
        List<String> before = existing();
        try (BatonEnsemble servers = new BatonEnsemble()) {
            servers.start();
            try (BatonClient client = BatonClient.connect(servers.connectString())) {
                client.create("/first", null);
            }
            assertThat(existing())
                    .as("four containers, two networks and three volumes")
                    .hasSize(before.size() + 9);
        }
        assertThat(existing()).isEqualTo(before);
    }

    /** Returns the containers, networks and volumes of this process. */
    private static List<String> existing() {
        DockerClient docker = DockerClientFactory.lazyClient();
        Map<String, String> own =
                Map.of(DockerClientFactory.TESTCONTAINERS_SESSION_ID_LABEL, DockerClientFactory.SESSION_ID);
        List<String> names = new ArrayList<>();
        docker.listContainersCmd()
                .withShowAll(true)
                .withLabelFilter(own)
                .exec()
                .forEach(each -> names.add(each.getId()));
        docker.listNetworksCmd().exec().stream()
                .filter(each -> each.getLabels().entrySet().containsAll(own.entrySet()))
                .forEach(each -> names.add(each.getId()));
        docker.listVolumesCmd().exec().getVolumes().stream()
                .filter(each ->
                        each.getLabels() != null && each.getLabels().entrySet().containsAll(own.entrySet()))
                .forEach(each -> names.add(each.getName()));
        return names;
    }
}
