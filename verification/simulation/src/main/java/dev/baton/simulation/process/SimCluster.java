package dev.baton.simulation.process;

import dev.baton.server.statemachine.CloseReason;
import dev.baton.simulation.check.HistoryChecker;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.net.Host;
import dev.baton.simulation.net.Network;
import org.jspecify.annotations.Nullable;

/** The environment of a member. */
public interface SimCluster {
    SimContext context();

    Network network();

    HistoryChecker historyChecker();

    /** Returns the member with the given id. Ids start at 1. */
    SimServer member(long id);

    /** Returns the host that members reach at this address, or null if there is none. */
    default @Nullable Host hostAt(int address) {
        return member(address);
    }

    /** Returns whether an attacker controls a member. Only then may members blame each other for errors. */
    default boolean hasHostileMember() {
        return false;
    }

    /**
     * Returns whether the faults have exceeded what the protocol tolerates, so that members' histories may conflict.
     * Only then may a member report that it refuses to join the ensemble.
     */
    default boolean mayHaveForked() {
        return false;
    }

    /** Returns whether members accept connections from peers that are not in their member list. */
    default boolean admitsUnlisted() {
        return true;
    }

    /** Called when a member closes a client's connection. */
    default void clientClosed(Host client, CloseReason reason) {}
}
