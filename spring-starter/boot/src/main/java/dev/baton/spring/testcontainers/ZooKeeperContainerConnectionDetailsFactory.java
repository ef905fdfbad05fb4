package dev.baton.spring.testcontainers;

import dev.baton.spring.autoconfigure.BatonConnectionDetails;
import dev.baton.spring.internal.ServiceConnectionDetails;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionDetailsFactory;
import org.springframework.boot.testcontainers.service.connection.ContainerConnectionSource;
import org.testcontainers.containers.Container;

/**
 * Creates connection details for a {@code GenericContainer} with a {@code zookeeper} image. The container must expose
 * port 2181. For another image name, use {@code @ServiceConnection(name = "zookeeper")}.
 */
final class ZooKeeperContainerConnectionDetailsFactory
        extends ContainerConnectionDetailsFactory<Container<?>, BatonConnectionDetails> {
    static final List<String> NAMES =
            List.of("zookeeper", "library/zookeeper", "bitnami/zookeeper", "bitnamilegacy/zookeeper");
    private static final int CLIENT_PORT = 2181;

    ZooKeeperContainerConnectionDetailsFactory() {
        super(NAMES);
    }

    @Override
    protected BatonConnectionDetails getContainerConnectionDetails(ContainerConnectionSource<Container<?>> source) {
        return new Details(source);
    }

    static String connectString(Container<?> container) {
        return container.getHost() + ":" + container.getMappedPort(CLIENT_PORT);
    }

    private static final class Details extends ContainerConnectionDetails<Container<?>>
            implements ServiceConnectionDetails {
        Details(ContainerConnectionSource<Container<?>> source) {
            super(source);
        }

        @Override
        public String getConnectString() {
            return connectString(getContainer());
        }

        @Override
        public @Nullable SslBundle getSslBundle() {
            return usesSslProperties() ? null : super.getSslBundle();
        }

        @Override
        public String describeSource() {
            return "the container of " + getOrigin();
        }
    }
}
