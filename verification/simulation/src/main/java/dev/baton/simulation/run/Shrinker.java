package dev.baton.simulation.run;

import dev.baton.simulation.fault.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Uses delta debugging to reduce a schedule until every remaining fault is necessary. It tries leaving out halves, then
 * quarters, and so on, and keeps each smaller schedule that still violates the same rule.
 */
public final class Shrinker {
    private final Function<List<Fault>, @Nullable SimulationFailedError> run;
    private int runsLeft;

    /**
     * @param run runs a schedule, and returns null if it does not fail
     * @param runsMax maximum number of runs
     */
    public Shrinker(Function<List<Fault>, @Nullable SimulationFailedError> run, int runsMax) {
        this.run = run;
        this.runsLeft = runsMax;
    }

    /** Shrinks the schedule of a failed seed. */
    public static SimulationFailedError shrink(SimulationFailedError failure, int runsMax) {
        return new Shrinker(faults -> attempt(failure.seed(), failure.mode(), faults), runsMax).smallest(failure);
    }

    /** Runs a seed with this schedule once. Returns null if it does not fail. */
    static @Nullable SimulationFailedError attempt(long seed, Mode mode, List<Fault> faults) {
        try {
            mode.run(seed, faults, false);
            return null;
        } catch (SimulationFailedError e) {
            return e;
        }
    }

    /** Returns the failure with the smallest schedule found that breaks the same rule. */
    public SimulationFailedError smallest(SimulationFailedError first) {
        SimulationFailedError best = first;
        int parts = 2;
        while (!best.faults().isEmpty() && runsLeft > 0) {
            SimulationFailedError smaller =
                    withoutOnePart(best, Math.min(parts, best.faults().size()));
            if (smaller != null) {
                best = smaller;
                parts = Math.max(2, parts - 1);
            } else if (parts >= best.faults().size()) {
                return best;
            } else {
                parts *= 2;
            }
        }
        return best;
    }

    private @Nullable SimulationFailedError withoutOnePart(SimulationFailedError failing, int parts) {
        List<Fault> faults = failing.faults();
        for (int part = parts - 1; part >= 0 && runsLeft > 0; part--) {
            int from = faults.size() * part / parts;
            int to = faults.size() * (part + 1) / parts;
            List<Fault> rest = new ArrayList<>(faults.subList(0, from));
            rest.addAll(faults.subList(to, faults.size()));
            runsLeft--;
            SimulationFailedError outcome = run.apply(rest);
            if (outcome != null && outcome.rule().equals(failing.rule())) {
                return outcome;
            }
        }
        return null;
    }
}
