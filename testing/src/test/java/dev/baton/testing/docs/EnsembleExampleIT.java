package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import dev.baton.client.BatonClient;
import dev.baton.testing.containers.BatonEnsemble;
import dev.baton.testing.containers.NeedsContainers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.DockerClientFactory;

/**
 * Runs the containerized ensemble example, and checks the time to its first write and that it leaves nothing behind.
 */
@NeedsContainers
@Timeout(300)
class EnsembleExampleIT {
    private static final int ATTEMPTS_MAX = 3;
    private static final Duration FIRST_WRITE_MAX = Duration.ofSeconds(Boolean.getBoolean("baton.full") ? 12 : 60);

    @Test
    void ensemble() {
        new EnsembleInContainersTest().ordersSurviveTheLeader();
    }

    /**
     * Measures the time to the first write. The target of 12 s is enforced only in the long test run, with retries,
     * because other builds may share the host.
     */
    @Test
    void startsFastAndLeavesNothing() {
        Duration time = timeToFirstWrite();
        for (int i = 1; i < ATTEMPTS_MAX && time.compareTo(FIRST_WRITE_MAX) > 0; i++) {
            time = timeToFirstWrite();
        }
        assertThat(time).isLessThan(FIRST_WRITE_MAX);
    }

    private static Duration timeToFirstWrite() {
        List<String> before = existing();
        long begun = System.nanoTime();
        Duration time;
        try (BatonEnsemble servers = new BatonEnsemble()) {
            servers.start();
            try (BatonClient client = BatonClient.connect(servers.connectString())) {
                client.create("/first", null);
            }
            time = Duration.ofNanos(System.nanoTime() - begun);
            System.out.printf("first write to three containers after %.1f s%n", time.toMillis() / 1000.0);
            assertThat(existing())
                    .as("four containers, two networks and three volumes")
                    .hasSize(before.size() + 9);
        }
        assertThat(existing()).isEqualTo(before);
        return time;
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
