package dev.baton.spring.discovery;

import dev.baton.recipes.discovery.ServiceInstance;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import org.springframework.cloud.client.DefaultServiceInstance;

/**
 * Adapts a registered instance to Spring Cloud's {@code ServiceInstance}. Its URI is built from the instance's
 * registered template.
 */
final class DiscoveredInstance extends DefaultServiceInstance {
    private final ServiceInstance instance;

    DiscoveredInstance(ServiceInstance instance, Map<String, String> metadata) {
        super(instance.id(), instance.name(), instance.host(), portOf(instance), instance.sslPort() != null, metadata);
        this.instance = instance;
    }

    private static int portOf(ServiceInstance instance) {
        Integer secure = instance.sslPort();
        return Objects.requireNonNullElse(secure == null ? instance.port() : secure, 0);
    }

    @Override
    public URI getUri() {
        URI uri = instance.uri();
        // Ignore a URI that combines https with the plaintext port, as Spring Cloud Zookeeper's default template does.
        boolean wrongPort = "https".equals(uri.getScheme())
                && uri.getPort() != getPort()
                && uri.getPort() == Objects.requireNonNullElse(instance.port(), -1);
        return wrongPort ? super.getUri() : uri;
    }
}
