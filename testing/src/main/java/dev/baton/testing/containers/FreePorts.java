package dev.baton.testing.containers;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.testcontainers.containers.GenericContainer;

/**
 * Finds free host ports for servers that stop and restart. The ports are below the ephemeral port range, because an
 * outgoing connection could take a port in that range while the server is down.
 */
final class FreePorts {
    private static final int FIRST = 26_000;
    private static final int COUNT = 6_000;
    private static final int STRIDE = 97;
    private static final Set<String> LOCAL = Set.of("localhost", "127.0.0.1", "::1");
    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() * STRIDE % COUNT));

    private FreePorts() {}

    /** Publishes the exposed ports of a container that is about to be created. */
    static void publish(GenericContainer<?> container, CreateContainerCmd create) {
        create.getHostConfig()
                .withPortBindings(container.getExposedPorts().stream()
                        .map(port -> new PortBinding(bindingFor(container.getHost()), ExposedPort.tcp(port)))
                        .toList());
    }

    /**
     * Returns a host binding for a container port. If the Docker engine is local, it binds only to the loopback
     * address.
     */
    static Ports.Binding bindingFor(String host) {
        int port = next();
        return LOCAL.contains(host) ? Ports.Binding.bindIpAndPort("127.0.0.1", port) : Ports.Binding.bindPort(port);
    }

    /** Returns a port that is currently free. This process reuses a port only after cycling through all the others. */
    static int next() {
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + Math.floorMod(NEXT.getAndIncrement(), COUNT);
            if (isFree(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port between " + FIRST + " and " + (FIRST + COUNT - 1));
    }

    /** Binds a socket that never listens. A child process could inherit a listening one and block the port. */
    private static boolean isFree(int port) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }
}
