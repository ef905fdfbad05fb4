package dev.baton.recipes.scheduler;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides for one instance what to do with a scheduled job that must run once on all instances together. The instance
 * waits, reads the job's state, and takes its lock when a run is due. It records the start in a fenced write, runs the
 * task, and records the outcome.
 *
 * <pre>
 * WAITING --time--> READING --run due--> LOCKING --locked--> REVIEWING --still due--> BEGINNING --written--> RUNNING
 *    ^                 |nothing due          |busy               |not due any more                             |ran
 *    +-----------------+---------------------+-------------------+-- unlock <------ ENDING <-------------------+
 * </pre>
 *
 * <p>The state has a cursor: the last scheduled time that was handled. The write that records the start of a run also
 * moves the cursor. So each time starts one run, even if the clocks of instances differ. If an instance loses the lock
 * during a run, the next holder records the run as abandoned. Pure; takes one event at a time.
 */
final class JobMachine {
    /** The requests of the machine. The driver reports each result later, never during the call. */
    interface Commands {
        /** Reads the state. {@link JobMachine#seen} or {@link JobMachine#failed} follows. */
        void read();

        /** Tries the lock. {@link JobMachine#locked}, {@link JobMachine#busy} or {@link JobMachine#failed} follows. */
        void tryLock();

        /**
         * Writes the state if its znode has not changed and this instance holds the lock. Without the lock, it only
         * creates the znode. {@link JobMachine#committed} or {@link JobMachine#uncertain} follows.
         */
        void write(State state);

        /** Runs the task. {@link JobMachine#ran} follows. */
        void runTask(JobRun run);

        /** Releases the lock. */
        void unlock();

        /** Waits for some time. {@link JobMachine#tick} follows. */
        void waitFor(long millis);

        /** Waits for a moment after a failure. {@link JobMachine#tick} follows. */
        void backOff();

        /** Reports that the job is closed. This is the last command. */
        void finished();
    }

    /**
     * The state of the job, which all instances share.
     *
     * @param cursorMillis the last scheduled time that was handled
     * @param running the run that has started and not ended, or null
     * @param history the earlier runs, latest first
     */
    record State(long cursorMillis, @Nullable JobRun running, List<JobRun> history) {
        State {
            history = List.copyOf(history);
        }

        /** Returns the state without a current run, and with one more run in its history. */
        State with(JobRun ended) {
            List<JobRun> runs = new ArrayList<>(history);
            runs.add(0, ended);
            return new State(cursorMillis, null, runs.subList(0, Math.min(runs.size(), HISTORY_MAX)));
        }
    }

    private enum Phase {
        WAITING,
        READING,
        LOCKING,
        REVIEWING,
        PAUSING,
        INITIALISING,
        BEGINNING,
        SKIPPING,
        RUNNING,
        ENDING,
        OVER
    }

    private static final int HISTORY_MAX = 50;
    private static final long READ_INTERVAL_MILLIS = 600_000;
    private static final long BUSY_MILLIS = 5_000;

    private final Commands commands;
    private final JobSpec spec;
    private final long lateMillis;
    private final String instance;
    private Phase phase = Phase.WAITING;
    private long token;
    private boolean stopping;
    private @Nullable State known;
    private @Nullable JobRun own;

    /** The outcome of the own run, until it is recorded. */
    private @Nullable JobRun ended;

    /**
     * Creates a machine that knows nothing of the job. The first {@link #tick} starts it.
     *
     * @param lateMillis the delay after which {@link MisfirePolicy#SKIP} skips a time
     */
    JobMachine(JobSpec spec, long lateMillis, String instance, Commands commands) {
        this.commands = commands;
        this.spec = spec;
        this.lateMillis = lateMillis;
        this.instance = instance;
    }

    /** Reports that the time of {@link Commands#waitFor} or {@link Commands#backOff} is up. */
    void tick() {
        if (phase == Phase.WAITING) {
            read(Phase.READING);
        } else if (phase == Phase.PAUSING) {
            read(Phase.REVIEWING);
        }
    }

    /** Reports the state, null if there is none yet. */
    void seen(@Nullable State state, long nowMillis) {
        known = state;
        if (stopping && phase == Phase.READING) {
            finish();
        } else if (state == null && (phase == Phase.READING || phase == Phase.REVIEWING)) {
            unlock();
            write(Phase.INITIALISING, new State(nowMillis, null, List.of()));
        } else if (state != null && phase == Phase.READING) {
            plan(state, nowMillis);
        } else if (state != null && phase == Phase.REVIEWING) {
            review(state, nowMillis);
        }
    }

    private long nextTime(State state) {
        long last = state.cursorMillis();
        if (spec.hasFixedDelay() && !state.history().isEmpty()) {
            last = Math.max(last, state.history().get(0).ended().toEpochMilli());
        }
        return spec.nextAfter(last);
    }

    private void plan(State state, long nowMillis) {
        long next = nextTime(state);
        if (state.running() == null && next > nowMillis) {
            rest(Math.min(READ_INTERVAL_MILLIS, next - nowMillis));
        } else {
            phase = Phase.LOCKING;
            commands.tryLock();
        }
    }

