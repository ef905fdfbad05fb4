package dev.baton.simulation.run;

import dev.baton.simulation.context.ViolationError;
import dev.baton.simulation.fault.Fault;
import java.util.List;

/** Thrown when a run fails. Says where it failed and how to reproduce it. */
public final class SimulationFailedError extends AssertionError {
    private static final long serialVersionUID = 1L;

    private final long seed;
    private final Mode mode;
    private final transient List<Fault> faults;
    private final String rule;

    SimulationFailedError(long seed, Mode mode, long step, long nanos, List<Fault> faults, Throwable cause) {
        super(String.format("seed %d, step %d, at %.3f ms: %s", seed, step, nanos / 1e6, cause), cause);
        this.seed = seed;
        this.mode = mode;
        this.faults = List.copyOf(faults);
        this.rule = cause instanceof ViolationError violation
                ? violation.rule()
                : cause.getClass().getSimpleName();
    }

    public long seed() {
        return seed;
    }

    public Mode mode() {
        return mode;
    }

    /** Returns the broken rule, or the name of the exception that the simulated code threw. */
    public String rule() {
        return rule;
    }

    /** Returns the schedule of faults. */
    public List<Fault> faults() {
        return faults;
    }

    /** Returns the command that reproduces the run. */
    public String replay() {
        return "java -jar verification/simulation/target/baton-simulation.jar --mode " + mode + " --seed " + seed
                + (mode == Mode.EXPLORER ? "" : " --faults " + Fault.format(faults));
    }
}
