package dev.baton.recipes.scheduler;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A job's state, shared by all instances. It is stored in one znode, and every write is conditional on the version that
 * was read, so a pause and the start of a run are always ordered even though an operator does not take the job's lock.
 * Immutable.
 *
 * @param cursorMillis the last scheduled time that was handled; no time up to it starts another run
 * @param running the run in progress, or null
 * @param history the earlier runs, latest first
 * @param pauseHistory when the job was paused and resumed, latest first
 */
record JobState(
        long cursorMillis,
        @Nullable JobRun running,
        List<JobRun> history,
        Control control,
        Plan plan,
        Progress progress,
        List<JobPauseEvent> pauseHistory) {

    /** The initial state of a job, before any instance has started its schedule. */
    static final JobState NEW = new JobState(
            0,
            null,
            List.of(),
            new Control(Mode.STARTING, false, false, 0),
            new Plan("", 0, 0),
            new Progress(0, null, 0),
            List.of());

    private static final int HISTORY_MAX = 50;
    private static final int PAUSE_HISTORY_MAX = 20;

    /** Every instance reads the whole state after each write, so only a few runs keep their stack traces. */
    private static final int STACK_TRACES_MAX = 3;

    /** Determines whether the job runs at its scheduled times. */
    enum Mode {
        ACTIVE,
        PAUSED,
        /**
         * The job is new or has just been resumed, and the next instance to take its lock starts the schedule from the
         * current time. An operator's tool cannot do that itself, because only a lock holder checks its clock against
         * the server's.
         */
        STARTING,
        /**
         * A later release has set a mode that this one does not know. It counts as a pause, but also holds back manual
         * runs and changes of the schedule, because it may forbid them. A pause or a resume replaces it.
         */
        UNKNOWN
    }

    /**
     * What the instances must do apart from following the schedule. A change wakes all of them.
     *
     * @param runRequested whether a manual run is waiting to start
     * @param cancelRequested whether the run in progress must stop, and must not be retried
     * @param retryMillis when the latest run in the history is to be retried, or 0
     */
    record Control(Mode mode, boolean runRequested, boolean cancelRequested, long retryMillis) {}

    /**
     * The schedule in effect.
     *
     * @param schedule its description; empty if no instance has recorded one
     * @param nextMillis the first scheduled time that has not been handled; 0 if unknown, {@link Long#MAX_VALUE} if
     *     there is none
     * @param waitingMillis the latest time at which an instance is known to have waited for a permit to start a run
     *     that was not yet missed, or 0
     */
    record Plan(String schedule, long nextMillis, long waitingMillis) {}

    /**
     * The data needed for monitoring. It is kept separately from the history, which drops a success after 50 failures.
     *
     * @param createdMillis when an instance first wrote the state, or 0
     * @param unmetMillis the first scheduled time that was run or skipped and has not been followed by a successful
     *     run, or 0
     */
    record Progress(long createdMillis, @Nullable JobRun lastSuccess, long unmetMillis) {}

    JobState {
        history = List.copyOf(history);
        pauseHistory = List.copyOf(pauseHistory);
    }

    JobState withCursor(long millis) {
        return new JobState(millis, running, history, control, plan, progress, pauseHistory);
    }

    JobState withHistory(List<JobRun> runs) {
        return new JobState(cursorMillis, running, runs, control, plan, progress, pauseHistory);
    }

    /** Returns a copy for operators, in which the run in progress has been abandoned at an unknown time. */
    JobState withAbandoned(JobRun run) {
        JobRun shown = run.abandonedAt(0);
        if (control.cancelRequested()) {
            shown = shown.endedAt(0, shown.outcome(), shown.message() + "; the run is cancelled, and is not retried");
        }
        return new JobState(cursorMillis, shown, history, control, plan, progress, pauseHistory);
    }

    JobState withMode(Mode mode) {
        return with(new Control(mode, control.runRequested(), control.cancelRequested(), control.retryMillis()));
    }

    JobState withRetry(long millis) {
        return with(new Control(control.mode(), control.runRequested(), control.cancelRequested(), millis));
    }

    JobState withPlan(String schedule, long nextMillis) {
        return with(new Plan(schedule, nextMillis, plan.waitingMillis()));
    }

    JobState waitingAt(long nowMillis) {
        return with(new Plan(plan.schedule(), plan.nextMillis(), nowMillis));
    }

    /** Returns a copy with the creation time set, unless it already has one. */
    JobState createdBy(long nowMillis) {
        return progress.createdMillis() != 0
                ? this
                : with(new Progress(nowMillis, progress.lastSuccess(), progress.unmetMillis()));
    }

    /** Returns a copy in which the job is paused. */
    JobState paused(long nowMillis) {
        JobState paused = withMode(Mode.PAUSED);
        return isPaused() ? paused : paused.withPauseEvent(nowMillis);
    }

    /**
     * Returns a copy in which the job is resumed, if it is paused. Scheduled times from before the pause no longer make
     * the job overdue.
     */
    JobState resumed(long nowMillis) {
        if (!isPaused()) {
            return this;
        }
        return withMode(Mode.STARTING)
                .with(new Progress(progress.createdMillis(), progress.lastSuccess(), 0))
                .withPauseEvent(nowMillis);
    }

    private JobState withPauseEvent(long nowMillis) {
        JobPauseEvent event = new JobPauseEvent(Instant.ofEpochMilli(nowMillis), isPaused());
        List<JobPauseEvent> events = prepend(event, pauseHistory, PAUSE_HISTORY_MAX);
        return new JobState(cursorMillis, running, history, control, plan, progress, events);
    }

    /** Returns a copy that records a request for a manual run. */
    JobState requested() {
        return with(new Control(control.mode(), true, control.cancelRequested(), control.retryMillis()));
    }

    boolean isPaused() {
        return control.mode() == Mode.PAUSED || control.mode() == Mode.UNKNOWN;
    }

    /** Returns the run that is in progress or waiting for a retry, or null. */
    @Nullable
    JobRun unfinished() {
        return control.retryMillis() == 0 ? running : history.get(0);
    }

    /** Returns whether the history has the given attempt, with the same outcome. */
    boolean hasOutcomeOf(JobRun run) {
        return history.stream().anyMatch(other -> other.isSameAttemptAs(run) && other.outcome() == run.outcome());
    }

    /** Returns a copy in which the given run is cancelled, whichever attempt it has reached, unless it is over. */
    JobState cancelled(JobRun run) {
        JobRun current = unfinished();
        return current != null && current.isSameRunAs(run)
                ? with(new Control(control.mode(), control.runRequested(), running != null, 0))
                : this;
    }

    /** Returns a copy that marks the scheduled times from {@code firstMillis} to {@code lastMillis} as handled. */
    JobState handled(long firstMillis, long lastMillis) {
        long unmet = progress.unmetMillis() == 0 ? firstMillis : progress.unmetMillis();
        return withCursor(lastMillis).with(new Progress(progress.createdMillis(), progress.lastSuccess(), unmet));
    }

    /** Returns a copy that records the start of an attempt. It replaces any pending retry, and serves any request. */
    JobState started(JobRun run) {
        Control after = new Control(control.mode(), false, false, 0);
        return new JobState(cursorMillis, run, history, after, plan, progress, pauseHistory);
    }

    /** Returns a copy that records the end of the current run and adds it to the history. */
    JobState ended(JobRun run) {
        Progress after = run.outcome() == JobOutcome.DONE ? new Progress(progress.createdMillis(), run, 0) : progress;
        Control idle = new Control(control.mode(), control.runRequested(), false, 0);
        List<JobRun> runs = withoutOldStackTraces(prepend(run, history, HISTORY_MAX));
        return new JobState(cursorMillis, null, runs, idle, plan, after, pauseHistory);
    }

    private static List<JobRun> withoutOldStackTraces(List<JobRun> runs) {
        List<JobRun> result = new ArrayList<>();
        int traces = 0;
        for (JobRun run : runs) {
            if (!run.stackTrace().isEmpty()) {
                traces++;
            }
            result.add(traces > STACK_TRACES_MAX ? run.withStackTrace("") : run);
        }
        return result;
    }

    /** Converts this state to the public {@code JobStatus}. */
    JobStatus toStatus(String path) {
        boolean active = control.mode() == Mode.ACTIVE;
        long next = active && plan.nextMillis() != Long.MAX_VALUE ? plan.nextMillis() : 0;
        List<JobRun> runs = running == null ? history : prepend(running, history, HISTORY_MAX + 1);
        return new JobStatus(
                path,
                plan.schedule(),
                isPaused(),
                control.runRequested(),
                instant(progress.createdMillis()),
                instant(next),
                instant(control.retryMillis()),
                instant(dueSinceMillis(next)),
                Optional.ofNullable(progress.lastSuccess()),
                runs,
                pauseHistory);
    }

    private long dueSinceMillis(long nextMillis) {
        return switch (control.mode()) {
            case ACTIVE -> progress.unmetMillis() != 0 ? progress.unmetMillis() : nextMillis;
            case PAUSED, UNKNOWN -> 0;
            // A job that was resumed during a run gets its next scheduled time only after that run, so count it as due
            // since the run started. Otherwise a hung run would never make the job overdue.
            case STARTING -> running == null ? 0 : running.started().toEpochMilli();
        };
    }

    private JobState with(Control changed) {
        return new JobState(cursorMillis, running, history, changed, plan, progress, pauseHistory);
    }

    private JobState with(Plan changed) {
        return new JobState(cursorMillis, running, history, control, changed, progress, pauseHistory);
    }

    private JobState with(Progress changed) {
        return new JobState(cursorMillis, running, history, control, plan, changed, pauseHistory);
    }

    private static Optional<Instant> instant(long millis) {
        return millis == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(millis));
    }

    private static <T> List<T> prepend(T first, List<T> others, int maxSize) {
        List<T> all = new ArrayList<>(others);
        all.add(0, first);
        return all.subList(0, Math.min(all.size(), maxSize));
    }
}
