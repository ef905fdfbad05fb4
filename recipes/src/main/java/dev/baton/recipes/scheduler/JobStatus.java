package dev.baton.recipes.scheduler;

import dev.baton.data.InternalApi;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a job's status across all instances.
 *
 * @param path the path of the job, which ends in its name
 * @param schedule a description of the schedule in effect; empty until an instance has recorded it
 * @param paused whether scheduled runs are paused, or a later release has set a mode that this one does not know
 * @param runRequested whether a manual run is waiting to start
 * @param created when an instance first scheduled the job; empty until that has been recorded
 * @param nextRun the next scheduled time, which can be in the past if no instance has picked it up yet. Empty if the
 *     job is paused, has no future time, or has been resumed but no instance has noticed yet
 * @param nextAttempt when the latest run is to be retried; empty unless it has failed and has attempts left
 * @param dueSince the first scheduled time that has not been followed by a successful run. This equals {@code nextRun}
 *     for a healthy job, and is empty for a paused one. If the job was resumed during a run, it is the start of that
 *     run
 * @param lastSuccess the latest run that ended with {@link JobOutcome#DONE}, even if it is no longer in the history
 * @param history the current run, if there is one, followed by the latest 50
 * @param pauseHistory the latest 20 pauses and resumes, latest first. An earlier release does not record them, and may
 *     delete them, so only {@code paused} tells whether the job is paused
 */
public record JobStatus(
        String path,
        String schedule,
        boolean paused,
        boolean runRequested,
        Optional<Instant> created,
        Optional<Instant> nextRun,
        Optional<Instant> nextAttempt,
        Optional<Instant> dueSince,
        Optional<JobRun> lastSuccess,
        List<JobRun> history,
        List<JobPauseEvent> pauseHistory) {

    /** Creates a status with defensive copies of the lists. */
    @InternalApi
    public JobStatus {
        history = List.copyOf(history);
        pauseHistory = List.copyOf(pauseHistory);
    }

    /**
     * Returns the run in progress, if any. If its instance has crashed, the run is reported until that instance's session
     * expires, and as {@link JobOutcome#ABANDONED} from then on.
     */
    public Optional<JobRun> running() {
        return history.stream().findFirst().filter(run -> run.outcome() == JobOutcome.RUNNING);
    }

    /**
     * Returns the run that {@link JobControl#cancel()} would cancel, if any. It is in progress, waits for a retry, or was
     * abandoned and may be retried by the next instance that starts.
     */
    public Optional<JobRun> unfinished() {
        return history.stream()
                .findFirst()
                .filter(run -> nextAttempt.isPresent() || run.ended().equals(Instant.EPOCH));
    }

    /** Returns the latest entry of the history that has ended, if any. */
    public Optional<JobRun> lastRun() {
        return history.stream()
                .filter(run -> run.outcome() != JobOutcome.RUNNING)
                .findFirst();
    }

    /**
     * Returns how long the job has been overdue for a successful run, or zero if it is on schedule. The time is
     * measured from {@link #dueSince()}, so it does not depend on the job's period. A run in progress is allowed twice
     * the duration of the last successful run, so that a job that is always slow does not count as overdue.
     */
    public Duration overdue(Instant now) {
        Duration allowed = running()
                .flatMap(run -> lastSuccess)
                .map(run -> Duration.between(run.started(), run.ended()).multipliedBy(2))
                .orElse(Duration.ZERO);
        return dueSince.map(since -> Duration.between(since, now).minus(allowed))
                .filter(late -> !late.isNegative())
                .orElse(Duration.ZERO);
    }
}
