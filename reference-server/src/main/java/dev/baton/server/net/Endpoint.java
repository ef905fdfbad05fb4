package dev.baton.server.net;

import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;

/**
 * An address to bind or to connect to, as given in the configuration. The host name is resolved on each use, because
 * its address can change.
 *
 * @param host a host name or IP address (IPv6 without brackets), or empty for the wildcard address
 * @param port the port, or 0 for any free port
 */
public record Endpoint(String host, int port) {
    private static final String ALL_ADDRESSES = "0.0.0.0";

    public Endpoint {
        host = host.equals(ALL_ADDRESSES) ? "" : host;
    }

    /** Returns whether this is the wildcard address. */
    public boolean isEverywhere() {
        return host.isEmpty();
    }

    /** Returns whether the host is a literal IP address rather than a name. */
    public boolean isLiteral() {
        return isEverywhere() || NetUtil.createByteArrayFromIpAddressString(host) != null;
    }

    /**
     * Resolves the host name to its current address. This method can block.
     *
     * @throws UnknownHostException if the name has no address
     */
    public InetSocketAddress lookUp() throws UnknownHostException {
        return isEverywhere() ? new InetSocketAddress(port) : new InetSocketAddress(InetAddress.getByName(host), port);
    }

    @Override
    public String toString() {
        String shown = isEverywhere() ? "*" : host;
        return (shown.indexOf(':') < 0 ? shown : "[" + shown + "]") + ":" + port;
    }
}
