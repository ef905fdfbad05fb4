package dev.baton.samples.recipes;

import dev.baton.client.BatonClient;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.discovery.LoadBalancer;
import dev.baton.recipes.discovery.LoadBalancingPolicy;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.discovery.ServiceViewOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;

/** Examples for the service discovery page, which shows the code between the tags. */
@SuppressWarnings("UnusedVariable") // the examples assign return values only to show them
final class DiscoveryExamples {
    private final BatonClient client;
    private final ServiceDiscovery discovery;
    private final FencedStore store;

    DiscoveryExamples(BatonClient client, FencedStore store) {
        this.client = client;
        this.store = store;
        this.discovery = ServiceDiscovery.on(client, "/services");
    }

    String discovery() {
        // tag::discovery[]
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        ServiceRegistration mine = discovery.register(ServiceInstance.of("orders", "orders-1", "10.0.0.7", 8080));
        LoadBalancer balancer = discovery.loadBalancer("payments", LoadBalancingPolicy.powerOfTwoChoices());
        String reply = balancer.call(instance -> post(instance.uri(), "order 17"));
        // end::discovery[]
        return reply;
    }

    ServiceRegistration health() {
        // tag::health[]
        ServiceRegistration mine = discovery.register(
                ServiceInstance.of("orders", "orders-1", "10.0.0.7", 8080),
                HealthCheck.polling(store::isReachable, Duration.ofSeconds(1)));
        // end::health[]
        return mine;
    }

    void drain(ServiceRegistration mine) throws InterruptedException {
        // tag::drain[]
        mine.drain(Duration.ofSeconds(30)); // returns after 30 s; others see the instance as draining until then
        // end::drain[]
    }

    void permanent() {
        // tag::permanent[]
        ServiceInstance database = ServiceInstance.of("database", "main", "10.0.0.9", 5432);
        discovery.put(database.withType(ServiceType.PERMANENT));
        // end::permanent[]
    }

    LoadBalancer viewOptions(Path file) {
        // tag::viewOptions[]
        ServiceView payments = discovery.view("payments", ServiceViewOptions.DEFAULT.withLastKnownFile(file));
        LoadBalancer balancer = payments.loadBalancer(LoadBalancingPolicy.roundRobin());
        // end::viewOptions[]
        return balancer;
    }

    private static String post(URI uri, String order) {
        return uri + " " + order;
    }
}
