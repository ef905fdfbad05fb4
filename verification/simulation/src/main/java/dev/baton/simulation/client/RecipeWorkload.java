package dev.baton.simulation.client;

import dev.baton.simulation.context.SeededRandom;

/** The programs of one run that use the same recipe, and the rules that must hold among them. */
public interface RecipeWorkload {
    /** Sets the number of processes that take part. */
    void expect(int processes);

    /** Starts the program of a process. */
    Program join(SimClient client, SeededRandom random);

    /** Checks the rules that must hold at any time. The simulation calls this after each action of a program. */
    void check();

    /**
     * Returns whether each program has what the recipe promises to a client that waits long enough. The simulation asks
     * while there is still work and all faults are healed.
     */
    boolean isCalm();

    /** Returns whether an ephemeral znode may stay after all programs have released everything. */
    boolean canStay(String path);

    /** Checks the result after all requests have ended. */
    void finish();
}
