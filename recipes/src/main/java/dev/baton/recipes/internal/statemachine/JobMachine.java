package dev.baton.recipes.internal.statemachine;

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
 * WAITING --time--> LOOKING --run due--> LOCKING --locked--> REVIEWING --still due--> BEGINNING --written--> RUNNING
 *    ^                 |nothing due          |busy               |not due any more                             |ran
 *    +-----------------+---------------------+-------------------+-- unlock <------ ENDING <-------------------+
 * </pre>
 *
 * <p>The state has a cursor: the last scheduled time that was handled. The write that records the start of a run also
 * moves the cursor. So each time starts one run, even if the clocks of instances differ. If an instance loses the lock
 * during a run, the next holder records the run as abandoned. Pure; takes one input at a time.
 */
public final class JobMachine {
    /** The schedule of a job. */
    @FunctionalInterface
    public interface Times {
        /** Returns the first time after another one, in milliseconds since the epoch, or {@link Long#MAX_VALUE}. */
        long nextAfter(long millis);
    }

    /** Decides about times that passed while no instance could run the job. */
    public enum Misfire {
        /** Skip them all. */
        SKIP,
        /** Run the job for the last of them. */
        RUN_ONCE,
        /** Run the job for each of them, in order. */
        RUN_ALL
    }

    /** The outcome of a run. */
    public enum Outcome {
        /** The run has not ended, as far as the ensemble knows. */
        RUNNING,
        /** The task has returned. */
        DONE,
        /** The task has thrown an exception. */
        FAILED,
        /** The instance has lost the lock during the run. */
        ABANDONED,
        /** This time was skipped, and all earlier ones since the previous run. */
        MISSED
    }

    /** A run of the job. */
    public record Run(
            long dueMillis,
            long startedMillis,
            long endedMillis,
            Outcome outcome,
            String instance,
            long fencingToken,
            String message) {
        Run ended(Outcome how, long millis, String why) {
            return new Run(dueMillis, startedMillis, millis, how, instance, fencingToken, why);
        }
    }

    /**
     * The state of the job, which all instances share.
     *
     * @param cursorMillis the last scheduled time that was handled
     * @param running the run that has started and not ended, or null
     * @param history the earlier runs, latest first
     */
    public record State(long cursorMillis, @Nullable Run running, List<Run> history) {
        public State {
            history = List.copyOf(history);
        }

        State with(Run ended, int historyMax) {
            List<Run> runs = new ArrayList<>(history);
            runs.add(0, ended);
            return new State(cursorMillis, null, runs.subList(0, Math.min(runs.size(), historyMax)));
        }
    }

    /**
     * The options of the job.
     *
     * @param misfire decides about times that have passed
     * @param lateMillis the delay after which {@link Misfire#SKIP} skips a time
     * @param historyMax the number of runs that the history keeps
     */
    public record Rules(Misfire misfire, long lateMillis, int historyMax) {}

    /** An action. */
    public enum Act {
        /** Read the state. {@link JobMachine#seen} or {@link JobMachine#failed} follows. */
        LOOK,
        /**
         * Try to take the lock. {@link JobMachine#locked}, {@link JobMachine#busy} or {@link JobMachine#failed}
         * follows.
         */
        LOCK,
        /**
         * Write the state if its znode has not changed and this instance holds the lock. Without the lock, only create
         * the znode. {@link JobMachine#committed} or {@link JobMachine#uncertain} follows.
         */
        COMMIT,
        /** Run the task. {@link JobMachine#ran} follows. */
        RUN,
        /** Release the lock. */
        UNLOCK,
        /** Wait for some time. {@link JobMachine#tick} follows. */
        WAIT,
        /** Wait for a moment after a failure. {@link JobMachine#tick} follows. */
        BACK_OFF,
        /** The job is closed. This is the last action. */
        FINISHED
    }

    /** An action with its parameters. */
    public record Output(
            Act act,
            long millis,
            @Nullable State state,
            @Nullable Run run) {
        static Output of(Act act) {
            return new Output(act, 0, null, null);
        }
    }

    private enum Phase {
        WAITING,
        LOOKING,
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

    private static final long READ_INTERVAL_MILLIS = 600_000;
    private static final long BUSY_MILLIS = 5_000;

