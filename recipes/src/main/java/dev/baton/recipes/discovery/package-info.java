/**
 * Service discovery and client-side load balancing. {@link dev.baton.recipes.discovery.ServiceDiscovery} registers and
 * finds service instances, and {@link dev.baton.recipes.discovery.LoadBalancer} chooses one for each call.
 *
 * <pre>{@code
 * ServiceDiscovery discovery = ServiceDiscovery.on(client, "/services");
 * ServiceRegistration mine = discovery.register(ServiceInstance.of("orders", "orders-1", "10.0.0.7", 8080));
 *
 * ServiceView payments = discovery.view("payments");
 * LoadBalancer balancer = payments.loadBalancer(LoadBalancingPolicy.powerOfTwoChoices());
 * String reply = balancer.call(instance -> http.get(instance.uri()));
 * }</pre>
 *
 * <p>The znode layout, {@code <base>/<service>/<id>}, and the JSON format are those of Curator's service discovery, so
 * Baton and Curator clients can find each other. One additional JSON field holds Baton's extensions: the state, the
 * zone and the weight. Curator sees an instance that is not {@link dev.baton.recipes.discovery.InstanceState#UP} as
 * disabled.
 */
@NullMarked
package dev.baton.recipes.discovery;

import org.jspecify.annotations.NullMarked;
