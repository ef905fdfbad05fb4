package dev.baton.recipes.scheduler;

import dev.baton.client.internal.Arguments;
import dev.baton.client.internal.Durations;
import dev.baton.recipes.internal.node.RetryBackoff;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A job's name, schedule, attempts and timeout. Immutable: each {@code with} method returns a modified copy.
 *
 * <p>If instances have different schedules, as during a rolling deployment, only the schedule of the most recently
 * started or {@linkplain ScheduledJob#reschedule rescheduled} instance is in effect. A changed schedule begins with its
 * first occurrence after the change.
 */
public final class JobSpec {

    private final String name;
    private final Schedule schedule;
    private final Options options;

    /**
     * The schedule of a job.
     *
     * @param afterEnd whether the next time is computed from the end of the last run rather than from its scheduled
     *     time
     * @param text a description that is stored with the job, and tells instances whether they have the same schedule
     */
    private record Schedule(LongUnaryOperator times, boolean afterEnd, String text) {}

    /** Holds the option values. Must not be modified after being passed to the constructor. */
    private static final class Options {
        private MisfirePolicy misfire = MisfirePolicy.RUN_ONCE;
        private Duration initialDelay = Duration.ZERO;
        private int maxAttempts = 1;
        private RetryBackoff backoff = RetryBackoff.DEFAULT;
        private @Nullable Duration timeout;
        private Duration gracePeriod = Duration.ofSeconds(10);
        private boolean virtualThreads;
    }

    private JobSpec(String name, Schedule schedule, Options options) {
        this.name = Arguments.name("job name", name);
        this.schedule = schedule;
        this.options = options;
    }

    private JobSpec(String name, Schedule schedule) {
        this(name, schedule, new Options());
    }

    private JobSpec with(Consumer<Options> change) {
        Options copy = new Options();
        copy.misfire = options.misfire;
        copy.initialDelay = options.initialDelay;
        copy.maxAttempts = options.maxAttempts;
        copy.backoff = options.backoff;
        copy.timeout = options.timeout;
        copy.gracePeriod = options.gracePeriod;
        copy.virtualThreads = options.virtualThreads;
        change.accept(copy);
        return new JobSpec(name, schedule, copy);
    }

    /**
     * Returns a job with a cron schedule and {@link MisfirePolicy#RUN_ONCE}.
     *
     * @param name the job's name, which must be unique within the scheduler's path and a valid path segment
     * @param cron five fields ({@code minute hour day-of-month month day-of-week}), or six with seconds first. With
     *     a date that never comes, such as February 31, the scheduler logs a warning and starts only manual runs
     * @param zone the time zone of the expression
     * @throws IllegalArgumentException if the expression is invalid; the message names the offending field
     */
    public static JobSpec of(String name, String cron, ZoneId zone) {
        Objects.requireNonNull(zone, "zone");
        return of(name, new Cron(cron)::nextAfter, cron, zone);
    }

    /**
     * Returns a job with {@link MisfirePolicy#RUN_ONCE} whose local times are computed by a function, such as another
     * library's cron parser.
     *
     * <p>When daylight saving time begins, a time that does not exist moves to the first moment after the gap. When it
     * ends, a time that occurs twice runs once. If the job is scheduled in every hour of that day, neither rule
     * applies, and the intervals stay the same.
     *
     * @param nextTime returns the first time after its argument, in whole seconds, or null if there is none. It runs on
     *     a worker thread. If it fails, the scheduler logs an error, starts no run, and calls it again within ten
     *     minutes
     * @param description the text by which the scheduler compares schedules, for example a cron expression. It
     *     must change whenever the times change, and be the same on
     *     all instances that have the same times
     */
    public static JobSpec of(
            String name, Function<LocalDateTime, @Nullable LocalDateTime> nextTime, String description, ZoneId zone) {
        String words = Arguments.notBlank("description", description).strip().replaceAll("\\s+", " ");
        Objects.requireNonNull(nextTime, "nextTime");
        Objects.requireNonNull(zone, "zone");
        ZonedSchedule times = new ZonedSchedule(name, nextTime, zone);
        String zoneName = zone.normalized().equals(ZoneOffset.UTC) ? "UTC" : zone.getId();
        return new JobSpec(name, new Schedule(times::nextAfter, false, words + " in " + zoneName));
    }

    /**
     * Returns a fixed-rate job with {@link MisfirePolicy#RUN_ONCE}. It runs at each multiple of the period since the
     * epoch, so all instances compute the same times.
     *
     * @param period at least one second
     */
    public static JobSpec of(String name, Duration period) {
        long millis = checkedMillis("period", period);
        LongUnaryOperator times = time -> (Math.floorDiv(time, millis) + 1) * millis;
        return new JobSpec(name, new Schedule(times, false, "every " + Durations.format(period)));
    }

    /**
     * Returns a job with {@link MisfirePolicy#RUN_ONCE} and a fixed delay between the end of one run and the start of
     * the next, on any instance. A new job waits for the delay before its first run.
     *
     * @param delay at least one second
     */
    public static JobSpec ofFixedDelay(String name, Duration delay) {
        long millis = checkedMillis("delay", delay);
        return new JobSpec(
                name, new Schedule(time -> time + millis, true, Durations.format(delay) + " after each run"));
    }

    private static long checkedMillis(String what, Duration time) {
        return Arguments.between(what, time, Duration.ofSeconds(1), Duration.ofDays(10_000))
                .toMillis();
    }

    /** Sets how to handle scheduled times that passed while no instance could run the job. */
    public JobSpec withMisfire(MisfirePolicy newMisfire) {
        Objects.requireNonNull(newMisfire, "misfire");
        return with(copy -> copy.misfire = newMisfire);
    }

    /**
     * Sets how long this instance waits before it starts scheduled runs. Other instances can run the job meanwhile, and
     * a manual run does not wait.
     */
    public JobSpec withInitialDelay(Duration delay) {
        Arguments.notNegative("initial delay", delay);
        return with(copy -> copy.initialDelay = delay);
    }

    /**
     * Sets how often a run is attempted. The default is 1. An attempt that fails, is interrupted or is
     * {@linkplain JobOutcome#ABANDONED abandoned} is retried for the same {@linkplain JobContext#due() due time}, on
     * any instance. An abandoned attempt may have finished its work, so a job with several attempts must be idempotent.
     *
     * <p>An instance on which the run has failed waits up to 250 ms longer than the backoff, so that others go first.
     *
     * <p>Retries end when the next run is due or requested, and when the run is {@linkplain JobControl#cancel()
     * cancelled}. A fixed delay counts from the end of the last attempt, so it must be longer than the backoff. With
     * {@link MisfirePolicy#RUN_ALL}, later times wait for the retries of a scheduled run instead, and a request starts the
     * next attempt at once.
     */
    public JobSpec withMaxAttempts(int newMaxAttempts) {
        Arguments.atLeast("maxAttempts", newMaxAttempts, 1);
        return with(copy -> copy.maxAttempts = newMaxAttempts);
    }

    /**
     * Sets the exponential backoff between attempts, which doubles with each failure. By default it starts at one
     * second and is capped at one minute.
     *
     * @param initial the delay after the first failure; zero retries immediately
     * @param max the maximum delay
     */
    public JobSpec withBackoff(Duration initial, Duration max) {
        return with(copy -> copy.backoff = new RetryBackoff(initial, max));
    }

    /**
     * Sets how long each attempt may take. By default there is no limit. An attempt that takes longer loses its lease,
     * is interrupted, and is recorded as {@link JobOutcome#FAILED}; see also {@link #withGracePeriod}.
     */
    public JobSpec withTimeout(Duration newTimeout) {
        Arguments.positive("timeout", newTimeout);
        return with(copy -> copy.timeout = newTimeout);
    }

    /**
     * Sets how long a task has to return after its timeout or a {@linkplain JobControl#cancel() cancellation}. The
     * default is ten seconds. The job then continues without it, and only a fence keeps it from interfering with later
     * runs. While three such tasks are still running on an instance, it leaves the job to the others. Use
     * {@link JobContext#onCancel} to stop a call that ignores interrupts. Such a task no longer counts toward the
     * {@linkplain DistributedScheduler#withConcurrency concurrency limit}.
     */
    public JobSpec withGracePeriod(Duration newGracePeriod) {
        Arguments.notNegative("grace period", newGracePeriod);
        return with(copy -> copy.gracePeriod = newGracePeriod);
    }

    /**
     * Sets whether each attempt runs on a virtual thread. The default is false. Timeouts, interrupts and
     * {@linkplain JobContext#onCancel cancellation actions} still come from platform threads. If a virtual thread is
     * interrupted during socket I/O, the JDK closes that socket, so a commit may succeed although the attempt fails.
     */
    public JobSpec withVirtualThreads(boolean enabled) {
        return with(copy -> copy.virtualThreads = enabled);
    }

    String name() {
        return name;
    }

    /**
     * Returns the first scheduled time after the given one, in milliseconds since the epoch, or {@link Long#MAX_VALUE}
     * if there is none.
     */
    long nextAfter(long millis) {
        return schedule.times().applyAsLong(millis);
    }

    String schedule() {
        return schedule.text();
    }

    boolean hasScheduleOf(JobSpec other) {
        return schedule().equals(other.schedule());
    }

    boolean hasFixedDelay() {
        return schedule.afterEnd();
    }

    Duration initialDelay() {
        return options.initialDelay;
    }

    MisfirePolicy misfire() {
        return options.misfire;
    }

    int maxAttempts() {
        return options.maxAttempts;
    }

    RetryBackoff backoff() {
        return options.backoff;
    }

    @Nullable
    Duration timeout() {
        return options.timeout;
    }

    Duration gracePeriod() {
        return options.gracePeriod;
    }

    boolean virtualThreads() {
        return options.virtualThreads;
    }

    @Override
    public String toString() {
        Duration timeout = options.timeout;
        return "JobSpec[" + name + ", " + schedule.text() + ", " + misfire()
                + (initialDelay().isZero() ? "" : ", begins after " + Durations.format(initialDelay()))
                + (maxAttempts() == 1 ? "" : ", maxAttempts=" + maxAttempts() + ", backoff=" + backoff())
                + (timeout == null ? "" : ", timeout=" + Durations.format(timeout)) + "]";
    }
}
