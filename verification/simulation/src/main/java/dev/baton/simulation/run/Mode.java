package dev.baton.simulation.run;

import dev.baton.simulation.check.Searches;
import dev.baton.simulation.context.SimContext;
import dev.baton.simulation.explorer.Schedule;
import dev.baton.simulation.fault.Fault;
import java.util.List;
import java.util.Locale;

/**
 * Selects what a seed runs.
 */
public enum Mode {
    /** The servers behave as in production. */
    BATON,
    /**
     * The servers give only the guarantees of Apache ZooKeeper: a leader answers a sync without a quorum, and learns
     * that a session is active only from the replies to its regular pings. Session timeouts are often shorter than the
     * time that a deposed leader keeps running, and many runs use observer masters.
     */
    APACHE,
    /** As {@link #BATON}, but some faults are never healed, and the run ends with a {@link QuorumAlonePhase}. */
    LIVENESS,
    /**
     * An ordinary day: only restarts, machines that die silently, leader changes, cut connections and lost replies, one
     * at a time. Any failure of a recipe that reaches the application fails the run.
     */
    ROUTINE,
    /** As {@link #ROUTINE}, with the servers of {@link #APACHE}. */
    ROUTINE_APACHE,
    /** The ZAB core runs alone through a short {@link Schedule}. */
    EXPLORER;

    /**
     * Runs one seed.
     *
     * @param faults the faults to inject, normally {@link Simulation#faultsOf}
     * @param printing whether the run prints each step
     * @throws SimulationFailedError if a rule is broken
     */
    public Simulation.Result run(long seed, List<Fault> faults, boolean printing) {
        if (this != EXPLORER) {
            return new Simulation(seed, this, faults, printing).run();
        }
        SimContext context = new SimContext(seed, printing);
        Schedule schedule = new Schedule(context);
        try {
            schedule.run();
        } catch (AssertionError | RuntimeException e) {
            throw new SimulationFailedError(seed, this, schedule.steps(), context.now(), faults, e);
        }
        return Simulation.Result.of(context, schedule.steps(), schedule.history(), Searches.NONE);
    }

    boolean isRoutine() {
        return this == ROUTINE || this == ROUTINE_APACHE;
    }

    boolean emulatesApache() {
        return this == APACHE || this == ROUTINE_APACHE;
    }

    /** Parses the name of a mode as it appears on the command line. */
    public static Mode parse(String name) {
        for (Mode mode : values()) {
            if (mode.toString().equals(name)) {
                return mode;
            }
        }
        throw new IllegalArgumentException("unknown mode '" + name + "': expected one of " + List.of(values()));
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
