package dev.baton.spring.discovery;

import dev.baton.recipes.discovery.InstanceState;
import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.serviceregistry.Registration;

/** This application as an instance of a service, for {@link BatonServiceRegistry}. */
public final class BatonRegistration implements Registration {
    private final String serviceId;
    private final String instanceId;
    private final String host;
    private final boolean secure;
    private final Map<String, String> metadata;
    private volatile int port;

    /**
     * Creates a registration without contacting a server.
     *
     * @param secure whether the port expects TLS
     * @param metadata entries for other applications; {@code zone} and {@code weight} are also used by Baton's load
     *     balancer
     */
    public BatonRegistration(
            String serviceId, String instanceId, String host, int port, boolean secure, Map<String, String> metadata) {
        this.serviceId = serviceId;
        this.instanceId = instanceId;
        this.host = host;
        this.port = port;
        this.secure = secure;
        this.metadata = Map.copyOf(metadata);
    }

    /** Sets the port as soon as the web server knows it. */
    void setPort(int port) {
        this.port = port;
    }

    /** Returns the instance in the format that Spring Cloud Zookeeper also reads. */
    dev.baton.recipes.discovery.ServiceInstance toInstance(InstanceState state) {
        dev.baton.recipes.discovery.ServiceInstance instance =
                dev.baton.recipes.discovery.ServiceInstance.of(serviceId, instanceId, host, port);
        if (secure) {
            instance = instance.withSslPort(port);
        }
        return withState(
                instance.withUriTemplate(secure ? "https://{address}:{ssl-port}" : "http://{address}:{port}")
                        .withZone(metadata.getOrDefault("zone", ""))
                        .withWeight(Integer.parseInt(metadata.getOrDefault("weight", "100"))),
                state);
    }

    dev.baton.recipes.discovery.ServiceInstance withState(
            dev.baton.recipes.discovery.ServiceInstance instance, InstanceState state) {
        return instance.withState(state).withPayload(ZookeeperPayload.write(instanceId, serviceId, metadata, state));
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
        return toInstance(InstanceState.UP).uri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return metadata;
    }

    @Override
    public String toString() {
        return serviceId + "/" + instanceId + " " + host + ":" + port;
    }
}
