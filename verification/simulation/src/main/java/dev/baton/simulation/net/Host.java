package dev.baton.simulation.net;

/** A process with a network address. It can be down, or paused while the simulation continues. */
public interface Host {
    /** Returns the address, which is unique in the run. */
    int address();

    boolean isUp();

    /** Returns whether an attacker runs this process, in which case its behavior is not checked. */
    default boolean isHostile() {
        return false;
    }

    /** Returns whether this is an observer that reports its clients to an observer master. */
    default boolean isBehindObserverMaster() {
        return false;
    }

    /**
     * Returns a number that grows whenever the process dies. It identifies actions that were meant for an earlier
     * process.
     */
    int incarnation();

    /**
     * Runs an action for an external event: immediately, or when the paused process resumes. If the process dies first,
     * the action does not run.
     */
    void whenAwake(Runnable action);

    /**
     * Accepts a new connection when its first packet arrives. Returns the receiver for this packet and all later ones.
     */
    Receiver accept(Connection connection);
}
