package dev.baton.samples.recipes.firsttry;

import dev.baton.client.BatonClient;
import dev.baton.recipes.discovery.LoadBalancer;
import dev.baton.recipes.discovery.LoadBalancingPolicy;
import dev.baton.recipes.discovery.ServiceDiscovery;
import dev.baton.recipes.discovery.ServiceInstance;
import dev.baton.recipes.discovery.ServiceRegistration;
import dev.baton.recipes.discovery.ServiceView;

@SuppressWarnings("try")
final class CallService {
    private CallService() {}

    static void run(BatonClient client) throws Exception {
        ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
        ServiceInstance me =
                ServiceInstance.builder("orders").host("10.0.0.1").port(8080).build();
        try (ServiceRegistration registration = discovery.register(me);
                ServiceView view = discovery.view("orders")) {
            LoadBalancer balancer = view.loadBalancer(LoadBalancingPolicy.roundRobin());
            ServiceInstance chosen = balancer.choose();
            System.out.println(chosen.host() + ":" + chosen.port());
        }
    }
}
