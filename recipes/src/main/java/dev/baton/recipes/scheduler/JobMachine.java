package dev.baton.recipes.scheduler;

import dev.baton.recipes.internal.node.RetryBackoff;
import dev.baton.recipes.scheduler.JobState.Mode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides what one instance does with a scheduled job, so that each scheduled time runs on only one instance. The
 * instance waits, reads the job's state, and takes the job's lock when a run is due. It records the start in a fenced
 * write, runs the task, and records the outcome.
 *
 * <pre>
 * WAITING --time--> READING --run due--> LOCKING --locked--> REVIEWING --still due--> BEGINNING --written--> RUNNING
 *    ^                 |nothing due          |busy               |not due any more                             |ran
 *    +-----------------+---------------------+-------------------+-- unlock <------ ENDING <-------------------+
 * </pre>
 *
 * <p>The state contains a cursor, which is the last scheduled time that was handled. The write that records the start
 * of a run also advances the cursor, so each scheduled time starts only one run, even if the instances' clocks differ.
 * If an instance loses the lock during a run, the next holder records the run as abandoned.
 *
 * <p>A cursor in the future stalls the job on all instances, so no single clock is trusted to advance it. While it
 * holds the lock, the state machine also knows the server's time; see {@link #trustedOffset}.
 *
 * <p>A manual run takes the same path as a scheduled one, and takes priority. It does not advance the cursor.
 *
 * <p>The write that records a failed or abandoned attempt also stores the time of the retry, so any instance can start
 * it. A retry takes the same path too, but has the lowest priority, except with {@link MisfirePolicy#RUN_ALL}.
 *
 * <p>Each attempt needs one of the instance's permits. The instance waits for it without the lock, and goes on reading
 * the state, so that it notices if another one has done the run. Writes that start no run need no permit. One of them
 * notes the wait in the state, so that no instance takes it for a misfire.
 *
 * <p>The state names the schedule in effect, and only instances with that schedule start scheduled runs. An instance
 * installs its own schedule once when it joins or is rescheduled, and again whenever no live instance has the one in
 * effect. The state machine does no I/O and handles one event at a time.
 */
final class JobMachine {
    /**
     * The commands that the state machine issues. The driver reports each result asynchronously, never from within the
     * call.
     */
    interface Commands {
        /** Reads the job's state. The driver responds with {@link JobMachine#seen} or {@link JobMachine#failed}. */
        void read();

        /**
         * Returns whether the job has a permit to run. If not, the job joins the line or keeps its place, and the driver
         * calls {@link JobMachine#permitted} once it has one.
         */
        boolean takePermit();

        /** Gives up the job's permit or its place in the line, if it has either. */
        void releasePermit();

        /** Reports that the job has been waiting for a permit for a long time, and still is. */
        void waitingLong(Duration time);

        /**
         * Tries to acquire the job's lock. The driver responds with {@link JobMachine#locked}, {@link JobMachine#busy}
         * or {@link JobMachine#failed}.
         */
        void tryLock();

        /**
         * Writes or creates the state, provided that its znode is unchanged and this instance holds the lock. The
         * driver responds with {@link JobMachine#committed}, {@link JobMachine#uncertain} or
         * {@link JobMachine#refused}.
         */
        void write(JobState state);

        /** Runs the task. The driver calls {@link JobMachine#ran} when it has returned or has been given up on. */
        void runTask(JobRun run);

        /** Reports that this instance has recorded an outcome, which is the first in the history of the given state. */
        void recorded(JobState state);

        /** Releases the lock. */
        void unlock();

        /** Schedules a call to {@link JobMachine#tick} after the given delay. */
        void waitFor(long millis);

        /** Schedules a call to {@link JobMachine#tick} after a short backoff. */
        void backOff();

        /**
         * Reports that the job's last handled time lies far in the future and is about to be reset to the current time.
         */
        void rewinding(Instant from, Instant to);

        /** Reports that the job is closed. This is the last command. */
        void finished();
    }

    private enum Phase {
        WAITING,
        READING,
        LOCKING,
        REVIEWING,
        PAUSING,
        BEGINNING,
        SKIPPING,
        RUNNING,
        ENDING,
        OVER
    }

    private static final long READ_INTERVAL_MILLIS = 600_000;
    private static final long BUSY_MILLIS = 5_000;
    private static final long REFUSED_MILLIS = 1_000;
    private static final long LONG_WAIT_MILLIS = 60_000;

    /** How often an instance whose schedule is not in effect checks whether it should take over. */
    private static final long STANDBY_MILLIS = 5_000;

    /**
     * How far the job's {@linkplain #lastTime last handled time} must be ahead of a clock to count as being in the
     * future. Ordinary clock skew and latency are far smaller.
     */
    private static final long FUTURE_MILLIS = 60_000;

    private final Commands commands;
    private final long lateMillis;
    private final String instance;
    private JobSpec spec;
    private Phase phase = Phase.WAITING;
    private long token;

    /** The server's clock minus this instance's, as measured when the lock was acquired; 0 if they agree. */
    private long serverOffsetMillis;

    /** The correction to this instance's clock for the current run. */
    private long offsetMillis;

    /** Since when the job has been waiting for a permit, or 0 if it is not. */
    private long queuedMillis;

    private boolean stopping;

    /** Whether the initial delay is still running. */
    private boolean delayed;

    /**
     * Whether this instance's registration is visible to other instances. Until then, this instance must not change the
     * job's schedule, or the others would change it back.
     */
    private boolean registered;

    /** Whether this instance's schedule has been in effect at some point since it registered. */
    private boolean joined;

    /**
     * Whether this instance has confirmed that its own schedule agrees with the next scheduled time stored in the job's
     * state.
     */
    private boolean verified;

    /**
     * Whether the most recent write of the job's state included the next scheduled time, as computed by this instance.
     */
    private boolean writesNextTime;

    /** Whether a live instance has the schedule that is in effect, according to the last read. */
    private boolean scheduleInUse;

    /** Whether a change has been reported since the last read was sent, so that its result may be stale. */
    private boolean outdated;

    private @Nullable JobRun currentRun;

    /** This instance's finished run, kept until its outcome has been recorded. */
    private @Nullable JobRun ended;

    /** The latest attempt that ran on this instance. */
    private @Nullable JobRun lastOwnAttempt;

    /** A state that records an outcome, kept until it is known whether its write has succeeded. */
    private @Nullable JobState recording;

    /**
     * Creates a state machine that knows nothing about the job yet. The first {@link #tick} starts it.
     *
     * @param lateMillis the delay after which {@link MisfirePolicy#SKIP} skips a scheduled time
     */
    JobMachine(JobSpec spec, long lateMillis, String instance, Commands commands) {
        this.commands = commands;
        this.spec = spec;
        this.lateMillis = lateMillis;
        this.instance = instance;
        this.delayed = !spec.initialDelay().isZero();
    }

    /** Reports that the wait requested by {@link Commands#waitFor} or {@link Commands#backOff} has elapsed. */
    void tick() {
        if (phase == Phase.WAITING) {
            read(Phase.READING);
        } else if (phase == Phase.PAUSING) {
            read(Phase.REVIEWING);
        }
    }

    /** Reports that an operator or another instance has changed the state in a way that can make a run due earlier. */
    void changed() {
        outdated = true;
        if (phase == Phase.WAITING) {
            read(Phase.READING);
        }
    }

    /** Reports that the job has received the permit that it was waiting for. */
    void permitted() {
        queuedMillis = 0;
        changed();
    }

    /** Reports that the initial delay is over. */
    void delayElapsed() {
        delayed = false;
        changed();
    }

    /** Reports that this instance's registration, including its schedule, is now visible to other instances. */
    void registered() {
        registered = true;
        changed();
    }

    /**
     * Replaces the job's schedule and options, except for the initial delay. With a different schedule, this instance
     * joins anew, and the driver calls {@link #registered} again.
     */
    void reschedule(JobSpec newSpec) {
        if (!newSpec.hasScheduleOf(spec)) {
            registered = false;
            joined = false;
        }
        // A schedule function may have changed although its description has not.
        verified = false;
        writesNextTime = false; // a write in flight says nothing about the new schedule
        spec = newSpec;
        changed();
    }

    /**
     * Reports the result of reading the job's state, which is null if it does not exist yet.
     *
     * @param inUse whether a live instance has the state's schedule; relevant only if this instance has a different one
     */
    void seen(@Nullable JobState state, boolean inUse, long nowMillis) {
        // If the reply to the last write was lost, the history shows whether it has succeeded.
        reportOutcomeIf(run -> state != null && state.hasOutcomeOf(run));
        scheduleInUse = inUse;
        if (state != null && hasOwnSchedule(state)) {
            joined |= registered && !delayed;
            verified = verified || agreesOnNextTime(state);
        }
        if (stopping && phase == Phase.READING) {
            finish();
        } else if (phase == Phase.READING) {
            plan(state, nowMillis);
        } else if (phase == Phase.REVIEWING && state == null) {
            // A new job has no history that shows whether our clock or the server's is right. Start from whichever
            // shows the earlier time, so that the job cannot be stalled by a start time in the future.
            initialize(nowMillis + Math.min(0, serverOffsetMillis));
        } else if (phase == Phase.REVIEWING && state != null) {
            offsetMillis = trustedOffset(state, nowMillis);
            review(state, nowMillis + offsetMillis);
        }
    }

    private void initialize(long nowMillis) {
        if (stopping) {
            unlock();
            finish();
        } else if (delayed) {
            // Create the state even during the initial delay, so that operators can find the job.
            write(Phase.SKIPPING, JobState.NEW, nowMillis);
        } else {
            restartSchedule(JobState.NEW, nowMillis);
        }
    }

    private boolean hasOwnSchedule(JobState state) {
        String schedule = state.plan().schedule();
        return schedule.isEmpty() || schedule.equals(spec.schedule());
    }

    /**
     * Detects a schedule change that the description does not show, such as a different function or new time zone
     * rules.
     */
    private boolean agreesOnNextTime(JobState state) {
        long stored = state.plan().nextMillis();
        return stored == 0 || spec.hasFixedDelay() || stored == nextTime(state);
    }

    /** Returns whether this instance may start scheduled runs. */
    private boolean isScheduling(JobState state) {
        return !delayed && !state.isPaused();
    }

    private static boolean allowsManualRuns(JobState state) {
        return state.control().mode() != Mode.UNKNOWN;
    }

    private boolean mustRestartSchedule(JobState state) {
        if (delayed || state.control().mode() == Mode.UNKNOWN) {
            return false;
        }
        if (!hasOwnSchedule(state)) {
            // Put our schedule into effect even while the job is paused, so that resuming does not bring back the
            // schedule of an earlier deployment.
            return !scheduleInUse || (registered && !joined);
        }
        return state.control().mode() == Mode.STARTING || (!verified && hasAnotherNextTime(state));
    }

    private boolean hasAnotherNextTime(JobState state) {
        long next = nextTime(state);
        // A schedule function that fails yields no next time, which is not a schedule change.
        return next != Long.MAX_VALUE && next != state.plan().nextMillis();
    }

    /**
     * Puts this instance's schedule into effect, starting now. Times that have already passed do not count as missed.
     */
    private void restartSchedule(JobState state, long nowMillis) {
        long cursor = isPendingInBothSchedules(state, nowMillis)
                ? state.plan().nextMillis() - 1
                : Math.max(state.cursorMillis(), nowMillis);
        JobState restarted = state.withCursor(cursor).withPlan(spec.schedule(), 0);
        boolean paused = state.control().mode() == Mode.PAUSED;
        write(Phase.SKIPPING, paused ? restarted : restarted.withMode(Mode.ACTIVE), nowMillis);
    }

    /**
     * Returns whether exactly one run is due, at a time that is part of both the old and the new schedule. Changing the
     * schedule must not drop such a run.
     */
    private boolean isPendingInBothSchedules(JobState state, long nowMillis) {
        long next = state.plan().nextMillis();
        return state.control().mode() == Mode.ACTIVE
                && !spec.hasFixedDelay()
                && next > state.cursorMillis()
                && next <= nowMillis
                && spec.nextAfter(next - 1) == next
                && spec.nextAfter(next) > nowMillis;
    }

    /**
     * Chooses between this instance's clock and the server's, and returns the offset to apply. The clock that shows the
     * earlier time wins, so that a fast clock on either side never starts a run early. But if the job has already run
     * at a time well ahead of that clock, that clock must be wrong, and following it would stall the job.
     */
    private long trustedOffset(JobState state, long localMillis) {
        long earlier = Math.min(0, serverOffsetMillis);
        return isInFuture(state, localMillis + earlier) ? Math.max(0, serverOffsetMillis) : earlier;
    }

    private boolean isInFuture(JobState state, long nowMillis) {
        return lastTime(state) > nowMillis + FUTURE_MILLIS;
    }

    /** Returns the time from which the next scheduled time is computed. */
    private long lastTime(JobState state) {
        long last = state.cursorMillis();
        if (spec.hasFixedDelay() && !state.history().isEmpty()) {
            last = Math.max(last, state.history().get(0).ended().toEpochMilli());
        }
        return last;
    }

    private long nextTime(JobState state) {
        return spec.nextAfter(lastTime(state));
    }

    /**
     * Goes back to waiting if it is clear that no run is due. Otherwise takes the job's lock, which also reveals the
     * server's time, so that the decision does not rest on the local clock alone. A run needs a permit first.
     */
    private void plan(@Nullable JobState state, long nowMillis) {
        long idle = state == null || needsAttention(state, nowMillis)
                ? 0
                : Math.min(idleMillis(state, nowMillis), millisUntilRetry(state, nowMillis));
        if (idle > 0 || (state != null && state.running() != null)) {
            queuedMillis = 0; // the run that this instance may have waited for is no longer its to start
        }
        if (idle > 0) {
            waitIdle(idle);
        } else if (state == null
                || needsBookkeeping(state, nowMillis)
                || takePermit(nowMillis)
                || mustNoteWait(skipLateness(state, nowMillis))) {
            phase = Phase.LOCKING;
            commands.tryLock();
        } else {
            waitForPermit(nowMillis);
        }
    }

    private boolean takePermit(long nowMillis) {
        boolean granted = commands.takePermit();
        if (granted) {
            queuedMillis = 0;
        } else if (queuedMillis == 0) {
            queuedMillis = nowMillis;
        }
        return granted;
    }

    private void waitForPermit(long nowMillis) {
        if (nowMillis - queuedMillis >= LONG_WAIT_MILLIS) {
            commands.waitingLong(Duration.ofSeconds((nowMillis - queuedMillis) / 1_000));
        }
        waitIdle(BUSY_MILLIS);
    }

    /** Returns whether a run that waits for a permit is so late that an instance could soon skip it. */
    private boolean mustNoteWait(long lateness) {
        return lateness > lateMillis / 2;
    }

    /** Returns how late the scheduled run is for {@link MisfirePolicy#SKIP}, or 0 if none is due or could be skipped. */
    private long skipLateness(JobState state, long nowMillis) {
        long idle = spec.misfire() == MisfirePolicy.SKIP ? idleMillis(state, nowMillis) : 1;
        return idle > 0 ? 0 : lateness(state, dueTime(nowMillis + idle, nowMillis), nowMillis);
    }

    private static long lateness(JobState state, long dueMillis, long nowMillis) {
        return nowMillis - Math.max(dueMillis, state.plan().waitingMillis());
    }

    private boolean needsAttention(JobState state, long nowMillis) {
        return needsBookkeeping(state, nowMillis) || (state.control().runRequested() && allowsManualRuns(state));
    }

    /** Returns whether the state may need a write that starts no run. */
    private boolean needsBookkeeping(JobState state, long nowMillis) {
        return state.running() != null
                || mustRestartSchedule(state)
                || (isScheduling(state) && hasOwnSchedule(state) && isInFuture(state, nowMillis));
    }

    /**
     * Returns how long this instance can wait before reading the state again. If a scheduled run is due, the result is
     * zero, or negative by the amount that the run is late.
     */
    private long idleMillis(JobState state, long nowMillis) {
        if (!isScheduling(state) || (hasOwnSchedule(state) && retryGoesFirst(state, nowMillis))) {
            return READ_INTERVAL_MILLIS;
        }
        return hasOwnSchedule(state) ? Math.min(READ_INTERVAL_MILLIS, nextTime(state) - nowMillis) : STANDBY_MILLIS;
    }

    /** Returns how long until this instance must start a retry, or {@link Long#MAX_VALUE} if it must not start one. */
    private long millisUntilRetry(JobState state, long nowMillis) {
        long retry = state.control().retryMillis();
        boolean allowed = retry != 0
                && hasOwnSchedule(state)
                && (isScheduling(state) || (state.history().get(0).manual() && allowsManualRuns(state)))
                && !isRetryTooLate(state, nowMillis);
        return allowed ? retry + yieldMillis(state, nowMillis) - nowMillis : Long.MAX_VALUE;
    }

    /** Returns how long this instance leaves the pending retry to the others. */
    private long yieldMillis(JobState state, long nowMillis) {
        JobRun failed = state.history().get(0);
        JobRun own = lastOwnAttempt;
        if (own == null || !own.isSameRunAs(failed)) {
            return 0;
        }
        // Among the instances on which the run has failed, the one that tried longest ago goes first.
        long millis = RetryBackoff.YIELD_MILLIS / Math.max(1, failed.attempt() - own.attempt() + 1);
        // This may be the only instance, so leave time to start the retry.
        return Math.min(
                millis, (retryDeadline(state, nowMillis) - state.control().retryMillis()) / 2);
    }

    private boolean isRetryTooLate(JobState state, long nowMillis) {
        return retryDeadline(state, nowMillis)
                <= Math.max(nowMillis, state.control().retryMillis());
    }

    /** Returns whether a retry is pending that no other run may replace, because each scheduled time has to run. */
    private boolean retryGoesFirst(JobState state, long nowMillis) {
        if (spec.misfire() != MisfirePolicy.RUN_ALL || state.control().retryMillis() == 0) {
            return false;
        }
        JobRun failed = state.history().get(0);
        // A retry that a wrong clock has put far into the future must not stall the job.
        return !failed.manual()
                && failed.attempt() < spec.maxAttempts()
                && failed.ended().toEpochMilli() <= nowMillis + FUTURE_MILLIS;
    }

    /** Returns when the next run takes the place of the pending retry. */
    private long retryDeadline(JobState state, long nowMillis) {
        JobRun failed = state.history().get(0);
        if ((failed.manual() && !isScheduling(state)) || retryGoesFirst(state, nowMillis)) {
            return Long.MAX_VALUE;
        }
        // Count from the failed run rather than from the cursor, which a resume or a new schedule moves forward.
        return spec.nextAfter((spec.hasFixedDelay() ? failed.ended() : failed.due()).toEpochMilli());
    }

    /** Records the end of an attempt, and plans the next one if the run has any left. */
    private void end(Phase next, JobState state, JobRun run, long nowMillis) {
        boolean retries = run.outcome() != JobOutcome.DONE
                && run.attempt() < spec.maxAttempts()
                && !state.control().cancelRequested();
        long retry =
                run.ended().toEpochMilli() + spec.backoff().after(run.attempt()).toMillis();
        recording = write(next, state.ended(run).withRetry(retries ? retry : 0), nowMillis);
    }

    private void reportOutcomeIf(Predicate<JobRun> isRecorded) {
        if (recording != null && isRecorded.test(recording.history().get(0))) {
            commands.recorded(recording);
        }
        recording = null;
    }

    private void review(JobState state, long nowMillis) {
        JobRun running = state.running();
        JobRun done = ended;
        if (done != null
                && running != null
                && running.fencingToken() == done.fencingToken()
                && running.due().equals(done.due())) {
            // Our run has finished but is still recorded as running. Record its outcome.
            end(Phase.ENDING, state, done, nowMillis);
            return;
        }
        ended = null;
        if (done != null && done.fencingToken() == token) {
            // The write that recorded the end of our run succeeded after all. Release the lock, so that the next run
            // acquires it again and gets a larger fencing token.
            unlock();
            read(Phase.READING);
        } else if (running != null && running.fencingToken() == token) {
            run(running); // our write that recorded the start succeeded after all
        } else if (running != null) {
            // We hold the lock, so the instance that started this run has lost it.
            end(Phase.SKIPPING, state, running.abandonedAt(nowMillis), nowMillis);
        } else if (stopping) {
            unlock();
            finish();
        } else if (mustRestartSchedule(state)) {
            restartSchedule(state, nowMillis);
        } else if (state.control().runRequested() && allowsManualRuns(state)) {
            JobRun manual = newRun(nowMillis, /* manual= */ true, 1, nowMillis);
            begin(state, state, retryGoesFirst(state, nowMillis) ? nextAttempt(state, nowMillis) : manual);
        } else if (isScheduling(state) && hasOwnSchedule(state) && mustRewind(state, nowMillis)) {
            rewind(state, nowMillis);
        } else {
            runIfDue(state, nowMillis);
        }
    }

    /**
     * Returns whether the job's last handled scheduled time lies in the future by both the local and the server's
     * clock, and must be reset. Returns false if only the next occurrence has run early: the job is not stalled then,
     * and a reset would run that occurrence twice.
     */
    private boolean mustRewind(JobState state, long nowMillis) {
        return isInFuture(state, nowMillis)
                && (spec.hasFixedDelay() || spec.nextAfter(nowMillis) < state.cursorMillis());
    }

    private void rewind(JobState state, long nowMillis) {
        List<JobRun> history = new ArrayList<>(state.history());
        if (spec.hasFixedDelay() && !history.isEmpty()) {
            // A fixed delay counts from the end of the last run, so reset that end time to now as well.
            JobRun last = history.get(0);
            history.set(0, last.endedAt(nowMillis, last.outcome(), last.message()));
        }
        commands.rewinding(Instant.ofEpochMilli(lastTime(state)), Instant.ofEpochMilli(nowMillis));
        write(Phase.SKIPPING, state.withCursor(nowMillis).withHistory(history), nowMillis);
    }

    private void runIfDue(JobState state, long nowMillis) {
        long idle = idleMillis(state, nowMillis);
        long untilRetry = millisUntilRetry(state, nowMillis);
        if (idle <= 0) {
            // Derive the due time from the idle time. Calling the schedule function again could fail and yield a time
            // that is not due.
            runOnSchedule(state, nowMillis + idle, nowMillis);
        } else if (untilRetry <= 0) {
            begin(state, state, nextAttempt(state, nowMillis));
        } else {
            unlock();
            waitIdle(Math.min(idle, untilRetry));
        }
    }

    private void runOnSchedule(JobState state, long next, long nowMillis) {
        long latest = dueTime(next, nowMillis);
        JobState handled = state.handled(next, latest);
        JobRun run = newRun(latest, /* manual= */ false, 1, nowMillis);
        if (spec.misfire() == MisfirePolicy.SKIP && lateness(state, latest, nowMillis) > lateMillis) {
            recording = write(Phase.SKIPPING, handled.ended(run.endedAt(nowMillis, JobOutcome.MISSED, "")), nowMillis);
        } else {
            begin(state, handled, run);
        }
    }

    /** Returns the scheduled time to run, given the first one that is due. */
    private long dueTime(long next, long nowMillis) {
        return spec.misfire() == MisfirePolicy.RUN_ALL || spec.hasFixedDelay() ? next : latestTimeUpTo(next, nowMillis);
    }

    private JobRun nextAttempt(JobState state, long nowMillis) {
        JobRun failed = state.history().get(0);
        return newRun(failed.due().toEpochMilli(), failed.manual(), failed.attempt() + 1, nowMillis);
    }

    private JobRun newRun(long dueMillis, boolean manual, int attempt, long nowMillis) {
        Instant due = Instant.ofEpochMilli(dueMillis);
        Instant now = Instant.ofEpochMilli(nowMillis);
        return new JobRun(due, now, Instant.EPOCH, JobOutcome.RUNNING, instance, token, "", manual, attempt, "");
    }

    /**
     * Starts a run, or waits for a permit if this instance has taken the lock without one.
     *
     * @param handled the state, with the cursor that it has once the run has started
     */
    private void begin(JobState state, JobState handled, JobRun run) {
        long nowMillis = run.started().toEpochMilli();
        if (takePermit(nowMillis)) {
            currentRun = run;
            write(Phase.BEGINNING, handled.started(run), nowMillis);
            return;
        }
        long lateness = skipLateness(state, nowMillis);
        // A manual run takes priority, and its wait must not bring back a scheduled run that is already missed.
        if (mustNoteWait(lateness) && lateness <= lateMillis) {
            write(Phase.SKIPPING, state.waitingAt(nowMillis), nowMillis);
        } else {
            unlock();
            waitForPermit(nowMillis);
        }
    }

    /**
     * Returns the last scheduled time up to now. It searches the last minute first and then progressively further back,
     * so that it does not visit every scheduled time in a long outage.
     */
    private long latestTimeUpTo(long next, long nowMillis) {
        long latest = next;
        for (long back = 60_000; ; back *= 24) {
            long from = Math.max(next, nowMillis - back);
            long first = from == next ? next : spec.nextAfter(from);
            if (first <= nowMillis) {
                for (long time = first; time <= nowMillis; time = spec.nextAfter(time)) {
                    latest = time;
                }
                return latest;
            }
        }
    }

    /**
     * Reports that this instance holds the lock.
     *
     * @param serverOffset the server's clock minus this instance's, in milliseconds; 0 if they agree
     */
    void locked(long lockToken, long serverOffset) {
        token = lockToken;
        serverOffsetMillis = serverOffset;
        if (stopping) {
            unlock();
            finish();
        } else if (phase != Phase.LOCKING) {
            // Release the lock, which is no longer needed: an earlier request has failed in the meantime, and a retry
            // is already scheduled.
            unlock();
        } else {
            // Read again under the lock, because another instance may have run the job since the last read.
            read(Phase.REVIEWING);
        }
    }

    /** Reports that another instance holds the lock. */
    void busy() {
        if (phase == Phase.LOCKING) {
            waitIdle(BUSY_MILLIS);
        }
    }

    /** Reports that a read or a lock request has failed. */
    void failed() {
        if (phase == Phase.REVIEWING) {
            pause();
        } else if (phase == Phase.READING || phase == Phase.LOCKING) {
            retryAfterFailure();
        }
    }

    /**
     * Reports that the server has permanently rejected a request, for example because of an ACL or a quota. This
     * instance releases the lock before it retries, because another instance may be permitted to run the job.
     */
    void refused() {
        if (phase != Phase.WAITING && phase != Phase.RUNNING && phase != Phase.OVER) {
            unlock();
            waitIdle(REFUSED_MILLIS);
        }
    }

    /** Reports that the state was written. */
    void committed() {
        // Once we have stored the next scheduled time ourselves, stop comparing our schedule with the stored time.
        // Otherwise a nondeterministic schedule function would look like an endless series of schedule changes.
        verified |= writesNextTime;
        reportOutcomeIf(run -> true);
        switch (phase) {
            case BEGINNING -> run(Objects.requireNonNull(currentRun));
            case SKIPPING -> read(Phase.REVIEWING);
            case ENDING -> {
                ended = null;
                unlock();
                read(Phase.READING);
            }
            default -> {
                // ignore a stale reply
            }
        }
    }

    /** Reports that the state was not written, or that the outcome is unknown. */
    void uncertain() {
        if (phase == Phase.BEGINNING || phase == Phase.SKIPPING || phase == Phase.ENDING) {
            pause();
        }
    }

    /** Reports that the task has finished. */
    void ran(JobOutcome outcome, String message, String stackTrace, long nowMillis) {
        JobRun run = currentRun;
        if (phase != Phase.RUNNING || run == null) {
            return;
        }
        currentRun = null;
        commands.releasePermit();
        if (token == 0) {
            retryAfterFailure(); // the lock was lost during the run; its next holder records that
            return;
        }
        ended = run.endedAt(nowMillis + offsetMillis, outcome, message).withStackTrace(stackTrace);
        read(Phase.REVIEWING);
    }

    /** Reports that the lock was lost. */
    void lost() {
        if (token == 0) {
            return;
        }
        token = 0;
        ended = null;
        if (phase != Phase.RUNNING && phase != Phase.OVER) {
            retryAfterFailure();
        }
    }

    /**
     * Closes the job. No further run starts, and the state machine waits for the current one. It does not wait for a
     * pending read, which can take a long time while disconnected.
     */
    void stop() {
        stopping = true;
        if (phase == Phase.WAITING || phase == Phase.READING) {
            finish();
        }
    }

    private void run(JobRun run) {
        currentRun = run;
        lastOwnAttempt = run;
        phase = Phase.RUNNING;
        commands.runTask(run);
    }

    private void read(Phase next) {
        phase = next;
        outdated = false;
        commands.read();
    }

    /** Brings the plan of a state up to date, writes the result, and returns it. */
    private JobState write(Phase next, JobState state, long nowMillis) {
        phase = next;
        // Do not overwrite the stored next scheduled time until we have compared it with the time that our schedule
        // yields, because a mismatch is the only sign that a schedule function has changed.
        writesNextTime = hasOwnSchedule(state) && (verified || state.plan().nextMillis() == 0);
        JobState planned = writesNextTime ? withNextTime(state) : state;
        if (state.control().retryMillis() != 0 && hasOwnSchedule(state) && isRetryTooLate(state, nowMillis)) {
            planned = planned.withRetry(0); // do not announce a retry that will never start
        }
        commands.write(planned.createdBy(nowMillis));
        return planned;
    }

    private JobState withNextTime(JobState state) {
        return state.withPlan(spec.schedule(), state.control().mode() == Mode.STARTING ? 0 : nextTime(state));
    }

    private void pause() {
        phase = Phase.PAUSING;
        commands.backOff();
    }

    private void waitIdle(long millis) {
        rest();
        if (stopping) {
            finish();
        } else if (outdated) {
            read(Phase.READING);
        } else {
            commands.waitFor(Math.max(1, millis));
        }
    }

    private void retryAfterFailure() {
        rest();
        if (stopping) {
            finish();
        } else {
            commands.backOff();
        }
    }

    /** Gives up an unused permit. A job that still waits for one keeps its place. */
    private void rest() {
        phase = Phase.WAITING;
        if (queuedMillis == 0) {
            commands.releasePermit();
        }
    }

    private void unlock() {
        if (token != 0) {
            token = 0;
            commands.unlock();
        }
    }

    private void finish() {
        if (phase != Phase.OVER) {
            phase = Phase.OVER;
            commands.releasePermit();
            commands.finished();
        }
    }

    @Override
    public String toString() {
        return "JobMachine[" + phase + (token == 0 ? "" : " locked") + (stopping ? " stopping" : "") + " own="
                + currentRun + "]";
    }
}
