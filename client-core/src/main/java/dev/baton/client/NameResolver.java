package dev.baton.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Resolves host names. Called for every connection attempt, on a thread that may block. */
@FunctionalInterface
interface NameResolver {
    /** Uses the JDK's resolver and returns all addresses of a name. */
    NameResolver PLATFORM = host -> List.of(InetAddress.getAllByName(host));

    /**
     * Returns all addresses of a host, in the order in which the client should try them.
     *
     * @throws UnknownHostException if the host currently has no address; the client retries it later
     */
    List<InetAddress> addressesOf(String host) throws UnknownHostException;
}
