package dev.baton.testing.containers;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.ExposedPort;
import com.github.dockerjava.api.model.PortBinding;
import com.github.dockerjava.api.model.Ports;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import org.testcontainers.containers.GenericContainer;

/**
 * Reserves a container's host ports. The ports are below the ephemeral port range, because an
 * outgoing connection could take a port in that range while the server is down.
 *
 * <p>Docker needs the TCP port for itself, so the reservation binds the UDP port with the same number. This keeps
 * parallel test JVMs from choosing the port before the container has started, or while it restarts.
 */
final class FreePorts implements AutoCloseable {
    private static final int FIRST = 26_000;
    private static final int COUNT = 6_000;
    private static final Set<String> LOCAL = Set.of("localhost", "127.0.0.1", "::1");

    private final List<DatagramSocket> reservations = new ArrayList<>();

    /** Publishes the exposed ports of a container that is about to be created. */
    void publish(GenericContainer<?> container, CreateContainerCmd create) {
        create.getHostConfig()
                .withPortBindings(container.getExposedPorts().stream()
                        .map(port -> new PortBinding(bindingFor(container.getHost()), ExposedPort.tcp(port)))
                        .toList());
    }

    /**
     * Returns a host binding for a container port. If the Docker engine is local, it binds only to the loopback
     * address.
     */
    Ports.Binding bindingFor(String host) {
        int port = reserve(ThreadLocalRandom.current().nextInt(COUNT));
        return LOCAL.contains(host) ? Ports.Binding.bindIpAndPort("127.0.0.1", port) : Ports.Binding.bindPort(port);
    }

    /** Reserves the first free port at or after an offset into the range. */
    int reserve(int offset) {
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + (offset + i) % COUNT;
            if (tryReserve(port)) {
                return port;
            }
        }
        throw new IllegalStateException("no free port between " + FIRST + " and " + (FIRST + COUNT - 1));
    }

    private boolean tryReserve(int port) {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        // Test the port without listening on it, because a child process could inherit the socket and block the port.
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
            reservations.add(new DatagramSocket(address));
            return true;
        } catch (IOException inUse) {
            return false;
        }
    }

    /** Releases the ports. A container that starts again reserves new ones. */
    @Override
    public void close() {
        reservations.forEach(DatagramSocket::close);
        reservations.clear();
    }
}
