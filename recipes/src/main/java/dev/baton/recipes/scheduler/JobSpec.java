package dev.baton.recipes.scheduler;

import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.time.ZoneId;
import java.util.function.LongUnaryOperator;

/**
 * A job and its schedule. All instances should use the same specification. Immutable: each {@code with} method returns
 * a changed copy.
 */
public final class JobSpec {

    private final String name;
    private final LongUnaryOperator times;
    private final String schedule;
    private final MisfirePolicy misfire;

    private JobSpec(String name, LongUnaryOperator times, String schedule, MisfirePolicy misfire) {
        this.name = RecipeUtils.name("job name", name);
        this.times = times;
        this.schedule = schedule;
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
        Cron times = new Cron(cron, zone);
        return new JobSpec(name, times::nextAfter, times.toString(), MisfirePolicy.RUN_ONCE);
    }

    /**
     * Returns a job with {@link MisfirePolicy#RUN_ONCE} that runs at each multiple of a period since the epoch. So all
     * instances compute the same times.
     *
     * @param period at least one second
     */
    public static JobSpec of(String name, Duration period) {
        long millis = period.toMillis();
        if (millis < 1_000) {
            throw new IllegalArgumentException("period is " + period + "; it must be at least one second");
        }
        return new JobSpec(
                name, time -> (Math.floorDiv(time, millis) + 1) * millis, "every " + period, MisfirePolicy.RUN_ONCE);
    }

    /** Sets what happens with times that passed while no instance could run the job. */
    public JobSpec withMisfire(MisfirePolicy newMisfire) {
        return new JobSpec(name, times, schedule, newMisfire);
    }

    String name() {
        return name;
    }

    /** Returns the first time after another one, in milliseconds since the epoch, or {@link Long#MAX_VALUE}. */
    long nextAfter(long millis) {
        return times.applyAsLong(millis);
    }

    MisfirePolicy misfire() {
        return misfire;
    }

    @Override
    public String toString() {
        return "JobSpec[" + name + ", " + schedule + ", " + misfire + "]";
    }
}
