package dev.baton.client;

import java.util.List;

/**
 * Supplies the servers of an ensemble, for example from service discovery.
 *
 * <p>The client calls the provider repeatedly until it returns servers, and then again for every connection attempt, on
 * a thread that may block. If it throws an exception or returns an empty list, the client keeps its previous list.
 */
@FunctionalInterface
public interface HostProvider {
    /** Returns the servers, in any order. */
    List<ServerAddress> servers();
}
