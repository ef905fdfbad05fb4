package dev.baton.recipes.config;

/**
 * Sequences the steps of a rollout. Each step shows the version to more instances, once enough instances in the
 * previous step have applied it and kept running for the soak time. If an instance fails or a step times out, the
 * version is rolled back.
 *
 * <pre>
 *   STAGE 0 --applied, soaked--> STAGE 1 --applied, soaked--> ... --> PROMOTE
 *      \----------- a failed instance, timeout, ended by another client ---> ROLL_BACK
 * </pre>
 *
 * <p>The state machine does no I/O and handles one event at a time. Its last command is {@link Commands#promote} or
 * {@link Commands#rollBack}.
 */
final class RolloutMachine {
    /** The commands that the state machine issues to its driver. */
    interface Commands {
        /**
         * Stages the version for the audience of a step. The driver responds by calling {@link RolloutMachine#staged}.
         */
        void stage(int step);

        /**
         * Starts the timer for a step's soak time. When it fires, the driver calls {@link RolloutMachine#soaked} with
         * the same ticket, and then reports the current instance counts.
         */
        void soak(int ticket);

        /** Makes the version active for all instances. */
        void promote();

        /** Withdraws the version from all instances. */
        void rollBack();
    }

    private enum Soak {
        NOT_STARTED,
        RUNNING,
        ELAPSED
    }

    private final Commands commands;
    private final int steps;
    private final double appliedFraction;
    private final boolean emptyAudienceAllowed;
    private final boolean soaks;
    private Soak soak = Soak.NOT_STARTED;
    private int soakTicket;
    private int step = -1;
    private boolean staged;
    private boolean over;

    /**
     * Creates the state machine for a rollout that has not started yet.
     *
     * @param steps the number of audiences; each includes the one before
     * @param appliedFraction the fraction of an audience that must have applied the version, 0 to 1
     * @param emptyAudienceAllowed whether a step succeeds if its audience is empty
     * @param soaks whether steps have a soak time
     */
    RolloutMachine(int steps, double appliedFraction, boolean emptyAudienceAllowed, boolean soaks, Commands commands) {
        this.soaks = soaks;
        this.commands = commands;
        this.steps = steps;
        this.appliedFraction = appliedFraction;
        this.emptyAudienceAllowed = emptyAudienceAllowed;
    }

    /** Returns the number of the current step, from 0. */
    int step() {
        return step;
    }

    /** Returns whether the rollout has finished, that is, whether the promotion or rollback has been issued. */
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
        boolean enough = audience == 0 ? emptyAudienceAllowed : applied >= Math.ceil(appliedFraction * audience - 1e-9);
        if (failed > 0) {
            failed();
        } else if (!enough) {
            soak = Soak.NOT_STARTED;
        } else if (!soaks || audience == 0 || soak == Soak.ELAPSED) {
            next();
        } else if (soak == Soak.NOT_STARTED) {
            soak = Soak.RUNNING;
            commands.soak(++soakTicket);
        }
    }

    /**
     * Returns whether enough instances have applied the version and the step is just waiting for the soak time to
     * elapse.
     */
    boolean isSoaking() {
        return soak != Soak.NOT_STARTED;
    }

    /**
     * Reports that the step's soak time has elapsed. The step completes on the next call to {@link #counted}, if enough
     * instances still have the version.
     */
    void soaked(int ticket) {
        if (soak == Soak.RUNNING && ticket == soakTicket) {
            soak = Soak.ELAPSED;
        }
    }

    /** Reports that the current step has timed out or cannot succeed. */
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
            soak = Soak.NOT_STARTED;
            commands.stage(step);
        }
    }
}
