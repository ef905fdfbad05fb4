package dev.baton.spring.interop;

import dev.baton.spring.discovery.BatonRegistration;
import java.util.HashMap;
import java.util.Map;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.zookeeper.discovery.ZookeeperInstance;
import org.springframework.cloud.zookeeper.serviceregistry.ServiceInstanceRegistration;

/** The settings that an application must write differently for each starter. */
enum Starter {
    SPRING_CLOUD_ZOOKEEPER,
    BATON;

    <T> T either(T springCloudZookeeper, T baton) {
        return this == BATON ? baton : springCloudZookeeper;
    }

    /** Adds the starter's prefix to a property. */
    String property(String property) {
        return either("spring.cloud.zookeeper.", "baton.") + property;
    }

    Registration registration(String service, String id, Map<String, String> metadata) {
        if (this == BATON) {
            return new BatonRegistration(service, id, id, 80, false, metadata);
        }
        return ServiceInstanceRegistration.builder()
                .defaultUriSpec()
                .name(service)
                .id(id)
                .address(id)
                .port(80)
                .payload(new ZookeeperInstance("application", service, new HashMap<>(metadata)))
                .build();
    }
}
