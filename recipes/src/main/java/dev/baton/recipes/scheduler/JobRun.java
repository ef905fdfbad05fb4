package dev.baton.recipes.scheduler;

import dev.baton.data.InternalApi;
import java.time.Instant;

/**
 * One attempt at a run, as recorded in a job's history.
 *
 * @param due the scheduled time; for a manual run, the start time of its first attempt
 * @param started the start time, by the clock that the instance used
 * @param ended the end time, by the clock that the instance used; the epoch until the end is recorded
 * @param outcome the outcome
 * @param instance the instance that ran the job
 * @param fencingToken the fencing token, which is larger than those of all earlier runs
 * @param message why the attempt failed or was abandoned; otherwise empty
 * @param manual whether the run was requested with {@link JobControl#runNow()}
 * @param attempt the number of the attempt for this due time, starting at 1
 * @param stackTrace where the task threw its exception, shortened to 1,500 bytes and with the root cause first. Empty if
 *     it threw none, or if three later attempts have a stack trace
 */
public record JobRun(
        Instant due,
        Instant started,
        Instant ended,
        JobOutcome outcome,
        String instance,
        long fencingToken,
        String message,
        boolean manual,
        int attempt,
        String stackTrace) {
    @InternalApi
    public JobRun {}

    /** Returns whether an operator has cancelled this attempt. Its outcome is then {@link JobOutcome#FAILED}. */
    public boolean isCancelled() {
        // There is no outcome for this, because an earlier release would overwrite a state that contains it.
        return outcome == JobOutcome.FAILED && message.startsWith(JobAttempt.CANCELLED);
    }

    JobRun abandonedAt(long millis) {
        return endedAt(millis, JobOutcome.ABANDONED, instance + " crashed or lost the job's lock");
    }

    /** Returns a copy that has ended at the given time. */
    JobRun endedAt(long millis, JobOutcome how, String why) {
        return new JobRun(
                due,
                started,
                Instant.ofEpochMilli(millis),
                how,
                instance,
                fencingToken,
                why,
                manual,
                attempt,
                stackTrace);
    }

    JobRun withStackTrace(String trace) {
        return new JobRun(due, started, ended, outcome, instance, fencingToken, message, manual, attempt, trace);
    }

    /** Returns whether both are attempts at the same run. */
    boolean isSameRunAs(JobRun other) {
        return due.equals(other.due) && manual == other.manual;
    }

    /** Returns whether both are the same attempt, regardless of its outcome. */
    boolean isSameAttemptAs(JobRun other) {
        return isSameRunAs(other) && fencingToken == other.fencingToken;
    }
}
