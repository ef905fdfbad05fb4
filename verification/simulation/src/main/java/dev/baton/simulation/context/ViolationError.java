package dev.baton.simulation.context;

import org.jspecify.annotations.Nullable;

/** The error of a run that breaks a rule of the simulation. */
public final class ViolationError extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final String rule;

    public ViolationError(String rule, String text) {
        super(rule + ": " + text);
        this.rule = rule;
    }

    /** Returns the broken rule, for example {@code I2}. The page about the simulation lists the rules. */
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
