package dev.baton.recipes.scheduler;

import dev.baton.recipes.internal.node.RecipeUtils;
import dev.baton.recipes.internal.statemachine.Cron;
import java.time.ZoneId;

/**
 * A job and its schedule. All instances should use the same specification. Immutable: each {@code with} method returns
 * a changed copy.
 */
public final class JobSpec {

    private final String name;
    private final Cron cron;
    private final MisfirePolicy misfire;

    private JobSpec(String name, Cron cron, MisfirePolicy misfire) {
        this.name = RecipeUtils.name("job name", name);
        this.cron = cron;
        this.misfire = misfire;
    }

    /**
     * Returns a job with {@link MisfirePolicy#RUN_ONCE}.
     *
     * @param name unique below the path of the scheduler; must be a valid segment of a path
     * @param cron five fields ({@code minute hour day-of-month month day-of-week}), or six with seconds first
     * @param zone the time zone of the expression
     * @throws IllegalArgumentException if the expression is not valid; the message names the wrong field
     */
    public static JobSpec of(String name, String cron, ZoneId zone) {
        return new JobSpec(name, new Cron(cron, zone), MisfirePolicy.RUN_ONCE);
    }

    /** Sets what happens with times that passed while no instance could run the job. */
    public JobSpec withMisfire(MisfirePolicy newMisfire) {
        return new JobSpec(name, cron, newMisfire);
    }

    String name() {
        return name;
    }

    Cron cron() {
        return cron;
    }

    MisfirePolicy misfire() {
        return misfire;
    }

    @Override
    public String toString() {
        return "JobSpec[" + name + ", " + cron + ", " + misfire + "]";
    }
}
