package dev.baton.recipes.scheduler;

import dev.baton.client.BatonClient;
import dev.baton.recipes.internal.node.RecipeUtils;
import java.time.Duration;
import java.time.InstantSource;

/**
 * Runs jobs at scheduled times, each time on one of several instances. Every instance schedules the same jobs.
 * Thread-safe; needs no {@code close}.
 *
 * <ul>
 *   <li><b>Guarantee:</b> the job runs at most once for each scheduled time. One transaction records the start of a run
 *       and checks the job's lock. Runs of a job do not overlap as long as the lock is held, and each has a larger
 *       fencing token than all before it.
 *   <li><b>The clocks of instances differ:</b> the instance with the fastest clock runs the job.
 *   <li><b>The session is lost, or another client deletes the lock's znode during a run:</b> the scheduler interrupts
 *       the task. It does so before another instance can run the job. That instance records
 *       {@link JobOutcome#ABANDONED}, and does not repeat the run.
 *   <li><b>The connection breaks:</b> a run continues while this instance can prove that it holds the lock. No run
 *       starts.
 *   <li><b>A request has an unknown outcome:</b> the scheduler reads the state of the job to find out.
 *   <li><b>Close:</b> the scheduler interrupts a run and waits for its end. No run starts.
 *   <li><b>The client is closed:</b> as after the loss of the session.
 * </ul>
 *
 * <p>Znodes: {@code <path>/<job>/state} with the history, and {@code <path>/<job>/lock}.
 */
public final class DistributedScheduler {
    private final BatonClient client;
    private final String path;
    private final String instance;
    private final InstantSource clock;

    private DistributedScheduler(BatonClient client, String path, String instance, InstantSource clock) {
        this.client = client;
        this.path = RecipeUtils.path(path);
        this.instance = instance;
        this.clock = clock;
    }

    /**
     * Returns a scheduler with its jobs below a path. Sends no request.
     *
     * @param instance the name of this instance, for the history
     */
    public static DistributedScheduler on(BatonClient client, String path, String instance) {
        return new DistributedScheduler(client, path, instance, InstantSource.system());
    }

    /** Sets the clock. The scheduler reads it at least every ten minutes, and at each scheduled time. */
    public DistributedScheduler withClock(InstantSource newClock) {
        return new DistributedScheduler(client, path, instance, newClock);
    }

    /**
     * Schedules a job until the result is closed. The first run of a new job is at the first scheduled time after now.
     */
    public ScheduledJob schedule(JobSpec job, JobTask task) {
        ScheduledJob scheduled = new ScheduledJob(client, path + "/" + job.name(), instance, clock, job, task);
        scheduled.start();
        return scheduled;
    }

    /** Schedules a job that runs once in each period, see {@link JobSpec#of(String, Duration)}. */
    public ScheduledJob schedule(String name, Duration period, JobTask task) {
        return schedule(JobSpec.of(name, period), task);
    }

    @Override
    public String toString() {
        return "DistributedScheduler[" + path + ", " + instance + "]";
    }
}