    private final Times times;
    private final Rules rules;
    private final String instance;
    private Phase phase = Phase.WAITING;
    private long token;
    private boolean stopping;
    private @Nullable State known;
    private @Nullable Run own;

    /** The outcome of the own run, until it is recorded. */
    private @Nullable Run ended;

    /** Creates a machine that knows nothing of the job. The first {@link #tick} starts it. */
    public JobMachine(Times times, Rules rules, String instance) {
        this.times = times;
        this.rules = rules;
        this.instance = instance;
    }

    /** Reports that the time of {@link Act#WAIT} or {@link Act#BACK_OFF} is up. */
    public void tick(List<Output> out) {
        if (phase == Phase.WAITING) {
            look(Phase.LOOKING, out);
        } else if (phase == Phase.PAUSING) {
            look(Phase.REVIEWING, out);
        }
    }

    /** Reports the state, null if there is none yet. */
    public void seen(@Nullable State state, long nowMillis, List<Output> out) {
        known = state;
        if (stopping && phase == Phase.LOOKING) {
            finish(out);
        } else if (state == null && (phase == Phase.LOOKING || phase == Phase.REVIEWING)) {
            unlock(out);
            phase = Phase.INITIALISING;
            out.add(new Output(Act.COMMIT, 0, new State(nowMillis, null, List.of()), null));
        } else if (state != null && phase == Phase.LOOKING) {
            plan(state, nowMillis, out);
        } else if (state != null && phase == Phase.REVIEWING) {
            review(state, nowMillis, out);
        }
    }

    private void plan(State state, long nowMillis, List<Output> out) {
        long next = times.nextAfter(state.cursorMillis());
        if (state.running() == null && next > nowMillis) {
            rest(Math.min(READ_INTERVAL_MILLIS, next - nowMillis), out);
        } else {
            phase = Phase.LOCKING;
            out.add(Output.of(Act.LOCK));
        }
    }

    private void review(State state, long nowMillis, List<Output> out) {
        Run running = state.running();
        Run done = ended;
        if (done != null
                && running != null
                && running.fencingToken() == done.fencingToken()
                && running.dueMillis() == done.dueMillis()) {
            phase = Phase.ENDING;
            out.add(new Output(Act.COMMIT, 0, state.with(done, rules.historyMax()), null));
            return;
        }
        ended = null;
        if (running != null && running.fencingToken() == token) {
            run(running, out); // the write that recorded the start had succeeded
        } else if (running != null) {
            abandoned(state, running, nowMillis, out);
        } else if (stopping) {
            unlock(out);
            finish(out);
        } else {
            due(state, nowMillis, out);
        }
    }

    private void abandoned(State state, Run running, long nowMillis, List<Output> out) {
        State without = state.with(running.ended(Outcome.ABANDONED, nowMillis, ""), rules.historyMax());
        phase = Phase.SKIPPING;
        out.add(new Output(Act.COMMIT, 0, without, null));
    }

    private void due(State state, long nowMillis, List<Output> out) {
        long next = times.nextAfter(state.cursorMillis());
        if (next > nowMillis) {
            unlock(out);
            rest(Math.min(READ_INTERVAL_MILLIS, next - nowMillis), out);
            return;
        }
        long latest = rules.misfire() == Misfire.RUN_ALL ? next : latestBy(next, nowMillis);
        boolean late = nowMillis - latest > rules.lateMillis();
        if (rules.misfire() == Misfire.SKIP && late) {
            Run missed = new Run(latest, nowMillis, nowMillis, Outcome.MISSED, instance, token, "");
            phase = Phase.SKIPPING;
            State skipped = new State(latest, null, state.history()).with(missed, rules.historyMax());
            out.add(new Output(Act.COMMIT, 0, skipped, null));
        } else {
            begin(state, latest, nowMillis, out);
        }
    }

    private void begin(State state, long dueMillis, long nowMillis, List<Output> out) {
        Run run = new Run(dueMillis, nowMillis, 0, Outcome.RUNNING, instance, token, "");
        own = run;
        phase = Phase.BEGINNING;
        out.add(new Output(Act.COMMIT, 0, new State(dueMillis, run, state.history()), null));
    }

