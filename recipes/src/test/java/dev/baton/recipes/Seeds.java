package dev.baton.recipes;

/** The number of seeds with which the recipes' state machines run under random faults. */
public final class Seeds {
    public static final int SEEDS =
            Integer.getInteger("baton.recipes.seeds", Boolean.getBoolean("baton.extended") ? 250 : 50);

    private Seeds() {}
}
