package dev.baton.samples.recipes;

import dev.baton.client.BatonClient;
import dev.baton.client.DataCodec;
import dev.baton.recipes.HealthCheck;
import dev.baton.recipes.discovery.LoadBalancer;
import dev.baton.recipes.discovery.LoadBalancingPolicy;
import dev.baton.recipes.discovery.OutlierOptions;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.discovery.ServiceType;
import dev.baton.recipes.discovery.ServiceView;
import dev.baton.recipes.discovery.ServiceViewOptions;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Examples for the service discovery page, which shows the code between the tags. */
@SuppressWarnings({"UnusedVariable", "CheckReturnValue"}) // the examples assign return values only to show them
final class DiscoveryExamples {
    private final BatonClient client;
    private final ServiceDiscovery discovery;
    private final FencedStore store = new FencedStore();

    DiscoveryExamples(BatonClient client) {
        this.client = client;
        this.discovery = ServiceDiscovery.on(client, "/services");
    }

    void discovery() {
        // tag::discovery[]
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        ServiceRegistration mine = discovery.register(ServiceInstance.of("orders", "orders-1", "10.0.0.7", 8080));
        LoadBalancer balancer = discovery.loadBalancer("payments", LoadBalancingPolicy.powerOfTwoChoices());
        String reply = balancer.call(instance -> post(instance.uri(), "order 17"));
        // end::discovery[]
        balancer.close();
        mine.close();
    }

    void asynchronousCall(LoadBalancer balancer) {
        // tag::asynchronousCall[]
        CompletableFuture<String> reply = balancer.callAsync(instance -> postAsync(instance.uri(), "order 17"));
        // end::asynchronousCall[]
    }

    void zones(ServiceView payments) {
        // tag::zones[]
        LoadBalancingPolicy near = LoadBalancingPolicy.zoneAware("eu-1a", 2, LoadBalancingPolicy.powerOfTwoChoices());
        OutlierOptions strict =
                OutlierOptions.DEFAULT.withConsecutiveFailures(3).withMaxEjectedFraction(0.3);
        LoadBalancer balancer = payments.loadBalancer(near, strict);
        // end::zones[]
        asynchronousCall(balancer);
    }

    record Machine(int cores) {}

    void health() {
        // tag::health[]
        ServiceRegistration mine = discovery.register(
                ServiceInstance.of("orders", "orders-1", "10.0.0.7", 8080),
                HealthCheck.polling(store::isReachable, Duration.ofSeconds(1)));
        ServiceRegistration reports = discovery.register(
                ServiceInstance.of("reports", "reports-1", "10.0.0.7", 8081), HealthCheck.ttl(Duration.ofSeconds(10)));
        reports.passing(); // at least every 10 s
        // end::health[]
        mine.close();
        reports.close();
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
        List<ServiceInstance> all = discovery.queryForInstances("database"); // queries a server, unlike a view
        discovery.remove("database", "main");
        // end::permanent[]
        System.out.println(all);
    }

    void viewOptions(Path file) {
        // tag::viewOptions[]
        ServiceViewOptions careful = ServiceViewOptions.DEFAULT
                .withLastKnownFile(file) // lets the application start while disconnected
                .withMassExpiry(0.3, Duration.ofSeconds(10), Duration.ofMinutes(2));
        ServiceView payments = discovery.view("payments", careful);
        // end::viewOptions[]
        payments.close();
    }

    void payload(DataCodec<Machine> machineCodec, ServiceView payments) {
        // tag::payload[]
        ServiceInstance large = ServiceInstance.of("payments", "payments-7", "10.0.0.8", 8080)
                .withPayload(new Machine(32), machineCodec); // for example JacksonCodec.of(mapper, Machine.class)
        LoadBalancer largeOnly = payments.loadBalancer(
                LoadBalancingPolicy.roundRobin(),
                OutlierOptions.DEFAULT,
                instance -> instance.payload(machineCodec)
                        .filter(it -> it.cores() >= 16)
                        .isPresent());
        // end::payload[]
        System.out.println(large + " " + largeOnly.ejectedIds());
    }

    private static String post(URI uri, String order) {
        return uri + " " + order;
    }

    private static CompletableFuture<String> postAsync(URI uri, String order) {
        return CompletableFuture.completedFuture(post(uri, order));
    }
}