    private void review(State state, long nowMillis) {
        JobRun running = state.running();
        JobRun done = ended;
        if (done != null
                && running != null
                && running.fencingToken() == done.fencingToken()
                && running.due().equals(done.due())) {
            write(Phase.ENDING, state.with(done));
            return;
        }
        ended = null;
        if (running != null && running.fencingToken() == token) {
            run(running); // the write that recorded the start had succeeded
        } else if (running != null) {
            write(Phase.SKIPPING, state.with(ended(running, JobOutcome.ABANDONED, nowMillis, "")));
        } else if (stopping) {
            unlock();
            finish();
        } else {
            due(state, nowMillis);
        }
    }

    private void due(State state, long nowMillis) {
        long next = nextTime(state);
        if (next > nowMillis) {
            unlock();
            rest(Math.min(READ_INTERVAL_MILLIS, next - nowMillis));
            return;
        }
        long latest =
                spec.misfire() == MisfirePolicy.RUN_ALL || spec.hasFixedDelay() ? next : latestBy(next, nowMillis);
        Instant due = Instant.ofEpochMilli(latest);
        Instant now = Instant.ofEpochMilli(nowMillis);
        if (spec.misfire() == MisfirePolicy.SKIP && nowMillis - latest > lateMillis) {
            JobRun missed = new JobRun(due, now, now, JobOutcome.MISSED, instance, token, "");
            write(Phase.SKIPPING, new State(latest, null, state.history()).with(missed));
        } else {
            own = new JobRun(due, now, Instant.EPOCH, JobOutcome.RUNNING, instance, token, "");
            write(Phase.BEGINNING, new State(latest, own, state.history()));
        }
    }

    /**
     * Returns the last scheduled time before now. Searches from one minute ago, then from further back, so it does not
     * visit each time of a long pause.
     */
    private long latestBy(long next, long nowMillis) {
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

    /** Reports that this instance holds the lock. */
    void locked(long lockToken) {
        token = lockToken;
        if (stopping || phase != Phase.LOCKING) {
            unlock();
            finish();
        } else {
            read(Phase.REVIEWING);
        }
    }

    /** Reports that another instance holds the lock. */
    void busy() {
        if (phase == Phase.LOCKING) {
            rest(BUSY_MILLIS);
        }
    }

    /** Reports that a read or a lock request has failed. */
    void failed() {
        if (phase == Phase.REVIEWING) {
            pause();
        } else if (phase == Phase.READING || phase == Phase.LOCKING) {
            restAfterFailure();
        }
    }

    /** Reports that the state was written. */
    void committed() {
        switch (phase) {
            case BEGINNING -> run(Objects.requireNonNull(own));
            case SKIPPING -> read(Phase.REVIEWING);
            case INITIALISING -> read(Phase.READING);
            case ENDING -> {
                ended = null;
                unlock();
                read(Phase.READING);
            }
            default -> {
                // an outdated reply
            }
        }
    }

    /** Reports that the state was not written, or that the outcome is unknown. */
    void uncertain() {
        if (phase == Phase.INITIALISING) {
            restAfterFailure();
        } else if (phase == Phase.BEGINNING || phase == Phase.SKIPPING || phase == Phase.ENDING) {
            pause();
        }
    }

    /** Reports that the task has ended. */
    void ran(JobOutcome outcome, String message, long nowMillis) {
        JobRun run = own;
        if (phase != Phase.RUNNING || run == null) {
            return;
        }
        own = null;
        State state = known;
        if (token == 0 || state == null) {
            restAfterFailure(); // the lock was lost during the run; its next holder records that
            return;
        }
        ended = ended(run, outcome, nowMillis, message);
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
            restAfterFailure();
        }
    }

    /**
     * Closes the job. No run starts, and the machine waits for the current run. It does not wait for a read, which can
     * take long without a connection.
     */
    void stop() {
        stopping = true;
        if (phase == Phase.WAITING || phase == Phase.READING) {
            finish();
        }
    }

    private void run(JobRun run) {
        own = run;
        phase = Phase.RUNNING;
        commands.runTask(run);
    }

    private void read(Phase next) {
        phase = next;
        commands.read();
    }

    private void write(Phase next, State state) {
        phase = next;
        commands.write(state);
    }

    private static JobRun ended(JobRun run, JobOutcome outcome, long nowMillis, String message) {
        Instant now = Instant.ofEpochMilli(nowMillis);
        return new JobRun(run.due(), run.started(), now, outcome, run.instance(), run.fencingToken(), message);
    }

    private void pause() {
        phase = Phase.PAUSING;
        commands.backOff();
    }

    private void rest(long millis) {
        phase = Phase.WAITING;
        if (stopping) {
            finish();
        } else {
            commands.waitFor(Math.max(1, millis));
        }
    }

    private void restAfterFailure() {
        phase = Phase.WAITING;
        if (stopping) {
            finish();
        } else {
            commands.backOff();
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
            commands.finished();
        }
    }

    @Override
    public String toString() {
        return "JobMachine[" + phase + (token == 0 ? "" : " locked") + (stopping ? " stopping" : "") + " own=" + own
                + "]";
    }
}
