package dev.baton.simulation.recipe;

/** The state that all programs of one run share for a recipe, and the rules that must hold among them. */
interface RecipeChecker {
    /** Checks the rules that must hold at any time. The simulation calls this after each action of a program. */
    default void check() {
        // The programs themselves check everything.
    }

    /**
     * Returns whether each participant has what the recipe promises to a client that waits long enough. The simulation
     * asks while all faults are healed.
     */
    default boolean isCalm() {
        return true;
    }

    /**
     * Returns whether an ephemeral znode may stay after all programs have released everything, until the session of its
     * creator ends.
     */
    default boolean canStay(String path) {
        return false;
    }

    /** Checks the result after all requests have ended. */
    default void finish() {
        // There is nothing more to check.
    }
}
