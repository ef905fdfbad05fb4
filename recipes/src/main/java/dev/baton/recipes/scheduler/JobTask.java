package dev.baton.recipes.scheduler;

/** The work of a job. */
@FunctionalInterface
public interface JobTask {
    /**
     * Runs the job, on its own thread. The scheduler interrupts the thread if the task must stop.
     *
     * @param run provides the fencing token, the scheduled time and the attempt, and indicates whether the task must
     *     stop
     * @throws Exception if the job fails. The scheduler logs it, and records it in the history
     */
    void run(JobContext run) throws Exception;
}
