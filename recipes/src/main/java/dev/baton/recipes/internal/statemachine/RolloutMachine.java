package dev.baton.recipes.internal.statemachine;

import java.util.List;

/**
 * Decides about the steps of a roll-out. Each step shows a version to more instances, after enough instances of the
 * step before have applied it. If an instance fails or a step takes too long, the version is rolled back.
 *
 * <pre>
 *   STAGE 0 --enough applied--> STAGE 1 --enough applied--> ... --> PROMOTE
 *      \----------- a failed instance, timeout, ended by another client ---> ROLL_BACK
 * </pre>
 *
 * <p>Pure; takes one input at a time. {@link Act#PROMOTE} or {@link Act#ROLL_BACK} is the last action.
 */
public final class RolloutMachine {
    /** An action. */
    public enum Act {
        /** Show the version to the audience of {@link RolloutMachine#step()}. {@link RolloutMachine#staged} follows. */
        STAGE,
        /** Make the version active for all instances. */
        PROMOTE,
        /** Show the version to no instance. */
        ROLL_BACK
    }

    private final int steps;
    private final double appliedFraction;
    private final boolean emptyAudienceAllowed;
    private int step = -1;
    private boolean staged;
    private boolean over;

    /**
     * Creates a machine before the first step.
     *
     * @param steps the number of audiences; each includes the one before
     * @param appliedFraction the fraction of an audience that must have applied the version, 0 to 1
     * @param emptyAudienceAllowed whether a step succeeds if its audience is empty
     */
    public RolloutMachine(int steps, double appliedFraction, boolean emptyAudienceAllowed) {
        this.steps = steps;
        this.appliedFraction = appliedFraction;
        this.emptyAudienceAllowed = emptyAudienceAllowed;
    }

    /** Returns the number of the current step, from 0. */
    public int step() {
        return step;
    }

    /** Returns whether the last action was decided. */
    public boolean isOver() {
        return over;
    }

    /** Starts the first step. */
    public void start(List<Act> out) {
        if (step < 0 && !over) {
            next(out);
        }
    }

    /** Reports that the audience of the current step can see the version. */
    public void staged() {
        staged = true;
    }

    /**
     * Reports the state of the current audience.
     *
     * @param audience the number of its instances, including those that have vanished
     * @param applied the number of instances that are present and have applied the version
     * @param failed the number of instances that have failed to apply it
     */
    public void counted(int audience, int applied, int failed, List<Act> out) {
        if (over || !staged) {
            return;
        }
        if (failed > 0) {
            end(Act.ROLL_BACK, out);
        } else if (audience == 0 ? emptyAudienceAllowed : applied >= Math.ceil(appliedFraction * audience - 1e-9)) {
            next(out);
        }
    }

    /** Reports that the current step has taken too long or is impossible. */
    public void failed(List<Act> out) {
        if (!over) {
            end(Act.ROLL_BACK, out);
        }
    }

    private void next(List<Act> out) {
        if (step + 1 == steps) {
            end(Act.PROMOTE, out);
        } else {
            step++;
            staged = false;
            out.add(Act.STAGE);
        }
    }

    private void end(Act act, List<Act> out) {
        over = true;
        out.add(act);
    }

    /**
     * Returns the place of an instance, 0 to 9,999. It is always the same for a key and an instance, and all places are
     * equally likely. An instance belongs to the first {@code n} ten-thousandths if its place is below {@code n}.
     */
    public static int placeOf(String key, String instance) {
        long hash = 0xcbf29ce484222325L;
        String text = key + "\n" + instance;
        for (int i = 0; i < text.length(); i++) {
            hash = (hash ^ text.charAt(i)) * 0x100000001b3L;
        }
        hash = (hash ^ (hash >>> 33)) * 0xff51afd7ed558ccdL;
        hash = (hash ^ (hash >>> 33)) * 0xc4ceb9fe1a85ec53L;
        return (int) Long.remainderUnsigned(hash ^ (hash >>> 33), 10_000);
    }
}
