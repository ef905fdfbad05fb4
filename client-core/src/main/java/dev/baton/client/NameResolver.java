package dev.baton.client;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Resolves host names. The client calls it for each attempt to connect, on a thread that may block. */
@FunctionalInterface
interface NameResolver {
    /** Uses the resolver of the JDK and returns all addresses of a name. */
    NameResolver PLATFORM = host -> List.of(InetAddress.getAllByName(host));

    /**
     * Returns all addresses of a host, in the order in which the client tries them.
     *
     * @throws UnknownHostException if there is none now; the client tries this host again later
     */
    List<InetAddress> addressesOf(String host) throws UnknownHostException;
}
