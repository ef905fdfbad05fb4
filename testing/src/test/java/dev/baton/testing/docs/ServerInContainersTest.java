package dev.baton.testing.docs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.testing.containers.BatonContainer;
import dev.baton.testing.containers.ServerContainer;
import dev.baton.testing.containers.ZookeeperContainer;
import org.junit.jupiter.api.Test;
import org.testcontainers.utility.DockerImageName;

/**
 * The documentation's single-container examples. The build only compiles them; the container tests cover the same
 * behavior.
 */
class ServerInContainersTest {
    @Test
    void baton() {
        // Testcontainers must not pull an image that you have built locally.
        DockerImageName image = DockerImageName.parse("my-registry/server:7").asCompatibleSubstituteFor("baton");
        survives(new BatonContainer(image).withImagePullPolicy(name -> false));
    }

    @Test
    void zookeeper() {
        survives(new ZookeeperContainer("zookeeper:3.9.5").withEnv("ZOO_TICK_TIME", "500"));
    }

    private static void survives(ServerContainer<?> server) {
        try (server) {
            server.start();
            try (BatonClient client = BatonClient.connect(server.getConnectString())) {
                client.create("/orders", null);
                server.kill();
                server.restart();
                assertThat(client.exists("/orders")).isPresent();
            }
        }
    }
}
