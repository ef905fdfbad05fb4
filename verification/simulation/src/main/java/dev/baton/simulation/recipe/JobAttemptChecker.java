package dev.baton.simulation.recipe;

import dev.baton.recipes.scheduler.JobContext;
import dev.baton.recipes.scheduler.JobSpec;
import dev.baton.simulation.context.CoveragePoint;
import dev.baton.simulation.context.SeededRandom;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.instrument.SimulatedJdk;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules for the attempts, timeouts and cancellations of a job, as a part of {@link JobChecker}.
 *
 * <ul>
 *   <li>The attempts of a run are numbered in order, up to the maximum, and their fencing tokens increase.
 *   <li>A retry follows an attempt that has failed or was abandoned, and was not cancelled. It starts after the backoff
 *       and before the next scheduled time. If every time must run, no other run replaces the retry of a scheduled
 *       one, and a request starts it early.
 *   <li>Such an attempt is recorded together with its retry, and retries do start when all faults are healed.
 *   <li>Only a task that returned without having been told to stop is recorded as a success.
 * </ul>
 */
final class JobAttemptChecker {
    private static final long NEVER = Long.MAX_VALUE / 4;
    private static final long BACKOFF_MILLIS_MAX = 1_500;
    private static final String ATTEMPT =
            "\\{\"due\":(\\d+),\"started\":(\\d+),\"ended\":(\\d+),\"outcome\":\"(\\w+)\","
                    + "[^}]*?\"token\":(\\d+),\"manual\":(\\w+),\"attempt\":(\\d+)";
    private static final Pattern RUNNING = Pattern.compile("\"running\":" + ATTEMPT);
    private static final Pattern LATEST = Pattern.compile("\"history\":\\[" + ATTEMPT);

    /** An attempt in the job's committed state. */
    record Attempt(long due, long started, long ended, String outcome, long token, boolean manual, int number) {
        static @Nullable Attempt find(Pattern where, String json) {
            Matcher found = where.matcher(json);
            return found.find()
                    ? new Attempt(
                            Long.parseLong(found.group(1)),
                            Long.parseLong(found.group(2)),
                            Long.parseLong(found.group(3)),
                            found.group(4),
                            Long.parseLong(found.group(5)),
                            Boolean.parseBoolean(found.group(6)),
                            Integer.parseInt(found.group(7)))
                    : null;
        }
    }

    private final RecipeWorkloads recipeWorkloads;
    private final boolean runsAll;
    private final int maxAttempts;
    private final long backoffMillis;
    private final long timeoutNanos;
    private final long graceNanos;

    /** The earliest time at which each attempt may be interrupted for its timeout or a cancellation, by token. */
    private final Map<Long, Long> abortNanos = new TreeMap<>();

    private final Set<Long> succeeded = new TreeSet<>();
    private @Nullable Attempt running;

    /** The attempt that the next one may repeat. */
    private @Nullable Attempt retryable;

    private long lastToken;
    private boolean cancelRequested;
    private boolean runRequested;
    private boolean retriedWhenCalm;

    /** The number of committed changes that cancel an attempt or drop a retry. */
    private int cancellations;

    /** The number of calls to cancel that have not completed. A failed call can still take effect. */
    private int cancelsOpen;

    /** Draws the settings, which are the same for all participants. */
    JobAttemptChecker(RecipeWorkloads recipeWorkloads, SeededRandom random, boolean runsAll) {
        this.recipeWorkloads = recipeWorkloads;
        this.runsAll = runsAll;
        this.maxAttempts = random.of(List.of(1, 2, 3, 5));
        this.backoffMillis = random.of(List.of(0, 300, 1_000));
        this.timeoutNanos = random.of(List.of(NEVER, SimContext.SECOND, 3 * SimContext.SECOND));
        this.graceNanos = random.of(List.of(0L, SimContext.SECOND));
    }

    JobSpec configure(JobSpec schedule) {
        JobSpec spec = schedule.withMaxAttempts(maxAttempts)
                .withBackoff(Duration.ofMillis(backoffMillis), Duration.ofMillis(BACKOFF_MILLIS_MAX))
                .withGracePeriod(Duration.ofNanos(graceNanos));
        return hasTimeout() ? spec.withTimeout(Duration.ofNanos(timeoutNanos)) : spec;
    }

    boolean hasTimeout() {
        return timeoutNanos != NEVER;
    }

