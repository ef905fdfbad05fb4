package dev.baton.recipes.scheduler;

/** The outcome of one run of a job. */
public enum JobOutcome {
    /** The run is still in progress, as far as the ensemble knows. */
    RUNNING,
    /** The task returned normally, without having been told to stop. */
    DONE,
    /** The task threw an exception, timed out, was cancelled, or was interrupted by a shutdown. */
    FAILED,
    /** The instance crashed or lost the job's lock during the run. Some or all of the work may have been done. */
    ABANDONED,
    /** {@link MisfirePolicy#SKIP} skipped this scheduled time, and all earlier ones since the previous run. */
    MISSED,
    /** A later release has recorded an outcome that this one does not know. */
    UNKNOWN
}
