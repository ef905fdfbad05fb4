package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.recipes.discovery.LoadBalancer;
import dev.baton.recipes.discovery.LoadBalancingPolicy;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;

@SuppressWarnings("try")
final class CallService {
    private CallService() {}

    static void run(BatonClient client) throws Exception {
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        ServiceInstance me = ServiceInstance.of("orders", "10.0.0.1", 8080);
        try (ServiceRegistration registration = discovery.register(me);
                LoadBalancer balancer = discovery.loadBalancer("orders", LoadBalancingPolicy.roundRobin())) {
            ServiceInstance chosen = balancer.choose();
            System.out.println(chosen.host() + ":" + chosen.port());
        }
    }
}
