package dev.baton.simulation.context;

import org.jspecify.annotations.Nullable;

/** Thrown when a run violates one of the simulation's rules. */
public final class ViolationError extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String rule;

    public ViolationError(String rule, String text) {
        super(rule + ": " + text);
        this.rule = rule;
    }

    /** Returns the violated rule, for example {@code I2}. The simulator's documentation lists the rules. */
    public String rule() {
        return rule;
    }

    /** Throws this error unless the condition holds. */
    public static void unless(boolean holds, String rule, String text, @Nullable Object... arguments) {
        if (!holds) {
            throw new ViolationError(rule, String.format(text, arguments));
        }
    }
}
