package dev.baton.spring.discovery;

import dev.baton.recipes.discovery.InstanceState;
import dev.baton.recipes.discovery.ServiceInstance;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.cloud.client.serviceregistry.Registration;

/** This application as an instance of a service, for {@link BatonServiceRegistry}. */
public final class BatonRegistration implements Registration {
    private final String serviceId;
    private final String instanceId;
    private final String host;
    private final boolean secure;
    private final Map<String, String> metadata;
    private volatile int port;

    /** Kept apart from the status in the metadata, so that neither overwrites the other. */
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

    /** Sets the port as soon as the web server knows it. */
    void setPort(int port) {
        this.port = port;
    }

    void setReady(boolean ready) {
        this.ready = ready;
    }

    void setStatus(String status) {
        metadata.put(ZookeeperPayload.STATUS, status);
    }

    /** Returns the status that keeps the instance out of service, or otherwise {@code UP} or {@code STARTING}. */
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
            return instance; // Spring Cloud accepts any value, and reads it from the metadata
        }
    }

    /** Applies the readiness, but keeps a status that an operator has written directly to the znode. */
    ServiceInstance withReadiness(ServiceInstance instance) {
        Map<String, String> published = ZookeeperPayload.metadata(instance.payload());
        boolean followsReadiness = ZookeeperPayload.isInService(published)
                || ZookeeperPayload.status(published).equals(instance.state().name());
        return followsReadiness ? withState(instance, state()) : instance.withState(state());
    }

    ServiceInstance withState(ServiceInstance instance, InstanceState state) {
        // Spring Cloud Zookeeper's load balancer reads the status instead of the state.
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
