package dev.baton.recipes.scheduler;

import dev.baton.client.internal.Durations;
import dev.baton.client.internal.SafeLogger;
import dev.baton.recipes.internal.node.RetryBackoff;
import java.time.Duration;

/**
 * Logs the attempts of a job, so that the log alone says how each one ended and what follows. People alert on errors, so
 * a run that is lost gets one error, while an attempt that is retried or that an operator cancelled only gets warnings.
 */
final class JobLog {
    private static final SafeLogger LOG = SafeLogger.of(ScheduledJob.class);

    final String path;
    private volatile int maxAttempts;

    /** The fencing token of the latest attempt whose exception was logged as an error. */
    private volatile long reportedToken;

    JobLog(String path, int maxAttempts) {
        this.path = path;
        this.maxAttempts = maxAttempts;
    }

    void rescheduled(JobSpec before, JobSpec now) {
        maxAttempts = now.maxAttempts();
        if (!now.hasScheduleOf(before)) {
            LOG.info(
                    "the schedule of a job has changed from '{}' to '{}' path={}",
                    before.schedule(),
                    now.schedule(),
                    path);
        }
    }

    void starting(JobRun run) {
        LOG.info("starting {} of a job {} token={}", attempt(run), fields(run), run.fencingToken());
    }

    void threw(JobRun run, Throwable e) {
        boolean last = run.attempt() >= maxAttempts;
        if (last) {
            reportedToken = run.fencingToken();
        }
        LOG.errorOrWarn(last, "a job's task ended with an exception path={} attempt={}", path, run.attempt(), e);
    }

    /** Logs the outcome that is first in the history of a state. */
    void recorded(JobState state) {
        JobStatus status = state.toStatus(path);
        JobRun run = state.history().get(0);
        if (run.outcome() == JobOutcome.DONE) {
            String took = Durations.format(Duration.between(run.started(), run.ended()));
            LOG.info("a job succeeded on {} after {}; {} {}", attempt(run), took, nextRun(status), fields(run));
        } else if (run.outcome() == JobOutcome.MISSED) {
            LOG.warn("a job skipped a run that was too late; {} {}", nextRun(status), fields(run));
        } else {
            String outcome = run.outcome() == JobOutcome.FAILED ? "failed" : "was abandoned";
            boolean lost = !hasRetry(status) && !run.isCancelled();
            LOG.errorOrWarn(
                    lost && run.fencingToken() != reportedToken,
                    "a job {} on {} and {} {} reason={}",
                    outcome,
                    attempt(run),
                    retry(run, status),
                    fields(run),
                    run.message());
        }
    }

    void successNotRecorded(JobRun run) {
        LOG.warn(
                "a job's task finished on {}, but the lock was lost before that was known to be recorded, so the"
                        + " attempt may count as abandoned {}",
                attempt(run),
                fields(run));
    }

    /** Logs if a change of the state drops a pending retry, which an earlier line has announced. */
    void changed(JobState before, JobState now) {
        JobRun current = now.running();
        if (dropsRetry(before, now) && now.history().equals(before.history())) {
            LOG.info(
                    "the pending retry of a job was cancelled; {} {}",
                    current == null ? nextRun(now.toStatus(path)) : "a new run takes its place",
                    fields(now.history().get(0)));
        }
    }

    /** Logs if this instance has given up a pending retry, for example because no instance was running at its time. */
    void wrote(JobState before, JobState now) {
        if (dropsRetry(before, now) && !before.control().runRequested()) {
            JobRun run = before.history().get(0);
            LOG.error(
                    "a job will not be retried after {}, because its next run is due first {} reason={}",
                    attempt(run),
                    fields(run),
                    run.message());
        }
    }

    private static boolean dropsRetry(JobState before, JobState now) {
        JobRun current = now.running();
        return before.control().retryMillis() != 0
                && now.control().retryMillis() == 0
                && (current == null || current.attempt() == 1);
    }

    private static boolean hasRetry(JobStatus status) {
        return status.nextAttempt().isPresent() && !status.runRequested();
    }

    private static String retry(JobRun run, JobStatus status) {
        if (!hasRetry(status)) {
            return "will not be retried; " + nextRun(status);
        }
        return status.paused() && !run.manual()
                ? "will not be retried while it is paused"
                : "will be retried at " + status.nextAttempt().get();
    }

    private static String nextRun(JobStatus status) {
        if (status.runRequested()) {
            return "a manual run follows";
        }
        return status.nextRun()
                .map(time -> "the next run is due at " + time)
                .orElse(status.paused() ? "the job is paused" : "no further run is scheduled yet");
    }

    private String attempt(JobRun run) {
        return RetryBackoff.describeAttempt(run.attempt(), maxAttempts);
    }

    private String fields(JobRun run) {
        return "path=" + path + " due=" + run.due() + (run.manual() ? " manual=true" : "");
    }
}
