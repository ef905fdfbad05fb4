package dev.baton.testing.containers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.shaded.org.yaml.snakeyaml.Yaml;

/** Starts the services of {@code compose.yaml}, because not every machine has Docker Compose. */
@NeedsContainers
@Timeout(300)
class ComposeFileIT {
    private static final Path FILE = Path.of("..", "compose.yaml");

    /** On a busy machine, three servers need more than the default of a minute. */
    private static final Duration START_MAX = Duration.ofMinutes(4);

    /** The keys that this test understands. With any other key, it would not start the same thing as Docker Compose. */
    private static final Set<String> KEYS =
            Set.of("image", "build", "pull_policy", "restart", "ports", "volumes", "environment");

    @Test
    @SuppressWarnings("unchecked")
    void startsAnEnsemble() throws IOException {
        Map<String, Object> file = new Yaml().load(Files.readString(FILE));
        Map<String, Map<String, Object>> services = (Map<String, Map<String, Object>>) file.get("services");
        List<GenericContainer<?>> containers = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        Network network = Network.newNetwork();
        try {
            services.forEach((name, service) -> {
                assertThat(KEYS).containsAll(service.keySet());
                List<String> ports = (List<String>) service.get("ports");
                assertThat(ports).allMatch(port -> port.startsWith("127.0.0.1:"));
                assertThat(ports.stream().map(port -> port.substring(port.lastIndexOf(':') + 1)))
                        .isEqualTo(name.equals("zoo1") ? List.of("2181", "8080") : List.of("2181"));
                containers.add(new BatonContainer(TestImages.baton())
                        .withExposedPorts(2181, 8080)
                        .withNetwork(network)
                        .withNetworkAliases(name)
                        .withStartupTimeout(START_MAX)
                        .withEnv((Map<String, String>) service.get("environment")));
            });
            Startables.deepStart(containers).join();
            containers.forEach(container -> addresses.add(((BatonContainer) container).getConnectString()));
            assertThat(addresses).hasSize(3);
            try (BatonClient client = BatonClient.connect(
                    ClientOptions.of(String.join(",", addresses)).withOperationTimeout(Duration.ofSeconds(60)))) {
                client.create("/composed", null);
                assertThat(client.sessionTimeout())
                        .isEqualTo(ClientOptions.of("zoo1:2181").sessionTimeout());
            }

            GenericContainer<?> first = containers.get(0);
            URI sessions =
                    URI.create("http://" + first.getHost() + ":" + first.getMappedPort(8080) + "/commands/sessions");
            HttpURLConnection console = (HttpURLConnection) sessions.toURL().openConnection();
            console.setRequestProperty("Authorization", "digest admin:admin");
            assertThat(console.getResponseCode()).isEqualTo(HttpURLConnection.HTTP_OK);
        } finally {
            containers.forEach(GenericContainer::stop);
            network.close();
        }
    }
}
