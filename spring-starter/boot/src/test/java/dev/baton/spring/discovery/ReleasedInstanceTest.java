package dev.baton.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.testing.BatonTest;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;

/** Opens the znode with which a released build registered an application. */
@BatonTest
class ReleasedInstanceTest {
    @Test
    void itsAddressMetadataAndStatusAreRead(BatonClient client) throws IOException {
        byte[] json = new ClassPathResource("released/47ee8a3e1/instance.json").getContentAsByteArray();
        client.create("/services/orders/orders-1", json, CreateOptions.DEFAULT.withParents());

        ServiceInstance stored = ServiceDiscovery.on(client, "/services")
                .queryForInstances("orders")
                .get(0);
        Map<String, String> metadata = ZookeeperPayload.metadata(stored.payload());

        assertThat(new DiscoveredInstance(stored, metadata).getUri()).hasToString("https://10.0.0.1:8443");
        assertThat(metadata).containsEntry("zone", "west");
        assertThat(ZookeeperPayload.status(metadata)).isEqualTo("OUT_OF_SERVICE");
    }
}
