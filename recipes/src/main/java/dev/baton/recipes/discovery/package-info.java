/**
 * Service discovery: {@link dev.baton.recipes.discovery.ServiceDiscovery} registers instances of services and finds
 * them, and {@link dev.baton.recipes.discovery.LoadBalancer} chooses one for each call.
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
 * <p>The znodes and their JSON are those of Curator's service discovery, {@code <base>/<service>/<id>}, so clients of
 * both kinds find each other. One more member of the JSON object has what Curator does not know: the state, the zone
 * and the weight. Curator sees an instance that is not {@link dev.baton.recipes.discovery.InstanceState#UP} as not
 * enabled.
 */
@NullMarked
package dev.baton.recipes.discovery;

import org.jspecify.annotations.NullMarked;
