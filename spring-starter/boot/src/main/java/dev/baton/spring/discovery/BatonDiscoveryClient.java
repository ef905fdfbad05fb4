package dev.baton.spring.discovery;

import java.util.ArrayList;
import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/**
 * Looks up service instances. Only the first call for a service waits for a server. The result contains the instances
 * that are currently serving requests, or the last known ones while the client is disconnected.
 */
public final class BatonDiscoveryClient implements DiscoveryClient {
    private final ServiceViews views;
    private final ServiceCatalog catalog;
    private final int order;

    BatonDiscoveryClient(ServiceViews views, ServiceCatalog catalog, int order) {
        this.views = views;
        this.catalog = catalog;
        this.order = order;
    }

    @Override
    public String description() {
        return "Baton Discovery Client";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        // return a mutable copy, because callers sort or shuffle it
        return new ArrayList<>(views.instances(serviceId).join());
    }

    @Override
    public List<String> getServices() {
        return new ArrayList<>(catalog.names());
    }

    /** Does nothing: without a connection, this client still returns the last known instances. */
    @Override
    public void probe() {}

    @Override
    public int getOrder() {
        return order;
    }
}
