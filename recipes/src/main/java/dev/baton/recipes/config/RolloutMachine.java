package dev.baton.recipes.config;

/**
 * Decides about the steps of a roll-out. Each step shows a version to more instances, after enough instances of the
 * step before have applied it. If an instance fails or a step takes too long, the version is rolled back.
 *
 * <pre>
 *   STAGE 0 --enough applied--> STAGE 1 --enough applied--> ... --> PROMOTE
 *      \----------- a failed instance, timeout, ended by another client ---> ROLL_BACK
 * </pre>
 *
 * <p>Pure; takes one event at a time. {@link Commands#promote} or {@link Commands#rollBack} is the last command.
 */
final class RolloutMachine {
    /** The requests of the machine. */
    interface Commands {
        /** Shows the version to the audience of a step. {@link RolloutMachine#staged} follows. */
        void stage(int step);

        /** Makes the version active for all instances. */
        void promote();

        /** Shows the version to no instance. */
        void rollBack();
    }

    private final Commands commands;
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
    RolloutMachine(int steps, double appliedFraction, boolean emptyAudienceAllowed, Commands commands) {
        this.commands = commands;
        this.steps = steps;
        this.appliedFraction = appliedFraction;
        this.emptyAudienceAllowed = emptyAudienceAllowed;
    }

    /** Returns the number of the current step, from 0. */
    int step() {
        return step;
    }

    /** Returns whether the last command was decided. */
    boolean isOver() {
        return over;
    }

    /** Starts the first step. */
    void start() {
        if (step < 0 && !over) {
            next();
        }
    }

    /** Reports that the audience of the current step can see the version. */
    void staged() {
        staged = true;
    }

    /**
     * Reports the state of the current audience.
     *
     * @param audience the number of its instances, including those that have vanished
     * @param applied the number of instances that are present and have applied the version
     * @param failed the number of instances that have failed to apply it
     */
    void counted(int audience, int applied, int failed) {
        if (over || !staged) {
            return;
        }
        if (failed > 0) {
            failed();
        } else if (audience == 0 ? emptyAudienceAllowed : applied >= Math.ceil(appliedFraction * audience - 1e-9)) {
            next();
        }
    }

    /** Reports that the current step has taken too long or is impossible. */
    void failed() {
        if (!over) {
            over = true;
            commands.rollBack();
        }
    }

    private void next() {
        if (step + 1 == steps) {
            over = true;
            commands.promote();
        } else {
            step++;
            staged = false;
            commands.stage(step);
        }
    }
}
