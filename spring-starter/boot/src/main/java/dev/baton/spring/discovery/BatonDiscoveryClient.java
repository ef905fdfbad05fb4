package dev.baton.spring.discovery;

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

    BatonDiscoveryClient(ServiceViews views, ServiceCatalog catalog) {
        this.views = views;
        this.catalog = catalog;
    }

    @Override
    public String description() {
        return "Baton Discovery Client";
    }

    @Override
    public List<ServiceInstance> getInstances(String serviceId) {
        return views.instances(serviceId).join();
    }

    @Override
    public List<String> getServices() {
        return catalog.names();
    }

    /** Does nothing: without a connection, this client still returns the last known instances. */
    @Override
    public void probe() {}
}
