package dev.baton.simulation.recipe;

import dev.baton.client.internal.recipe.RecipeContext;
import dev.baton.simulation.instrument.SimThread;

/**
 * Replaces the calls with which a job's attempt creates its thread. This class must have the same loader as the
 * {@link RecipeContext} of the programs.
 */
public final class JobThreads {
    private JobThreads() {}

    public static SimThread newThread(RecipeContext context, String name, Runnable work) {
        return new SimThread(work, name);
    }
}
