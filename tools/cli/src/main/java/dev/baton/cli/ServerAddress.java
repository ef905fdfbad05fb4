package dev.baton.cli;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The address where a server accepts clients.
 *
 * @param host a name or an IP address, without the brackets of an IPv6 address
 */
public record ServerAddress(String host, int port) {
    private static final int DEFAULT_PORT = 2181;
    private static final int REFUSAL_MILLIS = 500;

    /** Parses the servers of a connect string. Ignores its chroot. */
    public static List<ServerAddress> parse(String connectString) {
        String text = connectString.replaceFirst("^zookeeper://", "");
        int slash = text.indexOf('/');
        List<ServerAddress> servers = new ArrayList<>();
        for (String server : (slash < 0 ? text : text.substring(0, slash)).split(",")) {
            int colon = server.lastIndexOf(':');
            boolean hasPort =
                    colon > server.lastIndexOf(']') && (server.startsWith("[") || server.indexOf(':') == colon);
            String host = (hasPort ? server.substring(0, colon) : server).strip();
            int port;
            try {
                port = hasPort ? Integer.parseInt(server.substring(colon + 1).strip()) : DEFAULT_PORT;
            } catch (NumberFormatException e) {
                port = 0;
            }
            if (host.isEmpty() || host.indexOf('@') >= 0 || port < 1 || port > 65_535) {
                // Do not echo a value that contains '@', because it may include a password.
                throw new IllegalArgumentException(
                        connectString.indexOf('@') < 0
                                ? "Cannot parse server address '" + server + "': expected host:port,host:port."
                                : "The connect string must not contain '@': expected"
                                        + " host:port,host:port. Pass credentials with --auth.");
            }
            servers.add(new ServerAddress(host.startsWith("[") ? host.substring(1, host.length() - 1) : host, port));
        }
        return servers;
    }

    /** Returns whether all of the host's IP addresses refuse connections; false for an unresponsive or unknown host. */
    boolean refusesConnections() {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                // Skip the proxy lookup, which counts towards the connect timeout and is slow on a busy machine.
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
