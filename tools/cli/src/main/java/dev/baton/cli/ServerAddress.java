package dev.baton.cli;

import dev.baton.client.ClientOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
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
    private static final int REFUSAL_MILLIS = 500;

    /** Parses the servers of a connect string. Ignores its chroot. */
    public static List<ServerAddress> parse(String connectString) {
        try {
            return ClientOptions.of(connectString).servers().stream()
                    .map(server -> new ServerAddress(server.host(), server.port()))
                    .toList();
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
        return (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":" + port;
    }
}
