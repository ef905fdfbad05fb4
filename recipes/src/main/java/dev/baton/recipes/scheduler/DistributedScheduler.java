package dev.baton.recipes.scheduler;

import dev.baton.client.BatonClient;
import dev.baton.client.internal.Arguments;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A scheduler that runs each occurrence of a job on only one of several instances. Every instance schedules the same
 * jobs. It is thread-safe and does not need to be closed.
 *
 * <ul>
 *   <li><b>Guarantee:</b> a job runs at most once for each scheduled time, or up to its
 *       {@linkplain JobSpec#withMaxAttempts maximum number of attempts}. The transaction that records the start of a
 *       run also checks the job's lock. Runs of a job do not overlap as long as the lock is held, and each has a larger
 *       fencing token than all previous runs.
 *   <li><b>Operators</b> can trigger, cancel, pause and resume a job for all instances with {@link ScheduledJob} and
 *       {@link JobInspector}.
 *   <li><b>If the schedule changes</b>, the schedule of the most recently started or
 *       {@linkplain ScheduledJob#reschedule rescheduled} instance takes effect, beginning with its first occurrence
 *       after the change. Instances with a different schedule start no scheduled runs while one with that schedule is
 *       up.
 *   <li><b>If the instances' clocks differ</b>, the instance with the fastest clock runs the job, but at most five
 *       seconds early by the server's clock. An instance whose clock is further off logs a warning.
 *   <li><b>If the last run is in the future</b> by both the instance's clock and the server's, the scheduler logs a
 *       warning and continues from the current time. This is the only case in which a scheduled time can run twice.
 *   <li><b>If the server rejects a request</b>, for example because of an ACL or a quota, the instance logs a warning
 *       once a minute, leaves the job to others, and retries every second.
 *   <li><b>If the session expires, or another client deletes the lock's znode during a run</b>, the scheduler
 *       interrupts the task. On session expiry, it does so before another instance can run the job,
 *       {@linkplain dev.baton.recipes.DistributedLease except behind an observer master}. That instance records the run
 *       as {@link JobOutcome#ABANDONED}, which counts as a failed attempt.
 *   <li><b>If a run hangs</b>, it stops the job on all instances until its {@linkplain JobSpec#withTimeout timeout}
 *       expires or it is cancelled.
 *   <li><b>If the connection is lost</b>, a run continues as long as this instance can prove that it holds the lock. No
 *       new run starts.
 *   <li><b>If the outcome of a request is unknown</b>, the scheduler reads the job's state to find out.
 *   <li><b>If a job is closed</b>, no new run starts. {@link ScheduledJob#close(Duration)} lets the current run finish,
 *       whereas {@link ScheduledJob#close()} interrupts it.
 *   <li><b>If the client is closed</b>, the scheduler behaves as on session expiry.
 * </ul>
 *
 * <p>Each job uses the znodes {@code <path>/<job>/state}, which includes the history, {@code <path>/<job>/lock}, and
 * one znode per instance under {@code <path>/<job>/instances}.
 */
public final class DistributedScheduler {
    private final BatonClient client;
    private final String path;
    private final String instance;
    private final InstantSource clock;

    /** Null without a limit, where each job is a group of its own. */
    private final ScheduledJob.@Nullable Group group;

    private DistributedScheduler(
            BatonClient client, String path, String instance, InstantSource clock, ScheduledJob.@Nullable Group group) {
        this.client = Objects.requireNonNull(client, "client");
        this.path = Arguments.path(path);
        this.instance = Arguments.notBlank("instance", instance);
        this.clock = Objects.requireNonNull(clock, "clock");
        this.group = group;
    }

    /**
     * Returns a scheduler that stores its jobs under a path. Sends no request.
     *
     * @param instance the name of this instance, as recorded in the history
     */
    public static DistributedScheduler on(BatonClient client, String path, String instance) {
        return new DistributedScheduler(client, path, instance, InstantSource.system(), null);
    }

    /**
     * Sets the clock, which the scheduler reads at each scheduled time and at least every ten minutes. A run never
     * starts far ahead of the server's time, whatever the clock says, so a test that advances its clock must start it
     * in the past.
     */
    public DistributedScheduler withClock(InstantSource newClock) {
        return new DistributedScheduler(client, path, instance, newClock, group);
    }

    /**
     * Returns a scheduler that runs at most the given number of jobs at once. By default, there is no limit. The limit
     * is shared by all jobs of the returned scheduler and of its {@link #withClock} copies, so call this method once
     * and keep the result.
     *
     * <p>Scheduled runs, manual runs and retries wait in the order in which they became due on this instance. A waiting
     * job holds neither a thread nor its lock, so another instance can run it. The wait counts neither toward the
     * {@linkplain JobSpec#withTimeout timeout} nor as a misfire, and is logged as a warning after a minute. If further
     * times become due meanwhile, one run serves them all, except with {@link MisfirePolicy#RUN_ALL}.
     *
     * <p>A task that ignores its interrupt after a timeout, a cancellation or the loss of its lock stops counting
     * toward the limit after its {@linkplain JobSpec#withGracePeriod grace period}.
     *
     * @throws IllegalArgumentException if the limit is less than 1
     */
    public DistributedScheduler withConcurrency(int limit) {
        var limited = new ScheduledJob.Group(client, Arguments.atLeast("concurrency", limit, 1));
        return new DistributedScheduler(client, path, instance, clock, limited);
    }

    /** Schedules a job until the returned object is closed. A new job first runs at its next scheduled time. */
    public ScheduledJob schedule(JobSpec job, JobTask task) {
        Objects.requireNonNull(task, "task");
        var own = group != null ? group : new ScheduledJob.Group(client, 1);
        ScheduledJob scheduled = new ScheduledJob(client, path + "/" + job.name(), instance, clock, own, job, task);
        scheduled.start();
        return scheduled;
    }

    /** Schedules a job that runs at a fixed rate. See {@link JobSpec#of(String, Duration)}. */
    public ScheduledJob schedule(String name, Duration period, JobTask task) {
        return schedule(JobSpec.of(name, period), task);
    }

    @Override
    public String toString() {
        return "DistributedScheduler[" + path + ", " + instance + "]";
    }
}
