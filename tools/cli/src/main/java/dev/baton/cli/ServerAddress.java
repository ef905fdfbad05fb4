package dev.baton.cli;

import dev.baton.client.ClientOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address where a server accepts clients.
 *
 * @param host a name or an IP address, without the brackets of an IPv6 address
 */
public record ServerAddress(String host, int port) {
    /** The port of a server of which only the host is known. */
    public static final int NO_PORT = 0;

    private static final String HERE = "";
    private static final String LOOPBACK_ADDRESS = "127\\.[\\d.]+|::1";
    private static final int REFUSAL_MILLIS = 500;

    /** Returns the servers of a connect string, and looks them up if it begins with {@code dns-srv://}. Ignores its chroot. */
    public static List<ServerAddress> parse(String connectString) {
        try {
            return of(ClientOptions.of(connectString));
        } catch (IllegalArgumentException e) {
            if (connectString.indexOf('@') < 0) {
                throw e;
            }
            // Replace the client library's error message, which would refer to its Java API.
            throw new IllegalArgumentException(
                    "The connect string must not contain '@': expected host:port,host:port. Pass credentials with --auth.",
                    e);
        }
    }

    static List<ServerAddress> of(ClientOptions options) {
        try {
            return options.lookUpServers().stream()
                    .map(server -> new ServerAddress(server.host(), server.port()))
                    .toList();
        } catch (IllegalStateException e) {
            throw new CommandException(ExitCode.NOT_CONNECTED, "Cannot find the servers: " + e.getMessage() + ".");
        }
    }

    /** Returns whether all of the host's IP addresses refuse connections; false for an unresponsive or unknown host. */
    boolean refusesConnections() {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                // Skip the proxy lookup, which counts toward the connect timeout and is slow on a busy machine.
                try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                    socket.connect(new InetSocketAddress(address, port), REFUSAL_MILLIS);
                    return false;
                } catch (ConnectException e) {
                    // Try the next address.
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** Returns whether the host is {@code localhost} or a loopback address, at which a server treats requests as local. */
    public boolean isLoopback() {
        return host.equals("localhost") || host.matches(LOOPBACK_ADDRESS);
    }

    /** Returns whether the host is this machine, but is not given as a loopback address. */
    public boolean hasLoopbackAlias() {
        return !host.matches(LOOPBACK_ADDRESS) && machine().equals(HERE);
    }

    /** Returns whether both hosts resolve to the same machine. */
    public boolean sharesMachineWith(ServerAddress other) {
        return host.equals(other.host) || machine().equals(other.machine());
    }

    private String machine() {
        try {
            InetAddress address = InetAddress.getByName(host);
            boolean here = address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
            return here ? HERE : address.getHostAddress();
        } catch (IOException e) {
            return host;
        }
    }

    // Handwritten, because bootstrapping a record's generated methods takes 10% of the run time of 'baton status'.
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof ServerAddress server && host.equals(server.host) && port == server.port;
    }

    @Override
    public int hashCode() {
        return 31 * host.hashCode() + port;
    }

    @Override
    public String toString() {
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + (port == NO_PORT ? "" : ":" + port);
    }
}
