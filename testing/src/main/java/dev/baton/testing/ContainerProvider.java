package dev.baton.testing;

import dev.baton.data.InternalApi;
import java.util.Optional;

/**
 * Starts the ensembles of {@link Backend#CONTAINERS}. {@link BatonTest} finds the implementation with
 * {@link java.util.ServiceLoader}, because Testcontainers is an optional dependency.
 */
@InternalApi
public interface ContainerProvider {
    /** Returns why containers cannot be started here, such as a missing Docker engine, or empty if they can. */
    Optional<String> unavailableReason();

    /**
     * Starts an ensemble and waits until all members are serving clients.
     *
     * @param members the number of members, from 1 to 9
     */
    TestEnsemble start(int members, ServerKind server);
}
