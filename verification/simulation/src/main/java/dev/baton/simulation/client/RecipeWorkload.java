package dev.baton.simulation.client;

import dev.baton.simulation.context.SeededRandom;

/** The client programs of one run that use the same recipe, and the rules that must hold among them. */
public interface RecipeWorkload {
    /** Sets the number of participating processes. */
    void expect(int processes);

    /** Starts the client program of a simulated process. */
    Program join(SimClient client, SeededRandom random);

    /**
     * Checks the invariants that must hold at all times. The simulation calls this whenever a simulated client has run
     * any code.
     */
    void check();

    /** Stops the programs from causing disruptions, such as deleting znodes by hand or cancelling calls. */
    void calmDown();

    /**
     * Returns whether the recipe's liveness guarantee has been met for every program. Called after all faults are
     * healed, while the workload is still running.
     */
    boolean isCalm();

    /** Returns whether an ephemeral znode may stay after all programs have released everything. */
    boolean canStay(String path);

    /** Checks the result after all requests have completed. */
    void finish();
}
