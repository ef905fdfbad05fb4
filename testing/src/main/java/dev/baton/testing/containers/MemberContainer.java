package dev.baton.testing.containers;

import com.github.dockerjava.api.model.HealthCheck;
import dev.baton.testing.EnsembleProxy;
import java.io.IOException;
import java.util.List;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.DockerImageName;

/**
 * An ensemble member in a container. {@link #start()} does not wait until the member is serving clients, because that
 * depends on the other members.
 */
final class MemberContainer extends ServerContainer<MemberContainer> {
    /**
     * Disables the image's health check, which would start a JVM every ten seconds although no test reads its result.
     */
    static final HealthCheck NO_HEALTH_CHECK = new HealthCheck().withTest(List.of("NONE"));

    private static final String DATA = "/data";

    private final int id;
    private final ProxyContainer proxy;

    /**
     * Creates a member's container without starting it.
     *
     * @param disk the volume for the snapshots and the transaction log, so that they outlive this container
     */
    MemberContainer(int id, DockerImageName image, ProxyContainer proxy, Network members, MemberVolume disk) {
        super(image);
        this.id = id;
        this.proxy = proxy;
        // Publish no ports, because that doubles the time Docker needs to start a container.
        setExposedPorts(List.of());
        withNetwork(members);
        withNetworkAliases(EnsembleProxy.hostOf(id));
        withEnv("ZOO_MY_ID", String.valueOf(id));
        withEnv("ZOO_DATA_DIR", DATA);
        withEnv("ZOO_DATA_LOG_DIR", DATA);
        withCreateContainerCmdModifier(create -> {
            create.withHealthcheck(NO_HEALTH_CHECK);
            disk.mount(create, DATA);
        });
    }

    @Override
    protected void waitUntilContainerStarted() {}

    @Override
    public String getConnectString() {
        return proxy.connectString(id);
    }

    @Override
    SrvrAnswer srvr() throws IOException {
        return proxy.srvr(id);
    }
}
