package dev.baton.spring.discovery;

import java.util.List;
import java.util.function.Supplier;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.cloud.client.discovery.composite.reactive.ReactiveCompositeDiscoveryClient;
import org.springframework.util.function.SingletonSupplier;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * The non-blocking counterpart of {@link BatonDiscoveryClient}. If a discovery client with a lower order has instances of
 * a service, this one returns those.
 */
public final class BatonReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final ServiceViews views;
    private final ServiceCatalog catalog;
    private final int order;
    private final Supplier<List<ReactiveDiscoveryClient>> preferred;

    BatonReactiveDiscoveryClient(
            ServiceViews views, ServiceCatalog catalog, int order, ObjectProvider<ReactiveDiscoveryClient> clients) {
        this.views = views;
        this.catalog = catalog;
        this.order = order;
        this.preferred = SingletonSupplier.of(() -> clients.orderedStream()
                .filter(other -> other.getOrder() < order && !(other instanceof ReactiveCompositeDiscoveryClient))
                .toList())::obtain;
    }

    @Override
    public String description() {
        return "Baton Reactive Discovery Client";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        // Spring's reactive composite asks all clients at once and takes the fastest answer, whatever their order.
        // Baton answers from memory, so it would beat Consul or Nacos while it knows only some of the instances.
        Flux<ServiceInstance> found = Flux.empty();
        for (ReactiveDiscoveryClient other : preferred.get()) {
            found = found.switchIfEmpty(Flux.defer(() -> other.getInstances(serviceId)));
        }
        return found.switchIfEmpty(
                Mono.fromFuture(() -> views.instances(serviceId)).flatMapIterable(instances -> instances));
    }

    @Override
    public Flux<String> getServices() {
        return Mono.fromCallable(catalog::names)
                .subscribeOn(Schedulers.boundedElastic())
                .flatMapIterable(names -> names);
    }

    /** Does nothing: without a connection, this client still returns the last known instances. */
    @Override
    public Mono<Void> reactiveProbe() {
        return Mono.empty();
    }

    @Override
    public int getOrder() {
        return order;
    }
}
