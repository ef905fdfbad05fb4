package dev.baton.client;

import dev.baton.client.internal.Arguments;

/**
 * The address of a server.
 *
 * @param host a host name or an IP address (IPv6 without brackets); a name is resolved again for every connection
 *     attempt
 * @param port the port, from 1 to 65535
 */
public record ServerAddress(String host, int port) {
    public ServerAddress {
        Arguments.host(host);
        Arguments.between("port", port, 1, 65_535);
    }

    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
}
