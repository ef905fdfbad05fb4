package dev.baton.client.transport;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/** Resolves a host name. Called for every connection attempt, on a thread that may block. */
@FunctionalInterface
public interface NameLookup {
    /** Returns all addresses, best first. The list is not empty. */
    List<InetAddress> addressesOf(String host) throws UnknownHostException;
}
