package dev.baton.recipes.scheduler;

import java.time.Instant;

/**
 * One run in a job's history.
 *
 * @param due the scheduled time; for a manual run, its start time
 * @param started the start time, by the clock that the instance used
 * @param ended the end time, by the clock that the instance used; the epoch while the job is running
 * @param outcome the outcome
 * @param instance the instance that ran the job
 * @param fencingToken the fencing token, which is larger than those of all earlier runs
 * @param message the error if the run failed; otherwise empty
 * @param manual whether the run was requested with {@link ScheduledJob#runNow()}
 */
public record JobRun(
        Instant due,
        Instant started,
        Instant ended,
        JobOutcome outcome,
        String instance,
        long fencingToken,
        String message,
        boolean manual) {}
