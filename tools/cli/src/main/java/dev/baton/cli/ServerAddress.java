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
                // The message does not repeat a text with '@', because it can contain a password.
                throw new IllegalArgumentException(
                        connectString.indexOf('@') < 0
                                ? "'" + server + "' is no address of a server. Allowed: host:port,host:port."
                                : "The list of servers contains '@'. Allowed: host:port,host:port."
                                        + " Pass a user name and a password with --auth.");
            }
            servers.add(new ServerAddress(host.startsWith("[") ? host.substring(1, host.length() - 1) : host, port));
        }
        return servers;
    }

    /** Returns whether each IP address of the host refuses connections to the port. A silent or unknown host does not. */
    boolean refusesConnections() {
        try {
            for (InetAddress address : InetAddress.getAllByName(host)) {
                // The search for a proxy would count as time of the connection, and is slow on a busy machine.
                try (Socket socket = new Socket(Proxy.NO_PROXY)) {
                    socket.connect(new InetSocketAddress(address, port), REFUSAL_MILLIS);
                    return false;
                } catch (ConnectException e) {
                    // The next address can accept the connection.
                }
            }
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    // The methods that records have by default cost a tenth of the time of 'baton status' at their first call.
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
