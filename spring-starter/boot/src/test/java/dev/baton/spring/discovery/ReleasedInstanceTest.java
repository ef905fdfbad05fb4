package dev.baton.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.testing.BatonTest;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.io.ClassPathResource;

/** Opens the znode with which a released build registered an application. */
@BatonTest
class ReleasedInstanceTest {
    @ParameterizedTest
    @ValueSource(strings = {"47ee8a3e1", "897a96352"})
    void itsAddressMetadataAndStatusAreRead(String commit, BatonClient client) throws IOException {
        byte[] json = new ClassPathResource("released/" + commit + "/instance.json").getContentAsByteArray();
        String root = "/services-" + commit;
        client.create(root + "/orders/orders-1", json, CreateOptions.DEFAULT.withParents());

        ServiceInstance stored =
                ServiceDiscovery.on(client, root).queryForInstances("orders").get(0);
        Map<String, String> metadata = ZookeeperPayload.metadata(stored.payload());

        assertThat(new DiscoveredInstance(stored, metadata).getUri()).hasToString("https://10.0.0.1:8443");
        assertThat(metadata).containsEntry("zone", "west");
        assertThat(ZookeeperPayload.status(metadata)).isEqualTo("OUT_OF_SERVICE");
    }
}