    /**
     * Returns the last scheduled time before now. Searches from one minute ago, then from further back, so it does not
     * visit each time of a long pause.
     */
    private long latestBy(long next, long nowMillis) {
        long latest = next;
        for (long back = 60_000; ; back *= 24) {
            long from = Math.max(next, nowMillis - back);
            long first = from == next ? next : times.nextAfter(from);
            if (first <= nowMillis) {
                for (long time = first; time <= nowMillis; time = times.nextAfter(time)) {
                    latest = time;
                }
                return latest;
            }
        }
    }

    /** Reports that this instance holds the lock. */
    public void locked(long lockToken, List<Output> out) {
        token = lockToken;
        if (stopping || phase != Phase.LOCKING) {
            unlock(out);
            finish(out);
        } else {
            look(Phase.REVIEWING, out);
        }
    }

    /** Reports that another instance holds the lock. */
    public void busy(List<Output> out) {
        if (phase == Phase.LOCKING) {
            rest(BUSY_MILLIS, out);
        }
    }

    /** Reports that a read or a lock request has failed. */
    public void failed(List<Output> out) {
        if (phase == Phase.REVIEWING) {
            pause(out);
        } else if (phase == Phase.LOOKING || phase == Phase.LOCKING) {
            restAfterFailure(out);
        }
    }

    /** Reports that the state was written. */
    public void committed(List<Output> out) {
        switch (phase) {
            case BEGINNING -> run(Objects.requireNonNull(own), out);
            case SKIPPING -> look(Phase.REVIEWING, out);
            case INITIALISING -> look(Phase.LOOKING, out);
            case ENDING -> {
                ended = null;
                unlock(out);
                look(Phase.LOOKING, out);
            }
            default -> {
                // an outdated reply
            }
        }
    }

    /** Reports that the state was not written, or that the outcome is unknown. */
    public void uncertain(List<Output> out) {
        if (phase == Phase.INITIALISING) {
            restAfterFailure(out);
        } else if (phase == Phase.BEGINNING || phase == Phase.SKIPPING || phase == Phase.ENDING) {
            pause(out);
        }
    }

    /** Reports that the task has ended. */
    public void ran(Outcome outcome, String message, long nowMillis, List<Output> out) {
        Run run = own;
        if (phase != Phase.RUNNING || run == null) {
            return;
        }
        own = null;
        State state = known;
        if (token == 0 || state == null) {
            restAfterFailure(out); // the lock was lost during the run; its next holder records that
            return;
        }
        ended = run.ended(outcome, nowMillis, message);
        look(Phase.REVIEWING, out);
    }

    /** Reports that the lock was lost. */
    public void lost(List<Output> out) {
        if (token == 0) {
            return;
        }
        token = 0;
        ended = null;
        if (phase != Phase.RUNNING && phase != Phase.OVER) {
            restAfterFailure(out);
        }
    }

    /**
     * Closes the job. No run starts, and the machine waits for the current run. It does not wait for a read, which can
     * take long without a connection.
     */
    public void stop(List<Output> out) {
        stopping = true;
        if (phase == Phase.WAITING || phase == Phase.LOOKING) {
            finish(out);
        }
    }

    private void run(Run run, List<Output> out) {
        own = run;
        phase = Phase.RUNNING;
        out.add(new Output(Act.RUN, 0, null, run));
    }

    private void look(Phase next, List<Output> out) {
        phase = next;
        out.add(Output.of(Act.LOOK));
    }

    private void pause(List<Output> out) {
        phase = Phase.PAUSING;
        out.add(Output.of(Act.BACK_OFF));
    }

    private void rest(long millis, List<Output> out) {
        rest(new Output(Act.WAIT, Math.max(1, millis), null, null), out);
    }

    private void restAfterFailure(List<Output> out) {
        rest(Output.of(Act.BACK_OFF), out);
    }

    private void rest(Output wait, List<Output> out) {
        phase = Phase.WAITING;
        if (stopping) {
            finish(out);
        } else {
            out.add(wait);
        }
    }

    private void unlock(List<Output> out) {
        if (token != 0) {
            token = 0;
            out.add(Output.of(Act.UNLOCK));
        }
    }

    private void finish(List<Output> out) {
        if (phase != Phase.OVER) {
            phase = Phase.OVER;
            out.add(Output.of(Act.FINISHED));
        }
    }

    @Override
    public String toString() {
        return "JobMachine[" + phase + (token == 0 ? "" : " locked") + (stopping ? " stopping" : "") + " own=" + own
                + "]";
    }
}
