package dev.baton.recipes.scheduler;

import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A job and its schedule. All instances should use the same specification. Immutable: each {@code with} method returns
 * a changed copy.
 */
public final class JobSpec {

    private final String name;
    private final Schedule schedule;
    private final MisfirePolicy misfire;
    private final Duration initialDelay;

    /** @param afterEnd whether the next time counts from the end of the last run, not from its scheduled time */
    private record Schedule(LongUnaryOperator times, boolean afterEnd, String text) {}

    private JobSpec(String name, Schedule schedule, MisfirePolicy misfire, Duration initialDelay) {
        this.name = RecipeUtils.name("job name", name);
        this.schedule = schedule;
        this.misfire = misfire;
        this.initialDelay = initialDelay;
    }

    private JobSpec(String name, Schedule schedule) {
        this(name, schedule, MisfirePolicy.RUN_ONCE, Duration.ZERO);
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
        ZonedSchedule times = new ZonedSchedule(name, new Cron(cron)::nextAfter, zone);
        return new JobSpec(name, new Schedule(times::nextAfter, false, "Cron[" + cron + "]"));
    }

    /**
     * Returns a job with {@link MisfirePolicy#RUN_ONCE} whose local times come from a function, for example from the
     * cron parser of another library.
     *
     * <p>When the clocks go forward, a time that does not exist moves to the first moment after the gap. When they go
     * back, a time that exists twice counts once. If the job has a time in every hour of that day, neither rule
     * applies, and the intervals stay the same.
     *
     * @param nextTime returns the first time after its argument, in whole seconds, or null if there is none. It runs on
     *     the threads of the client, so it must not block. If it fails, the scheduler logs a warning and starts no run
     */
    public static JobSpec of(String name, Function<LocalDateTime, @Nullable LocalDateTime> nextTime, ZoneId zone) {
        ZonedSchedule times = new ZonedSchedule(name, nextTime, zone);
        return new JobSpec(name, new Schedule(times::nextAfter, false, "times in " + zone));
    }

    /**
     * Returns a job with {@link MisfirePolicy#RUN_ONCE} that runs at each multiple of a period since the epoch. So all
     * instances compute the same times.
     *
     * @param period at least one second
     */
    public static JobSpec of(String name, Duration period) {
        long millis = checkedMillis("period", period);
        LongUnaryOperator times = time -> (Math.floorDiv(time, millis) + 1) * millis;
        return new JobSpec(name, new Schedule(times, false, "every " + period));
    }

    /**
     * Returns a job with {@link MisfirePolicy#RUN_ONCE} that pauses between the end of one run and the start of the
     * next, on any instance. A new job begins with a pause.
     *
     * @param delay at least one second
     */
    public static JobSpec ofFixedDelay(String name, Duration delay) {
        long millis = checkedMillis("delay", delay);
        return new JobSpec(name, new Schedule(time -> time + millis, true, delay + " after each run"));
    }

    private static long checkedMillis(String what, Duration time) {
        if (time.toMillis() < 1_000) {
            throw new IllegalArgumentException(what + " is " + time + "; it must be at least one second");
        }
        return time.toMillis();
    }

    /** Sets what happens with times that passed while no instance could run the job. */
    public JobSpec withMisfire(MisfirePolicy newMisfire) {
        return new JobSpec(name, schedule, newMisfire, initialDelay);
    }

    /** Sets how long this instance waits before it takes part in the job. Other instances can run the job meanwhile. */
    public JobSpec withInitialDelay(Duration delay) {
        if (delay.isNegative()) {
            throw new IllegalArgumentException("the initial delay is " + delay + "; it must not be negative");
        }
        return new JobSpec(name, schedule, misfire, delay);
    }

    String name() {
        return name;
    }

    /** Returns the first time after another one, in milliseconds since the epoch, or {@link Long#MAX_VALUE}. */
    long nextAfter(long millis) {
        return schedule.times().applyAsLong(millis);
    }

    boolean hasFixedDelay() {
        return schedule.afterEnd();
    }

    Duration initialDelay() {
        return initialDelay;
    }

    MisfirePolicy misfire() {
        return misfire;
    }

    @Override
    public String toString() {
        return "JobSpec[" + name + ", " + schedule.text() + ", " + misfire
                + (initialDelay.isZero() ? "" : ", begins after " + initialDelay) + "]";
    }
}