    /**
     * Checks a committed state.
     *
     * @param schedule the schedule that was in force before it
     * @param clocksAgree whether the recorded times are those of the simulation's clock
     * @return the attempt that this state starts, or null
     */
    @Nullable
    Attempt committed(String json, JobChecker.@Nullable Schedule schedule, boolean clocksAgree) {
        Attempt before = running;
        Attempt now = Attempt.find(RUNNING, json);
        running = now;
        boolean starts = now != null && !now.equals(before);
        boolean hasRetry = !json.contains("\"retry\":0,");
        if (now != null && starts) {
            started(now, schedule, clocksAgree);
        } else if (now == null && before != null) {
            Attempt latest = Attempt.find(LATEST, json);
            if (latest != null) {
                ended(latest, hasRetry, clocksAgree ? schedule : null);
            }
        } else if (retryable != null && !hasRetry) {
            retryable = null;
            cancellations++;
        }
        boolean cancels = json.contains("\"cancelRequested\":true");
        if (cancels && (starts || !cancelRequested)) {
            ViolationError.unless(!starts && cancelsOpen > 0, "RECIPE", "%s is cancelled, but nobody asked", now);
            recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_CANCELLED);
            abortNanos.merge(lastToken, SimulatedJdk.nanoTime(), Math::min);
            cancellations++;
        }
        cancelRequested = cancels;
        runRequested = json.contains("\"runRequested\":true");
        return starts ? now : null;
    }

    private void started(Attempt attempt, JobChecker.@Nullable Schedule schedule, boolean clocksAgree) {
        ViolationError.unless(attempt.token() > lastToken, "RECIPE", "%s follows the token %s", attempt, lastToken);
        lastToken = attempt.token();
        abortNanos.put(lastToken, SimulatedJdk.nanoTime() + timeoutNanos);
        Attempt failed = retryable;
        retryable = null;
        boolean goesFirst = runsAll && failed != null && !failed.manual();
        if (attempt.number() == 1) {
            ViolationError.unless(!goesFirst || !clocksAgree, "RECIPE", "%s replaces the retry of %s", attempt, failed);
            return;
        }
        recipeWorkloads.reached(CoveragePoint.RECIPE_JOB_RETRIED);
        retriedWhenCalm |= recipeWorkloads.isCalming();
        ViolationError.unless(
                failed != null
                        && attempt.due() == failed.due()
                        && attempt.manual() == failed.manual()
                        && attempt.number() == failed.number() + 1
                        && (attempt.started() >= retryMillis(failed) || (goesFirst && runRequested)),
                "RECIPE",
                "%s started, but the attempt to retry after a backoff is %s",
                attempt,
                failed);
        ViolationError.unless(
                attempt.manual()
                        || goesFirst
                        || (schedule != null && attempt.started() < schedule.nextAfter(attempt.due())),
                "RECIPE",
                "%s started although the next run was due",
                attempt);
    }

    private void ended(Attempt attempt, boolean hasRetry, JobChecker.@Nullable Schedule schedule) {
        boolean done = attempt.outcome().equals("DONE");
        ViolationError.unless(
                !done || succeeded.contains(attempt.token()), "RECIPE", "the task of %s did not succeed", attempt);
        boolean mayRetry = !done && !cancelRequested && attempt.number() < maxAttempts;
        ViolationError.unless(mayRetry || !hasRetry, "RECIPE", "%s must not be retried", attempt);
        boolean hasTime = schedule != null
                && Math.max(retryMillis(attempt), SimulatedJdk.currentTimeMillis()) < schedule.nextAfter(attempt.due());
        ViolationError.unless(hasRetry || !mayRetry || !hasTime, "RECIPE", "%s is not retried", attempt);
        retryable = hasRetry ? attempt : null;
    }

    private long retryMillis(Attempt failed) {
        return failed.ended() + Math.min(backoffMillis << (failed.number() - 1), BACKOFF_MILLIS_MAX);
    }

    // ---- tasks ----

    /** Returns whether an attempt's timeout has expired, or it was cancelled. */
    boolean mayInterrupt(long token) {
        return SimulatedJdk.nanoTime() >= abortNanos.getOrDefault(token, NEVER);
    }

    /** Returns whether an attempt's grace period is over too. */
    boolean mayLoseLock(long token) {
        return SimulatedJdk.nanoTime() >= abortNanos.getOrDefault(token, NEVER) + graceNanos;
    }

    void returnedNormally(JobContext run) {
        if (!run.isCancelled()) {
            succeeded.add(run.fencingToken());
        }
    }

    /** Returns whether first attempts must fail, so that a retry can show that it works after the faults. */
    boolean awaitsRetry() {
        return recipeWorkloads.isCalming() && maxAttempts > 1 && !retriedWhenCalm;
    }

    // ---- calls of operators ----

    /** Reports a call to cancel, and returns the argument for {@link #cancelled}. */
    int cancelling() {
        cancelsOpen++;
        return cancellations;
    }

    void cancelled(int cancellationsBefore, boolean accepted) {
        cancelsOpen--;
        ViolationError.unless(
                !accepted || cancellations > cancellationsBefore,
                "RECIPE",
                "a cancellation was acknowledged but never committed");
    }
}
