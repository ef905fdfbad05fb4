package dev.baton.spring.discovery;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The non-blocking counterpart of {@link BatonDiscoveryClient}. */
public final class BatonReactiveDiscoveryClient implements ReactiveDiscoveryClient {
    private final ServiceViews views;
    private final ServiceCatalog catalog;
    private final int order;

    BatonReactiveDiscoveryClient(ServiceViews views, ServiceCatalog catalog, int order) {
        this.views = views;
        this.catalog = catalog;
        this.order = order;
    }

    @Override
    public String description() {
        return "Baton Reactive Discovery Client";
    }

    @Override
    public Flux<ServiceInstance> getInstances(String serviceId) {
        return Mono.fromFuture(() -> views.instances(serviceId)).flatMapIterable(instances -> instances);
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
