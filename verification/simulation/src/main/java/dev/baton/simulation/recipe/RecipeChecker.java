package dev.baton.simulation.recipe;

/** The state that all client programs of one run share for a recipe, and the rules that must hold among them. */
interface RecipeChecker {
    /**
     * Checks the invariants that must hold at all times. The simulation calls this whenever a simulated client has run
     * any code.
     */
    default void check() {
        // Does nothing by default, since the client programs make their own checks.
    }

    /**
     * Returns whether the recipe's liveness guarantee has been met for every participant. Called after all faults are
     * healed.
     */
    default boolean isCalm() {
        return true;
    }

    /**
     * Returns whether an ephemeral znode may outlive the release of everything, and remain as long as its session does.
     */
    default boolean canStay(String path) {
        return false;
    }

    /** Checks the result after all requests have completed. */
    default void finish() {
        // By default, there is nothing to check at the end.
    }
}
