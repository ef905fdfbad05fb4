package dev.baton.server.start;

import dev.baton.server.net.Endpoint;
import dev.baton.server.options.ServerOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import org.jspecify.annotations.Nullable;

/** Checks the client ports before the server touches its data. */
public final class PortChecks {
    private PortChecks() {}

    /**
     * Checks that no other process accepts clients at the addresses of this server. Apache ZooKeeper does not lock its
     * data directory. If it were still running, this server's recovery would truncate a log that is being written.
     *
     * @throws IOException if a port is in use
     */
    public static void requireFree(ServerOptions options) throws IOException {
        if (options.hasPlainPort()) {
            requireFree(OptionMapper.clientEndpoint(options));
        }
        Endpoint secure = OptionMapper.secureEndpoint(options);
        if (secure != null) {
            requireFree(secure);
        }
    }

    private static void requireFree(Endpoint endpoint) throws IOException {
        if (failureToBind(endpoint, 0) != null) {
            // The address is not available yet. Startup waits for it later.
            return;
        }
        IOException failure = failureToBind(endpoint, endpoint.port());
        if (failure != null) {
            throw new IOException(
                    "Cannot listen on " + endpoint + ": " + failure.getMessage()
                            + ". If another server uses this port and this data directory, stop it first. The data is"
                            + " unchanged.",
                    failure);
        }
    }

    /** Binds a socket that never listens, so that no client can connect to it. */
    private static @Nullable IOException failureToBind(Endpoint endpoint, int port) {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(endpoint.lookUp().getAddress(), port));
            return null;
        } catch (IOException e) {
            return e;
        }
    }
}
