package dev.baton.recipes.scheduler;

/**
 * Determines how to handle scheduled times that were missed because no instance could run the job, or because it was
 * still running.
 */
public enum MisfirePolicy {
    /**
     * Skips all missed runs and records them as a single history entry. If the latest one is at most a minute late, it
     * runs instead, and the earlier ones are not recorded. A wait for the
     * {@linkplain DistributedScheduler#withConcurrency concurrency limit} does not make a run late.
     */
    SKIP,
    /** Runs the job once, for the last missed time. */
    RUN_ONCE,
    /**
     * Runs the job for each missed time, in order. Later times wait while a run has
     * {@linkplain JobSpec#withMaxAttempts attempts} left.
     */
    RUN_ALL
}
