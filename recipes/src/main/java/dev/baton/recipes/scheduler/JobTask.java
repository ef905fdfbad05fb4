package dev.baton.recipes.scheduler;

/** The work of a job. */
@FunctionalInterface
public interface JobTask {
    /**
     * Runs the job, on its own thread. The scheduler records any exception in the history.
     *
     * @param run provides the fencing token and the scheduled time, and indicates whether the task must stop
     * @throws InterruptedException if the scheduler has interrupted the thread because the task must stop
     */
    void run(JobContext run) throws InterruptedException;
}
