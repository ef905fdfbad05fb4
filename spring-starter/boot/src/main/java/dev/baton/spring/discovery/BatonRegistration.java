package dev.baton.spring.discovery;

import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceInstance;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cloud.client.serviceregistry.Registration;

/** The registration of this application as a service instance, for use with {@link BatonServiceRegistry}. */
public final class BatonRegistration implements Registration {
    private final String serviceId;
    private final String instanceId;
    private final String host;
    private final boolean secure;
    private final Map<String, String> metadata;
    private volatile int port;

    /**
     * The application's readiness. It is stored separately from the status in the metadata, so that neither overwrites
     * the other.
     */
    private volatile boolean ready = true;

    /**
     * Creates a registration without contacting a server.
     *
     * @param secure whether the port expects TLS
     * @param metadata entries for other applications; {@code zone} and {@code weight} are also used by Baton's load
     *     balancer, and {@code instance_status} is the initial {@linkplain BatonServiceRegistry#setStatus status}
     */
    public BatonRegistration(
            String serviceId, String instanceId, String host, int port, boolean secure, Map<String, String> metadata) {
        this.serviceId = serviceId;
        this.instanceId = instanceId;
        this.host = host;
        this.port = port;
        this.secure = secure;
        this.metadata = new ConcurrentHashMap<>(metadata);
    }

    /** Sets the port once the web server has been bound to it. */
    void setPort(int port) {
        this.port = port;
    }

    void setReady(boolean ready) {
        this.ready = ready;
    }

    void setStatus(String status) {
        metadata.put(ZookeeperPayload.STATUS, status);
    }

    /**
     * Returns the out-of-service status if one is set, and otherwise {@code UP} or {@code STARTING} depending on
     * readiness.
     */
    String status() {
        return ZookeeperPayload.isInService(metadata) ? state().name() : ZookeeperPayload.status(metadata);
    }

    InstanceState state() {
        if (ZookeeperPayload.isInService(metadata)) {
            return ready ? InstanceState.UP : InstanceState.STARTING;
        }
        boolean starting = ZookeeperPayload.status(metadata).equalsIgnoreCase("STARTING");
        return starting ? InstanceState.STARTING : InstanceState.DRAINING;
    }

    /** Returns the instance in the format that Spring Cloud Zookeeper also reads. */
    ServiceInstance toInstance() {
        ServiceInstance instance = ServiceInstance.of(serviceId, instanceId, host, port)
                .withUriTemplate(secure ? "https://{address}:{ssl-port}" : "http://{address}:{port}")
                .withZone(metadata.getOrDefault("zone", ""));
        return withState(withWeight(secure ? instance.withSslPort(port) : instance), state());
    }

    private ServiceInstance withWeight(ServiceInstance instance) {
        String weight = metadata.get("weight");
        try {
            return weight == null ? instance : instance.withWeight(Integer.parseInt(weight));
        } catch (IllegalArgumentException notForBaton) {
            return instance; // ignore an invalid weight: Spring Cloud accepts any value and reads it from the metadata
        }
    }

    /**
     * Updates an instance with the application's readiness, but keeps a status that an operator has written directly to
     * the znode.
     */
    ServiceInstance withReadiness(ServiceInstance instance) {
        Map<String, String> published = ZookeeperPayload.metadata(instance.payload());
        boolean followsReadiness = ZookeeperPayload.isInService(published)
                || ZookeeperPayload.status(published).equals(instance.state().name());
        return followsReadiness ? withState(instance, state()) : instance.withState(state());
    }

    ServiceInstance withState(ServiceInstance instance, InstanceState state) {
        // Also write the state to the status in the metadata, which is all that Spring Cloud Zookeeper's load balancer
        // reads.
        String status = ZookeeperPayload.isInService(metadata) ? state.name() : ZookeeperPayload.status(metadata);
        return instance.withState(state).withPayload(ZookeeperPayload.write(instanceId, serviceId, metadata, status));
    }

    @Override
    public String getInstanceId() {
        return instanceId;
    }

    @Override
    public String getServiceId() {
        return serviceId;
    }

    @Override
    public String getHost() {
        return host;
    }

    /** Returns the port, or 0 until the web server has started. */
    @Override
    public int getPort() {
        return port;
    }

    @Override
    public boolean isSecure() {
        return secure;
    }

    @Override
    public URI getUri() {
        return toInstance().uri();
    }

    /** Returns the modifiable metadata. Changes are published by the next {@code register} or {@code setStatus}. */
    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }

    @Override
    public String toString() {
        return serviceId + "/" + instanceId + " " + host + ":" + port;
    }
}
