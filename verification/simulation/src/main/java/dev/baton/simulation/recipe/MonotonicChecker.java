package dev.baton.simulation.recipe;

import dev.baton.simulation.context.ViolationError;

/** Checks that the values that one client program sees never decrease. */
final class MonotonicChecker {
    private final RecipeProgram program;
    private long last;

    MonotonicChecker(RecipeProgram program) {
        this.program = program;
    }

    void see(long next) {
        ViolationError.unless(next >= last, "RECIPE", "%s saw %s after it had already seen %s", program, next, last);
        last = next;
    }

    /** Returns the last value that the program saw, or 0 if it saw none. */
    long last() {
        return last;
    }
}
