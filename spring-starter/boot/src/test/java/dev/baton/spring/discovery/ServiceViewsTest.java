package dev.baton.spring.discovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.RequestListener;
import dev.baton.client.error.BatonException;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.testing.BatonTest;
import dev.baton.testing.ConnectString;
import java.time.Duration;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that looking up names without a service leaves no watch behind, and does not affect existing services. */
@BatonTest
@Timeout(180)
class ServiceViewsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final String root = "/" + UUID.randomUUID();
    private final Set<String> watched = ConcurrentHashMap.newKeySet();
    private final BatonClient client;
    private final ServiceDiscovery discovery;

    ServiceViewsTest(@ConnectString String servers) {
        client = BatonClient.connect(ClientOptions.of(servers).withRequestListener(new RequestListener() {
            @Override
            public void onEnd(String operation, String path, long elapsedNanos, BatonException error) {
                if (operation.equals("addWatch")) {
                    watched.add(path);
                } else if (operation.startsWith("removeWatch")) {
                    watched.remove(path);
                }
            }
        }));
        discovery = ServiceDiscovery.on(client, root);
    }

    @AfterEach
    void close() {
        client.close();
    }

    private long unknownNames() {
        return watched.stream().filter(path -> path.contains("/unknown")).count();
    }

    @Test
    void theNumberOfUnknownNamesIsBounded() throws InterruptedException {
        try (ServiceViews views = new ServiceViews(client, discovery, PATIENCE, null, Duration.ofDays(1));
                ServiceRegistration orders = discovery.register(ServiceInstance.of("orders", "host", 80))) {
            assertThat(orders.awaitRegistered(PATIENCE)).isTrue();
            assertThat(views.instances("orders").join()).hasSize(1);

            for (int i = 0; i < ServiceViews.MAX_UNKNOWN + 20; i++) {
                assertThat(views.instances("unknown" + i).join()).isEmpty();
            }

            await().atMost(PATIENCE).until(() -> unknownNames() == ServiceViews.MAX_UNKNOWN);
            assertThat(watched).contains(root + "/orders").doesNotContain(root + "/unknown0");
        }
    }

    @Test
    void anIdleNameIsForgottenAndFoundAgain() throws InterruptedException {
        try (ServiceViews views = new ServiceViews(client, discovery, PATIENCE, null, Duration.ofMillis(20))) {
            assertThat(views.instances("unknown").join()).isEmpty();
            await().atMost(PATIENCE).until(() -> unknownNames() == 0);

            try (ServiceRegistration late = discovery.register(ServiceInstance.of("unknown", "host", 80))) {
                assertThat(late.awaitRegistered(PATIENCE)).isTrue();
                assertThat(views.instances("unknown").join()).hasSize(1);
            }
        }
    }
}
