package dev.baton.server.auth;

import dev.baton.data.AclId;
import java.util.List;

/**
 * The remote end of a client connection.
 *
 * @param address the remote address
 * @param port the remote port
 * @param transportIds the identities authenticated by the transport, such as {@code x509} with the subject of a client
 *     certificate. The server adds {@code ip} itself
 */
public record RemoteClient(IpAddress address, int port, List<AclId> transportIds) {
    public RemoteClient {
        transportIds = List.copyOf(transportIds);
    }

    /** Returns the address as four-letter commands print it, for example {@code /127.0.0.1:4711}. */
    @Override
    public String toString() {
        return "/" + address + ":" + port;
    }
}
